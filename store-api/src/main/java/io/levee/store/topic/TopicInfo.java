package io.levee.store.topic;

import io.levee.store.StoreMetrics.Volume;
import java.util.List;

/**
 * A snapshot of a log topic, taken from one committed state.
 *
 * @param name the topic's name: any non-empty text up to the store's length limit
 * @param options its options
 * @param createdAtMillis its creation time, which distinguishes it from earlier topics of the same
 *     name
 * @param first the position of the oldest retained message, or {@code last + 1} if there is none.
 *     Messages past their retention time are counted until housekeeping removes them, but are never
 *     returned to a reader
 * @param last the last position assigned, even if its message has been removed; 0 before the first
 *     append
 * @param durable the last position that survives a power failure
 * @param count the number of retained messages
 * @param bytes the total {@linkplain TopicMessage#size size} of the retained messages
 * @param delayed the delayed messages, which are not included in {@code count} and {@code bytes}. A
 *     message that is due is counted here until the next read of the topic, write to the store or
 *     housekeeping run, but every reader receives it
 * @param readers the named readers, sorted by name
 * @param groups the consumer groups, sorted by name
 */
public record TopicInfo(
    String name,
    TopicOptions options,
    long createdAtMillis,
    long first,
    long last,
    long durable,
    long count,
    long bytes,
    Volume delayed,
    List<ReaderInfo> readers,
    List<GroupInfo> groups) {

  public TopicInfo {
    readers = List.copyOf(readers);
    groups = List.copyOf(groups);
  }

  /**
   * A snapshot of a named reader.
   *
   * @param name the reader's name
   * @param position the position of the last message that it has read or skipped
   * @param lag the number of messages after {@code position}; an upper bound if compaction or a
   *     repair has left gaps
   */
  public record ReaderInfo(String name, long position, long lag) {}
}
