package io.levee.activemq;

import org.apache.activemq.broker.jmx.MBeanInfo;

/**
 * The {@link io.levee.store.Scrubber} over JMX. These are part of the store's MBean and of the
 * replication MBean, which a standby has too. The defaults throw {@link
 * UnsupportedOperationException}.
 */
public interface ScrubAttributes {

  /** Returns whether the scrubber is verifying the store's files. */
  @MBeanInfo("Whether the scrubber is verifying the store's files")
  default boolean isScrubRunning() {
    throw unsupported();
  }

  /** Returns how much of the running scrub pass is done, in percent. */
  @MBeanInfo("How much of the running scrub pass is done, in percent")
  default int getScrubProgressPercent() {
    throw unsupported();
  }

  /** Returns the number of scrub passes completed since the start. */
  @MBeanInfo("Scrub passes completed since the start")
  default long getScrubPassCount() {
    throw unsupported();
  }

  /** Returns the bytes that the scrubber has read since the start. */
  @MBeanInfo("Bytes that the scrubber has read since the start")
  default long getScrubbedBytes() {
    throw unsupported();
  }

  /** Returns when the last scrub pass was completed; empty if none was. */
  @MBeanInfo("When the last scrub pass was completed; empty if none was")
  default String getLastScrubEnd() {
    throw unsupported();
  }

  /** Returns the number of files with damage in data that the store needs. */
  @MBeanInfo("Files with damage in data that the store needs")
  default int getLiveDamageCount() {
    throw unsupported();
  }

  /** Returns the number of files with damage only in data that the store no longer needs. */
  @MBeanInfo("Files with damage only in data that the store no longer needs")
  default int getDeadDamageCount() {
    throw unsupported();
  }

  /** Returns the number of damaged commit files and bases in the archive. */
  @MBeanInfo("Damaged commit files and bases in the archive")
  default int getArchiveDamageCount() {
    throw unsupported();
  }

  /** Returns each damaged file, with the offset and what to do. */
  @MBeanInfo("Each damaged file, with the offset and what to do")
  default String[] getScrubFindings() {
    throw unsupported();
  }

  /** Starts a pass that verifies all checksums, and returns at once. */
  @MBeanInfo("Starts a pass that verifies all checksums, and returns at once")
  default void startScrub() {
    throw unsupported();
  }

  private UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException(getClass().getName() + " has no scrubber");
  }
}
