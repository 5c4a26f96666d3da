package io.levee.cli.console;

/** The exit statuses of the {@code levee} command; scripts rely on them. */
public final class Exit {

  /** The command succeeded. */
  public static final int DONE = 0;

  /** The command ran, but found damage or a loss, or did only part of its work. */
  public static final int BAD = 1;

  /** The command line was wrong. */
  public static final int USAGE = 2;

  /** The command could not do its work. */
  public static final int FAILED = 3;

  private Exit() {}
}
