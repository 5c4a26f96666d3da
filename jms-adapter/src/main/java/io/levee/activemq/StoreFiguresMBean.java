package io.levee.activemq;

import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import org.apache.activemq.broker.jmx.MBeanInfo;
import org.apache.activemq.broker.jmx.PersistenceAdapterViewMBean;

/**
 * The metrics of a running broker's store. Each name includes its unit. Counters only increase
 * until the broker stops, so rates can be derived from them; {@code resetStatistics} resets only
 * {@code Statistics}. {@code integrations/monitor/metrics.md} explains how to act on each metric.
 */
public interface StoreFiguresMBean extends PersistenceAdapterViewMBean {

  /** Returns why the store has failed; empty while it is healthy. */
  @MBeanInfo("Why the store has failed; empty while it is healthy")
  String getFailure();

  /** Returns the size of the store's files, in bytes. */
  @MBeanInfo("Size of the store's files, in bytes")
  long getDiskUsedBytes();

  /** Returns the free space on the store's disk, in bytes. */
  @MBeanInfo("Free space on the store's disk, in bytes")
  long getDiskFreeBytes();

  /** Returns the disk space that sends must leave free, in bytes. */
  @MBeanInfo("Disk space that sends must leave free, in bytes")
  long getDiskReserveBytes();

  /** Returns the number of messages stored or moved to another destination since the start. */
  @MBeanInfo("Messages stored or moved to another destination since the start")
  long getMessagesIn();

  /** Returns the bytes of the messages counted by MessagesIn. */
  @MBeanInfo("Bytes of the messages counted by MessagesIn")
  long getBytesIn();

  /** Returns the number of messages consumed, moved, expired or purged since the start. */
  @MBeanInfo("Messages consumed, moved, expired or purged since the start")
  long getMessagesOut();

  /** Returns the bytes of the messages counted by MessagesOut. */
  @MBeanInfo("Bytes of the messages counted by MessagesOut")
  long getBytesOut();

  /** Returns the number of store transactions committed since the start, including housekeeping. */
  @MBeanInfo("Store transactions committed since the start, including housekeeping")
  long getCommittedTransactions();

  /** Returns the number of store transactions refused since the start, for any reason. */
  @MBeanInfo("Store transactions refused since the start, for any reason")
  long getRefusedTransactions();

  /** Returns the number of group commits written since the start. */
  @MBeanInfo("Group commits written since the start")
  long getWrittenBatches();

  /** Returns the number of commits since the start. */
  @MBeanInfo("Commits since the start")
  long getCommitCount();

  /** Returns the total commit latency since the start, in milliseconds. */
  @MBeanInfo("Total commit latency since the start, in milliseconds")
  long getCommitTotalMillis();

  /** Returns the p50 commit latency over the last five minutes, in microseconds. */
  @MBeanInfo("p50 commit latency over the last five minutes, in microseconds")
  long getCommitP50Micros();

  /** Returns the p99 commit latency over the last five minutes, in microseconds. */
  @MBeanInfo("p99 commit latency over the last five minutes, in microseconds")
  long getCommitP99Micros();

  /** Returns the p99.9 commit latency over the last five minutes, in microseconds. */
  @MBeanInfo("p99.9 commit latency over the last five minutes, in microseconds")
  long getCommitP999Micros();

  /** Returns the maximum commit latency over the last five minutes, in microseconds. */
  @MBeanInfo("Maximum commit latency over the last five minutes, in microseconds")
  long getCommitMaxMicros();

  /** Returns the number of synced writes (fsync) since the start. */
  @MBeanInfo("Synced writes (fsync) since the start")
  long getSyncCount();

  /** Returns the total synced write latency since the start, in milliseconds. */
  @MBeanInfo("Total synced write latency since the start, in milliseconds")
  long getSyncTotalMillis();

  /** Returns the p50 synced write latency over the last five minutes, in microseconds. */
  @MBeanInfo("p50 synced write latency over the last five minutes, in microseconds")
  long getSyncP50Micros();

  /** Returns the p99 synced write latency over the last five minutes, in microseconds. */
  @MBeanInfo("p99 synced write latency over the last five minutes, in microseconds")
  long getSyncP99Micros();

  /** Returns the p99.9 synced write latency over the last five minutes, in microseconds. */
  @MBeanInfo("p99.9 synced write latency over the last five minutes, in microseconds")
  long getSyncP999Micros();

