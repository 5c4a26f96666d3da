package io.levee.leveldb.plan.draft;

import io.levee.engine.Engine;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Searches the packs of a log topic by a value that grows with the position: append time or
 * cumulative bytes. It needs no index. The number of reads is logarithmic in the result's distance
 * from the beginning.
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
   * Returns the first pack that matches {@code reached}, which must also match all later packs.
   *
   * @param first a position that is stored
   * @param last the last position to search
   */
  public Optional<MessagePack> first(long first, long last, Predicate<MessagePack> reached) {
    return search(first, last, reached).pack();
  }

  /**
   * Returns the position after all packs that do not match {@code reached}. If messages between
   * those and the matching packs are lost or erased, it is the position of such a message.
   */
  public long begin(long first, long last, Predicate<MessagePack> reached) {
    return search(first, last, reached).from();
  }

  private record Found(long from, Optional<MessagePack> pack) {}

  /** Each iteration narrows the range, even if a position is missing. */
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
   * Returns the last pack that ends before {@code position} and not before {@code first}. Searches
   * backwards in ranges, because gaps can be long, and scans each range forwards.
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

  /** Returns the pack that contains {@code position}, or else the next one, up to {@code last}. */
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
