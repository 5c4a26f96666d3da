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

  /** The header's {@code version}. Raise it for a change that this release would refuse. */
  public static final int VERSION = 1;
}