  /** Returns the maximum synced write latency over the last five minutes, in microseconds. */
  @MBeanInfo("Maximum synced write latency over the last five minutes, in microseconds")
  long getSyncMaxMicros();

  /** Returns the number of message pages read since the start. */
  @MBeanInfo("Message pages read since the start")
  long getPageCount();

  /** Returns the total page read latency since the start, in milliseconds. */
  @MBeanInfo("Total page read latency since the start, in milliseconds")
  long getPageTotalMillis();

  /** Returns the p50 page read latency over the last five minutes, in microseconds. */
  @MBeanInfo("p50 page read latency over the last five minutes, in microseconds")
  long getPageP50Micros();

  /** Returns the p99 page read latency over the last five minutes, in microseconds. */
  @MBeanInfo("p99 page read latency over the last five minutes, in microseconds")
  long getPageP99Micros();

  /** Returns the p99.9 page read latency over the last five minutes, in microseconds. */
  @MBeanInfo("p99.9 page read latency over the last five minutes, in microseconds")
  long getPageP999Micros();

  /** Returns the maximum page read latency over the last five minutes, in microseconds. */
  @MBeanInfo("Maximum page read latency over the last five minutes, in microseconds")
  long getPageMaxMicros();

  /** Returns the number of page reads in progress. */
  @MBeanInfo("Page reads in progress")
  int getOpenPages();

  /** Returns whether senders are blocked because the commit queue is full. */
  @MBeanInfo("Whether senders are blocked because the commit queue is full")
  boolean isQueueFullNow();

  /** Returns the number of stalls on a full commit queue since the start. */
  @MBeanInfo("Stalls on a full commit queue since the start")
  long getQueueFullCount();

  /** Returns the total time stalled on a full commit queue since the start, in milliseconds. */
  @MBeanInfo("Total time stalled on a full commit queue since the start, in milliseconds")
  long getQueueFullMillis();

  /** Returns whether sends are refused because the disk reserve is reached. */
  @MBeanInfo("Whether sends are refused because the disk reserve is reached")
  boolean isReserveReachedNow();

  /** Returns the number of times the disk reserve was reached since the start. */
  @MBeanInfo("Times the disk reserve was reached since the start")
  long getReserveReachedCount();

  /** Returns the total time at the disk reserve since the start, in milliseconds. */
  @MBeanInfo("Total time at the disk reserve since the start, in milliseconds")
  long getReserveReachedMillis();

  /** Returns the number of writes that took 100 ms or longer since the start. */
  @MBeanInfo("Writes that took 100 ms or longer since the start")
  long getSlowWriteCount();

  /** Returns the total time of writes that took 100 ms or longer, in milliseconds. */
  @MBeanInfo("Total time of writes that took 100 ms or longer, in milliseconds")
  long getSlowWriteMillis();

  /** Returns whether a compaction is reclaiming disk space. */
  @MBeanInfo("Whether a compaction is reclaiming disk space")
  boolean isCompactingNow();

  /** Returns the number of key ranges compacted since the start. */
  @MBeanInfo("Key ranges compacted since the start")
  long getCompactionCount();

  /** Returns the total compaction time since the start, in milliseconds. */
  @MBeanInfo("Total compaction time since the start, in milliseconds")
  long getCompactionMillis();

  /** Returns the approximate size of the compacted ranges before compaction, in bytes. */
  @MBeanInfo("Approximate size of the compacted ranges before compaction, in bytes")
  long getCompactedBytes();

  /** Returns the number of prepared XA branches that wait for their outcome. */
  @MBeanInfo("Prepared XA branches that wait for their outcome")
  long getBranchesInDoubt();

  /**
   * Returns one line for each of the longest stalls: its start, duration and cause, and what the
   * store was doing.
   */
  @MBeanInfo("The longest stalls of senders, with their causes")
  String[] getLongestStalls();

  /** Returns the approximate size of deleted data that awaits compaction, in bytes. */
  @MBeanInfo("Approximate size of deleted data that awaits compaction, in bytes")
  long getDeadBytes() throws Exception;

  /** Returns the approximate bytes on disk per key family. */
  @MBeanInfo("Approximate bytes on disk per key family")
  CompositeData getKeyBytes() throws Exception;

  /** Returns the 20 largest users of disk space. */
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
