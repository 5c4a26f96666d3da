package io.levee.activemq;

import org.apache.activemq.broker.jmx.MBeanInfo;

/**
 * The store's {@link io.levee.store.ArchiveStatus} over JMX. No attribute touches the archive's
 * disk. Without an archive all are empty, 0 or false, which the defaults return too.
 */
public interface ArchiveAttributes {

  /** Returns the archive's directory; empty without an archive. */
  @MBeanInfo("The archive's directory; empty without an archive")
  default String getArchiveDirectory() {
    return "";
  }

  /** Returns the newest commit that is in the archive, or in one of its gaps. */
  @MBeanInfo("The newest commit that is in the archive, or in one of its gaps")
  default long getArchivedCommit() {
    return 0;
  }

  /** Returns how long the oldest commit that is not archived has waited. */
  @MBeanInfo("How long the oldest commit that is not archived has waited")
  default long getArchiveLagMillis() {
    return 0;
  }

  /** Returns the number of confirmed commits that are not archived. */
  @MBeanInfo("Confirmed commits that are not archived")
  default long getArchiveLagCommits() {
    return 0;
  }

  /** Returns the size of the log files that the store keeps only for the archive. */
  @MBeanInfo("Size of the log files that the store keeps only for the archive")
  default long getArchiveBacklogBytes() {
    return 0;
  }

  /** Returns how often the archive has lost commits, also before restarts and takeovers. */
  @MBeanInfo("How often the archive has lost commits, also before restarts and takeovers")
  default long getArchiveGaps() {
    return 0;
  }

  /** Returns whether the archive can restore its newest commit. */
  @MBeanInfo("Whether the archive can restore its newest commit")
  default boolean isArchiveRestorable() {
    return false;
  }

  /** Returns why the last write to the archive failed; empty if it did not. */
  @MBeanInfo("Why the last write to the archive failed; empty if it did not")
  default String getArchiveError() {
    return "";
  }
}
