package io.levee.activemq.access;

/** Apart from {@link AdapterLog}, which a leftover jar of an older release can hide. */
public final class LogText {

  private LogText() {}

  /** Keeps a name that a user chose from breaking a log line. */
  public static String printable(Object name) {
    return name.toString().replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
  }
}
