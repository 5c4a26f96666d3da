package io.levee.leveldb.plan.draft;

import io.levee.engine.Engine;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds packs of a topic by what only grows with their positions: the instant of the append, the
 * bytes before them. It needs no index, and reads few packs: the logarithm of how far from the
 * beginning the answer lies.
 */
public final class PackSearch {

  private static final long MAX_SPAN = 4_096;

  private final Engine engine;
  private final int topicId;

  /** A search in one topic. */
  public PackSearch(Engine engine, int topicId) {
    this.engine = engine;
    this.topicId = topicId;
  }

  /**
   * The first pack that {@code reached} holds for, and then for all behind it.
   *
   * @param first a position that is stored
   * @param last the last one to look at
   */
  public Optional<MessagePack> first(long first, long last, Predicate<MessagePack> reached) {
    return search(first, last, reached).pack();
  }

  /**
   * The position behind all packs that {@code reached} does not hold for: that of a message that is
   * lost, or was erased since, if there is one between them and the others.
   */
  public long begin(long first, long last, Predicate<MessagePack> reached) {
    return search(first, last, reached).from();
  }

  private record Found(long from, Optional<MessagePack> pack) {}

  /** Each turn leaves less to look at, also where a position is missing. */
  private Found search(long first, long last, Predicate<MessagePack> reached) {
    Optional<MessagePack> found = Optional.empty();
    long from = first;
    long through = last;
    long leap = 0;
    while (from <= through) {
      long probed = Math.min(through, found.isEmpty() ? from + leap : from + (through - from) / 2);
      Optional<MessagePack> pack = at(probed, last);
      if (pack.isEmpty() || reached.test(pack.get())) {
        through = Math.min(probed, pack.map(MessagePack::first).orElse(probed)) - 1;
        found = pack.isPresent() ? pack : found;
      } else {
        from = pack.get().last() + 1;
        leap = 2 * leap + 1;
      }
    }
    return new Found(from, found);
  }

  /**
   * The last pack that ends before a position and not before {@code first}. Looks back in
   * stretches, for there may be no message for long; what lies in one is read in its order.
   */
  public Optional<MessagePack> before(long position, long first) {
    MessagePack[] found = new MessagePack[1];
    long until = position;
    for (long span = 1; found[0] == null && until > first; span = Math.min(2 * span, MAX_SPAN)) {
      long from = Math.max(first, until - span);
      engine.scan(
          Keys.packs(topicId, from, until - 1),
          (key, value) -> {
            found[0] = MessagePack.fromBytes(key, value);
            return true;
          });
      until = from;
    }
    return Optional.ofNullable(found[0]);
  }

  /**
   * The pack that has the message at a position, or else the next one; none behind {@code last}.
   */
  public Optional<MessagePack> at(long position, long last) {
    MessagePack[] found = new MessagePack[1];
    engine.scan(
        Keys.packs(topicId, position, last),
        (key, value) -> {
          found[0] = MessagePack.fromBytes(key, value);
          return false;
        });
    return Optional.ofNullable(found[0]);
  }
}
