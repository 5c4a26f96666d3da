package io.levee.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code levee shell} runs a script on a store. */
final class ShellTest {

  private static final String USE = "USE NAMESPACE shop;\nUSE DATABASE orders;\n";

  @TempDir private Path directory;

  private Levee.Result run(String script, Object... more) {
    return run(script.getBytes(StandardCharsets.UTF_8), more);
  }

  private Levee.Result run(byte[] script, Object... more) {
    Object[] args =
        Stream.concat(Stream.of("shell", directory.resolve("store")), Stream.of(more)).toArray();
    return Levee.withInput(script, () -> Levee.run(args));
  }

  private void define() {
    String script = "DEFINE NAMESPACE shop; USE NAMESPACE shop; DEFINE DATABASE orders;\n";
    assertThat(run(script + USE + "DEFINE TOPIC events; CREATE events:'a' = 1;").err())
        .containsExactly("Created a new store in " + directory.resolve("store"));
  }

  @Test
  void whatOneScriptAppendsTheNextOneReads() {
    define();
    Levee.Result result = run(USE + "READ FROM events;");
    assertThat(result.status()).isEqualTo(Exit.DONE);
    assertThat(result.err()).isEmpty();
    assertThat(result.lastLine())
        .isEqualTo("{\"messages\":[{\"identity\":\"a\",\"position\":1,\"value\":1}]}");
    assertThat(Levee.run("check", directory.resolve("store")).lastLine()).startsWith("no faults");
  }

  @Test
  void anErrorIsToldWithItsLineAndEndsTheScript() {
    define();
    String script = USE + "DELETE events:'a';\nREAD FROM events;";
    Levee.Result stopped = run(script);
    assertThat(stopped.status()).isEqualTo(Exit.BAD);
    assertThat(stopped.err()).singleElement().asString().startsWith("line 3: TopicIsAppendOnly: ");
    assertThat(stopped.out()).hasSize(2);

    Levee.Result wentOn = run(script, "--keep-going");
    assertThat(wentOn.status()).isEqualTo(Exit.BAD);
    assertThat(wentOn.out()).hasSize(3);
  }

  @Test
  void aMalformedByteIsNamedWithItsLineAfterTheStatementsBeforeIt() {
    define();
    String script = USE + "CREATE events = 'gr\u00fcn';\nREAD FROM events;";

    Levee.Result result = run(script.getBytes(StandardCharsets.ISO_8859_1), "--keep-going");

    assertThat(result.err()).singleElement().asString().contains("line 3: ", "not valid UTF-8");
    assertThat(result.out()).hasSize(2);
  }

  @Test
  void readsGzipWithAByteOrderMarkAndNamesItsTruncation() throws IOException {
    define();
    String text = "a\u00e9\ud83d\ude00".repeat(10_000);
    String script = "\ufeff" + USE + "\r\nCREATE events = '" + text + "';\r\nREAD FROM events;";
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(script.getBytes(StandardCharsets.UTF_8));
    }

    assertThat(run(packed.toByteArray()).lastLine()).contains(text);
    assertThat(run(Arrays.copyOf(packed.toByteArray(), packed.size() / 2)).err())
        .singleElement()
        .asString()
        .contains("truncated");
  }

  @Test
  void aStrangerIsToldToSignIn() {
    define();
    assertThat(run(USE + "READ FROM events;", "--anonymous").err())
        .singleElement()
        .asString()
        .startsWith("line 3: SignInRequired: ");
  }

  @Test
  void aDirectoryWithSomethingElseIsLeftAlone() throws Exception {
    Files.createFile(Files.createDirectory(directory.resolve("store")).resolve("letter.txt"));
    run("BEGIN;").assertRefused(Exit.FAILED, "no Levee store in ");
  }
}
