package io.levee.activemq;

import org.apache.activemq.broker.jmx.MBeanInfo;

/**
 * The {@link io.levee.store.Scrubber} over JMX. These are part of the store's MBean and of the
 * replication MBean, which a standby has too.
 */
public interface ScrubAttributes {

  /** Returns whether the scrubber is verifying the store's files. */
  @MBeanInfo("Whether the scrubber is verifying the store's files")
  boolean isScrubRunning();

  /** Returns how much of the running scrub pass is done, in percent. */
  @MBeanInfo("How much of the running scrub pass is done, in percent")
  int getScrubProgressPercent();

  /** Returns the number of scrub passes completed since the start. */
  @MBeanInfo("Scrub passes completed since the start")
  long getScrubPassCount();

  /** Returns the bytes that the scrubber has read since the start. */
  @MBeanInfo("Bytes that the scrubber has read since the start")
  long getScrubbedBytes();

  /** Returns when the last scrub pass was completed; empty if none was. */
  @MBeanInfo("When the last scrub pass was completed; empty if none was")
  String getLastScrubEnd();

  /** Returns the number of files with damage in data that the store needs. */
  @MBeanInfo("Files with damage in data that the store needs")
  int getLiveDamageCount();

  /** Returns the number of files with damage only in data that the store no longer needs. */
  @MBeanInfo("Files with damage only in data that the store no longer needs")
  int getDeadDamageCount();

  /** Returns the number of damaged commit files and bases in the archive. */
  @MBeanInfo("Damaged commit files and bases in the archive")
  int getArchiveDamageCount();

  /** Returns each damaged file, with the offset and what to do. */
  @MBeanInfo("Each damaged file, with the offset and what to do")
  String[] getScrubFindings();

  /** Starts a pass that verifies all checksums, and returns at once. */
  @MBeanInfo("Starts a pass that verifies all checksums, and returns at once")
  void startScrub();
}
