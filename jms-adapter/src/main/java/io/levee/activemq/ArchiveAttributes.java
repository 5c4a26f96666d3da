package io.levee.activemq;

import org.apache.activemq.broker.jmx.MBeanInfo;

/**
 * The store's {@link io.levee.store.ArchiveStatus} over JMX. No attribute touches the archive's
 * disk. Without an archive all are empty, 0 or false.
 */
public interface ArchiveAttributes {

  /** Returns the archive's directory; empty without an archive. */
  @MBeanInfo("The archive's directory; empty without an archive")
  String getArchiveDirectory();

  /** Returns the newest commit that is in the archive, or in one of its gaps. */
  @MBeanInfo("The newest commit that is in the archive, or in one of its gaps")
  long getArchivedCommit();

  /** Returns how long the oldest commit that is not archived has waited. */
  @MBeanInfo("How long the oldest commit that is not archived has waited")
  long getArchiveLagMillis();

  /** Returns the number of confirmed commits that are not archived. */
  @MBeanInfo("Confirmed commits that are not archived")
  long getArchiveLagCommits();

  /** Returns the size of the log files that the store keeps only for the archive. */
  @MBeanInfo("Size of the log files that the store keeps only for the archive")
  long getArchiveBacklogBytes();

  /** Returns how often the archive has lost commits, also before restarts and takeovers. */
  @MBeanInfo("How often the archive has lost commits, also before restarts and takeovers")
  long getArchiveGaps();

  /** Returns whether the archive can restore its newest commit. */
  @MBeanInfo("Whether the archive can restore its newest commit")
  boolean isArchiveRestorable();

  /** Returns why the last write to the archive failed; empty if it did not. */
  @MBeanInfo("Why the last write to the archive failed; empty if it did not")
  String getArchiveError();
}
