package io.levee.cli.console;

import java.io.PrintWriter;
import java.io.Writer;
import picocli.CommandLine;

/**
 * Holds a command's standard output back until it is closed. A running store keeps a snapshot for
 * only a minute without a read, and a pager can block the output for longer.
 */
public final class HeldOutput implements AutoCloseable {

  /** More output is passed on at once. */
  private static final int MAX_CHARS = 16 << 20;

  private final CommandLine command;
  private final PrintWriter out;
  private StringBuilder held;

  /** Holds nothing until {@link #holdIf}. */
  public HeldOutput(CommandLine command) {
    this.command = command;
    this.out = command.getOut();
  }

  /** Returns the command's standard output from now on. */
  public PrintWriter holdIf(boolean wanted) {
    if (wanted) {
      held = new StringBuilder();
      command.setOut(new PrintWriter(new Holder()));
    }
    return command.getOut();
  }

  private void release() {
    if (held != null) {
      out.append(held);
      held = null;
    }
  }

  @Override
  public void close() {
    release();
    out.flush();
    command.setOut(out);
  }

  private final class Holder extends Writer {
    @Override
    public void write(char[] text, int offset, int length) {
      if (held != null && held.length() + length <= MAX_CHARS) {
        held.append(text, offset, length);
      } else {
        release();
        out.write(text, offset, length);
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
