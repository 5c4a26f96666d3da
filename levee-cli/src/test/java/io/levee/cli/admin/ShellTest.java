package io.levee.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code levee shell} runs a script on a store. */
final class ShellTest {

  private static final String USE = "USE NAMESPACE shop;\nUSE DATABASE orders;\n";

  @TempDir private Path directory;

  private Levee.Result run(String script, Object... more) {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream(script.getBytes(StandardCharsets.UTF_8)));
    try {
      Object[] args = new Object[2 + more.length];
      args[0] = "shell";
      args[1] = directory.resolve("store");
      System.arraycopy(more, 0, args, 2, more.length);
      return Levee.run(args);
    } finally {
      System.setIn(before);
    }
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
    Levee.Result result = run("BEGIN;");
    assertThat(result.status()).isEqualTo(Exit.FAILED);
    assertThat(result.err()).singleElement().asString().contains("no Levee store in ");
  }
}
