package io.levee.shell;

/** A statement that the shell refuses; nothing was changed. */
final class ShellException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final Refusal refusal;
  private final int line;

  ShellException(Refusal refusal, String message) {
    this(refusal, message, 0);
  }

  /** A refusal that points to a line of the script. */
  ShellException(Refusal refusal, String message, int line) {
    super(message);
    this.refusal = refusal;
    this.line = line;
  }

  /** The line, from 1; 0 if the error is about the whole statement. */
  int line() {
    return line;
  }

  Refusal refusal() {
    return refusal;
  }
}
