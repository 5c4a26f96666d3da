package io.levee.cli.transfer.format;

/** The values of a record's {@code type}. */
public enum RecordType {
  HEADER,
  END,
  DESTINATION,
  SUBSCRIPTION,
  MESSAGE,
  JOB,
  ENTRY,
  DELAYED_ENTRY,
  DEAD_LETTER,
  RETAINED,
  LOG_TOPIC,
  LOG_MESSAGE,
  DELAYED_MESSAGE,
  READER,
  GROUP,
  COLLECTION,
  ITEM;

  /** The header's {@code format}. */
  public static final String FORMAT = "levee-export";

  /** The oldest {@code version} that an import reads. Its records are a subset of the newest. */
  public static final int FIRST_VERSION = 1;

  /**
   * The {@code version} that an export has. Raise it for a change that this release would refuse.
   */
  public static final int VERSION = 2;
}
