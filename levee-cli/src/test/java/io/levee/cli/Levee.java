package io.levee.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.console.Exit;
import io.levee.testkit.ForkedJvm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the command in this process and keeps what it prints. */
public final class Levee {

  /**
   * What a run printed and ended with.
   *
   * @param status the exit status
   * @param out the lines on the standard output
   * @param err the lines on the standard error
   */
  public record Result(int status, List<String> out, List<String> err) {

    public String text() {
      return String.join("\n", out);
    }

    public String lastLine() {
      return out.getLast();
    }

    /** Parses the standard output. */
    public JsonNode json() throws IOException {
      return new ObjectMapper().readTree(text());
    }

    public Result assertDone() {
      assertThat(status).as("%s", this).isEqualTo(Exit.DONE);
      return this;
    }

    /** Asserts the status, and that standard error is one line with all the {@code words}. */
    public Result assertRefused(int expected, String... words) {
      assertThat(err).as("%s", this).singleElement().asString().contains(words);
      assertThat(status).as("%s", this).isEqualTo(expected);
      return this;
    }
  }

  /** Drops the progress lines that a timer adds when a command takes several seconds. */
  private static final class WithoutProgress extends StringWriter {
    @Override
    public void write(String text, int offset, int length) {
      if (!Thread.currentThread().getName().equals("levee-progress")) {
        super.write(text, offset, length);
      }
    }
  }

  private Levee() {}

  public static Result run(Object... args) {
    StringWriter out = new WithoutProgress();
    StringWriter err = new WithoutProgress();
    String[] texts = List.of(args).stream().map(String::valueOf).toArray(String[]::new);
    int status =
        Main.commandLineFor(texts)
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(texts);
    return new Result(status, out.toString().lines().toList(), err.toString().lines().toList());
  }

  /** Runs at a terminal. {@code operator} is called when the command waits for its answer. */
  public static Result answering(Callable<String> operator, Object... args) {
    InputStream before = System.in;
    System.setProperty("levee.answers", "true");
    System.setIn(
        new InputStream() {
          private InputStream answer;

          @Override
          public int read() throws IOException {
            if (answer == null) {
              answer = new ByteArrayInputStream(assertDoesNotThrow(operator::call).getBytes(UTF_8));
            }
            return answer.read();
          }

          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            return super.read(into, offset, length);
          }
        });
    try {
      return run(args);
    } finally {
      System.clearProperty("levee.answers");
      System.setIn(before);
    }
  }

  /** Splits a command line at spaces, and puts {@code directory} in place of DIR. */
  public static Object[] words(String line, Path directory) {
    return Stream.of(line.split(" ")).map(word -> word.equals("DIR") ? directory : word).toArray();
  }

  /** Runs {@code command} with {@code bytes} as standard input. */
  public static <T> T withInput(byte[] bytes, Supplier<T> command) {
    InputStream real = System.in;
    System.setIn(new ByteArrayInputStream(bytes));
    try {
      return command.get();
    } finally {
      System.setIn(real);
    }
  }

  /** Starts {@code levee broker} on a free port, in a process of its own. */
  public static ForkedJvm forkBroker(Path directory, String... options) throws IOException {
    List<String> args = new ArrayList<>();
    args.addAll(List.of("broker", "--directory", directory.toString(), "--port", "0"));
    args.addAll(List.of(options));
    return ForkedJvm.start(Main.class, args.toArray(String[]::new));
  }

  /** Waits until a forked broker is ready, and returns its URL. */
  public static String url(ForkedJvm broker) throws IOException {
    return broker.awaitLine("levee broker ready on ").replaceFirst(",.*", "");
  }
}
