package io.levee.ratis.node;

import java.lang.reflect.Field;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * Avoids a deadlock in Ratis 3.3.1. Its log's {@code close} holds the write lock while it joins the
 * cache eviction thread, which may be waiting for that lock. So that thread has to end first.
 */
final class LogCacheEviction {

  private LogCacheEviction() {}

  /** Returns Ratis's handle of the thread. Closing it joins the thread, and may be repeated. */
  static AwaitToRun of(RaftLog log) {
    try {
      Field field = SegmentedRaftLog.class.getDeclaredField("cacheEviction");
      field.setAccessible(true);
      return (AwaitToRun) field.get(log);
    } catch (ReflectiveOperationException e) {
      throw NodeErrors.refusal(
          "This version of Ratis is not supported (%s). Use the one that Levee ships with."
              .formatted(e));
    }
  }
}
