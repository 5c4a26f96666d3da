package io.levee.activemq;

import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import org.apache.activemq.broker.jmx.MBeanInfo;
import org.apache.activemq.broker.jmx.PersistenceAdapterViewMBean;

/**
 * The metrics of a running broker's store. Each name includes its unit. Counters only increase
 * until the broker stops, so rates can be derived from them; {@code resetStatistics} resets only
 * {@code Statistics}. {@code docs/operate/monitor.md} explains how to act on each metric.
 */
public interface StoreFiguresMBean extends PersistenceAdapterViewMBean {

  @MBeanInfo("Why the store has failed; empty while it is healthy")
  String getFailure();

  @MBeanInfo("Size of the store's files, in bytes")
  long getDiskUsedBytes();

  @MBeanInfo("Free space on the store's disk, in bytes")
  long getDiskFreeBytes();

  @MBeanInfo("Disk space that sends must leave free, in bytes")
  long getDiskReserveBytes();

  @MBeanInfo("Messages stored or moved to another destination since the start")
  long getMessagesIn();

  @MBeanInfo("Bytes of the messages counted by MessagesIn")
  long getBytesIn();

  @MBeanInfo("Messages consumed, moved, expired or purged since the start")
  long getMessagesOut();

  @MBeanInfo("Bytes of the messages counted by MessagesOut")
  long getBytesOut();

  @MBeanInfo("Store transactions committed since the start, including housekeeping")
  long getCommittedTransactions();

  @MBeanInfo("Store transactions refused since the start, for any reason")
  long getRefusedTransactions();

  @MBeanInfo("Group commits written since the start")
  long getWrittenBatches();

  @MBeanInfo("Commits since the start")
  long getCommitCount();

  @MBeanInfo("Total commit latency since the start, in milliseconds")
  long getCommitTotalMillis();

  @MBeanInfo("p50 commit latency over the last five minutes, in microseconds")
  long getCommitP50Micros();

  @MBeanInfo("p99 commit latency over the last five minutes, in microseconds")
  long getCommitP99Micros();

  @MBeanInfo("p99.9 commit latency over the last five minutes, in microseconds")
  long getCommitP999Micros();

  @MBeanInfo("Maximum commit latency over the last five minutes, in microseconds")
  long getCommitMaxMicros();

  @MBeanInfo("Synced writes (fsync) since the start")
  long getSyncCount();

  @MBeanInfo("Total synced write latency since the start, in milliseconds")
  long getSyncTotalMillis();

  @MBeanInfo("p50 synced write latency over the last five minutes, in microseconds")
  long getSyncP50Micros();

  @MBeanInfo("p99 synced write latency over the last five minutes, in microseconds")
  long getSyncP99Micros();

  @MBeanInfo("p99.9 synced write latency over the last five minutes, in microseconds")
  long getSyncP999Micros();

  @MBeanInfo("Maximum synced write latency over the last five minutes, in microseconds")
  long getSyncMaxMicros();

  @MBeanInfo("Message pages read since the start")
  long getPageCount();

  @MBeanInfo("Total page read latency since the start, in milliseconds")
  long getPageTotalMillis();

  @MBeanInfo("p50 page read latency over the last five minutes, in microseconds")
  long getPageP50Micros();

  @MBeanInfo("p99 page read latency over the last five minutes, in microseconds")
  long getPageP99Micros();

  @MBeanInfo("p99.9 page read latency over the last five minutes, in microseconds")
  long getPageP999Micros();

  @MBeanInfo("Maximum page read latency over the last five minutes, in microseconds")
  long getPageMaxMicros();

  @MBeanInfo("Page reads in progress")
  int getOpenPages();

  @MBeanInfo("Whether senders are blocked because the commit queue is full")
  boolean isQueueFullNow();

  @MBeanInfo("Stalls on a full commit queue since the start")
  long getQueueFullCount();

  @MBeanInfo("Total time stalled on a full commit queue since the start, in milliseconds")
  long getQueueFullMillis();

  @MBeanInfo("Whether sends are refused because the disk reserve is reached")
  boolean isReserveReachedNow();

  @MBeanInfo("Times the disk reserve was reached since the start")
  long getReserveReachedCount();

  @MBeanInfo("Total time at the disk reserve since the start, in milliseconds")
  long getReserveReachedMillis();

  @MBeanInfo("Writes that took 100 ms or longer since the start")
  long getSlowWriteCount();

  @MBeanInfo("Total time of writes that took 100 ms or longer, in milliseconds")
  long getSlowWriteMillis();

  @MBeanInfo("Whether a compaction is reclaiming disk space")
  boolean isCompactingNow();

  @MBeanInfo("Key ranges compacted since the start")
  long getCompactionCount();

  @MBeanInfo("Total compaction time since the start, in milliseconds")
  long getCompactionMillis();

  @MBeanInfo("Approximate size of the compacted ranges before compaction, in bytes")
  long getCompactedBytes();

  @MBeanInfo("Prepared XA branches that wait for their outcome")
  long getBranchesInDoubt();

  /**
   * Returns one line for each of the longest stalls: its start, duration and cause, and what the
   * store was doing.
   */
  @MBeanInfo("The longest stalls of senders, with their causes")
  String[] getLongestStalls();

  @MBeanInfo("Approximate size of deleted data that awaits compaction, in bytes")
  long getDeadBytes() throws Exception;

  @MBeanInfo("Approximate bytes on disk per key family")
  CompositeData getKeyBytes() throws Exception;

  @MBeanInfo("The 20 largest users of disk space")
  TabularData getDiskHolders() throws Exception;

  /**
   * Returns the users of disk space, largest first.
   *
   * @param limit the maximum number of rows, 1 to 100,000
   */
  @MBeanInfo("Lists the users of disk space, largest first")
  TabularData listDiskHolders(@MBeanInfo("limit") int limit) throws Exception;
}
