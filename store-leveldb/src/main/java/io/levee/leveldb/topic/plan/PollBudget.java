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
 * How much one poll hands out: its worker is given all of it at once. For a topic that holds no
 * more than that, no message is looked at.
 */
final class PollBudget {

  private static final long MAX_BYTES = 4L << 20;

  private final PackSearch packs;
  private final long last;
  private final boolean bounded;
  private Optional<MessagePack> lookedAt = Optional.empty();
  private long taken;

  /** Room for up to {@code limit} messages of a topic. */
  PollBudget(int topicId, TopicRecord topic, int limit, Draft draft) {
    this.packs = draft.pending().packsOf(topicId);
    this.last = topic.last();
    this.bounded = limit > 1 && topic.bytes() > MAX_BYTES;
  }

  /** Whether another message may be handed out. */
  boolean isLeft() {
    return taken < MAX_BYTES;
  }

  /** Counts a message; one that cannot be read takes none. */
  void take(long position) {
    if (bounded) {
      try {
        taken += size(position);
      } catch (StoreException | EngineException e) {
        requireDamage(e);
      }
    }
  }

  /** Counts a message of so many bytes. */
  void take(int bytes) {
    taken += bytes;
  }

  private int size(long position) {
    if (lookedAt.filter(p -> p.first() <= position && position <= p.last()).isEmpty()) {
      lookedAt = packs.at(position, last);
    }
    int[] size = new int[1];
    lookedAt.ifPresent(
        pack ->
            pack.read(
                position,
                message -> {
                  size[0] = message.message().size();
                  return false;
                }));
    return size[0];
  }

  /**
   * The last of the messages from {@code first} to {@code through} that there is room for, at least
   * one unless others were taken. Behind what is not written yet, or cannot be read, the next poll
   * goes on.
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
