package io.levee.leveldb.topic.plan;

import io.levee.engine.EngineException;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.leveldb.plan.draft.PackSearch;
import io.levee.store.StoreException;
import java.util.Optional;

/**
 * Limits the size of one poll, because the worker receives all of it at once. If the whole topic is
 * within the limit, no message is read.
 */
final class PollBudget {

  private static final long MAX_BYTES = 4L << 20;

  private final PackSearch packs;
  private final long last;
  private final boolean bounded;
  private Optional<MessagePack> lookedAt = Optional.empty();
  private long taken;

  /** Creates a budget for up to {@code limit} messages of a topic. */
  PollBudget(int topicId, TopicRecord topic, int limit, Draft draft) {
    this.packs = draft.pending().packsOf(topicId);
    this.last = topic.last();
    this.bounded = limit > 1 && topic.bytes() > MAX_BYTES;
  }

  /** Whether another message may be dispatched. */
  boolean isLeft() {
    return taken < MAX_BYTES;
  }

  /** Counts a message. An unreadable one uses no bytes. */
  void take(long position) {
    if (bounded) {
      try {
        taken += size(position);
      } catch (StoreException | EngineException e) {
        requireDamage(e);
      }
    }
  }

  /** Counts a message of the given size. */
  void take(int bytes) {
    taken += bytes;
  }

  private int size(long position) {
    if (lookedAt.filter(p -> p.first() <= position && position <= p.last()).isEmpty()) {
      lookedAt = packs.at(position, last);
    }
    int[] size = new int[1];
    lookedAt.ifPresent(pack ->
        pack.read(
            position,
            message -> {
              size[0] = message.message().size();
              return false;
            }));
    return size[0];
  }

  /**
   * Returns the last position from {@code first} to {@code through} that fits. At least one message
   * fits, unless others were already counted. The next poll continues after a message that is
   * unwritten or unreadable.
   */
  long fitting(long first, long through) {
    if (!bounded || first > through) {
      return through;
    }
    long fitting = first - 1;
    try {
      fitting = fittingPacks(first, through);
    } catch (StoreException | EngineException e) {
      requireDamage(e);
    }
    return taken == 0 ? Math.max(first, fitting) : fitting;
  }

  private long fittingPacks(long first, long through) {
    long max = packs.at(first, last).map(MessagePack::bytesBefore).orElse(0L) + MAX_BYTES - taken;
    return packs.at(through, last).filter(pack -> pack.bytesThrough() <= max).isPresent()
        ? through
        : packs.begin(first, through, pack -> pack.bytesThrough() > max) - 1;
  }

  private static void requireDamage(RuntimeException failure) {
    if (!CorruptionErrors.isCorruption(failure)) {
      throw failure;
    }
  }
}
