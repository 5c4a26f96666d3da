package io.levee.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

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
      return out.get(out.size() - 1);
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
}
