package io.levee.cli.transfer.load;

import io.levee.cli.console.ErrorLine;
import java.io.IOException;

/** A line of the input that cannot be imported or resent. */
public final class InvalidLine extends IOException {

  private static final long serialVersionUID = 1L;

  /**
   * The cause is only suppressed, because the command would print a store's error without the line.
   */
  public InvalidLine(long line, Exception cause) {
    this(line, ErrorLine.of(cause));
    addSuppressed(cause);
  }

  InvalidLine(long line, String problem) {
    super("Line " + line + ": " + problem);
  }
}
