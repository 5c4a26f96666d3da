package io.levee.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.Callable;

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
}
