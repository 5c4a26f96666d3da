package io.levee.cli.transfer.format;

/** Where the store's files are, relative to the directory that the operator names. */
public enum StorePlacement {
  /** In the subdirectory {@code store}, as the broker's adapter expects. */
  BROKER,
  /** In the directory itself. */
  EMBEDDED
}
