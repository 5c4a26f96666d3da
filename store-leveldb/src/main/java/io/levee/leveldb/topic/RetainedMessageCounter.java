package io.levee.leveldb.topic;

import io.levee.engine.Engine;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.Beginning;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.topic.plan.CompactedTopicTrimmer;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Counts the messages of a compacted topic, where positions do not tell how many there are. It
 * costs what it counts. For any thread.
 */
public final class RetainedMessageCounter {

  private static final long FIRST_SPAN = 64;
  private static final long LONGEST_SPAN = 1 << 16;

  private final Engine engine;
  private final SurvivingRecords records;
  private final View view;
  private final long last;

  public RetainedMessageCounter(Engine engine, View view) {
    this.engine = engine;
    this.records = new SurvivingRecords(engine);
    this.view = view;
    this.last = view.record().last();
  }

  private void read(long from, Predicate<StoredTopicMessage> taker) {
    if (from > last) {
      return;
    }
    boolean[] wanted = {true};
    engine.scan(
        Keys.packs(view.id(), from, last),
        (key, value) -> {
          MessagePack.fromBytes(key, value).read(from, m -> wanted[0] = taker.test(m));
          return wanted[0];
        });
  }

  /**
   * The position of the first message from a position on that is not {@code gone}; the place of
   * what cannot be read, for that stays.
   */
  public long next(long from, Predicate<Long> gone) {
    long[] passed = {from};
    boolean exhausted =
        from > last
            || engine.scan(
                Keys.packs(view.id(), from, last),
                (key, value) -> Seal.isIntact(key, value) && areGone(key, value, gone, passed));
    return exhausted ? last + 1 : passed[0];
  }

  private static boolean areGone(byte[] key, byte[] value, Predicate<Long> gone, long[] passed) {
    boolean[] all = {true};
    MessagePack.fromBytes(key, value)
        .read(
            passed[0],
            message -> {
              all[0] = gone.test(message.position());
              passed[0] = message.position() + (all[0] ? 1 : 0);
              return all[0];
            });
    return all[0];
  }

  /** How many there are from one position to before another. */
  long count(long from, long until) {
    long[] count = {0};
    engine.scan(
        Keys.packs(view.id(), from, last),
        (key, value) -> {
          MessagePack pack = MessagePack.fromBytes(key, value);
          long begin = Math.max(from, pack.first());
          count[0] += Math.max(0, Math.min(until, pack.last() + 1) - begin);
          return pack.last() + 1 < until;
        });
    return count[0];
  }

  /** The position of the message with that number from a position on, from 1; or the last one. */
  long position(long from, long number) {
    long[] left = {number};
    long[] found = {last};
    read(
        from,
        message -> {
          left[0]--;
          found[0] = left[0] == 0 ? message.position() : found[0];
          return left[0] > 0;
        });
    return found[0];
  }

  /** The position before the last {@code number} messages, or before {@code first}. */
  long beforeLast(long first, long number) {
    long left = number;
    long until = last + 1;
    for (long span = FIRST_SPAN; until > first; span = Math.min(2 * span, LONGEST_SPAN)) {
      long from = Math.max(first, until - span);
      long count = count(from, until);
      if (count >= left) {
        return position(from, count - left + 1) - 1;
      }
      left -= count;
      until = from;
    }
    return first - 1;
  }

  /**
   * The topic without the messages before a position. Where some of these cannot be read all others
   * are counted instead.
   */
  Beginning beginningAt(long position) {
    return CorruptionErrors.readUnlessCorrupt(() -> without(position))
        .orElseGet(() -> with(position));
  }

  private Beginning without(long position) {
    TopicRecord topic = view.record();
    long[] kept = {topic.count(), topic.bytes(), last + 1};
    read(
        topic.oldest(),
        message -> {
          boolean goes = message.position() < position;
          if (goes) {
            kept[0]--;
            kept[1] -= message.message().size();
          } else {
            kept[2] = message.position();
          }
          return goes;
        });
    return new Beginning(position, kept[2], last - kept[0], topic.bytesEver() - kept[1]);
  }

  private Beginning with(long position) {
    long[] held = {0, 0, last + 1};
    Predicate<StoredTopicMessage> counting =
        message -> {
          held[0]++;
          held[1] += message.message().size();
          held[2] = Math.min(held[2], message.position());
          return true;
        };
    if (position <= last) {
      records.scan(
          Keys.packs(view.id(), position, last),
          (key, value) -> {
            MessagePack.fromBytes(key, value).read(position, counting);
            return true;
          });
    }
    return new Beginning(position, held[2], last - held[0], view.record().bytesEver() - held[1]);
  }

  /**
   * The position behind all that was appended before an instant, as far as it can be read. Unlike a
   * search it looks at each.
   */
  long firstSince(long millis) {
    long[] first = {view.record().first()};
    records.scan( // a topic without messages has none that cannot be read
        Keys.packs(view.id(), view.record().oldest(), last),
        (key, value) -> {
          MessagePack pack = MessagePack.fromBytes(key, value);
          boolean before = pack.appendedAtMillis() < millis;
          first[0] = before ? pack.last() + 1 : first[0];
          return before;
        });
    return first[0];
  }

  /**
   * The topic with no more than other options let it keep; empty when that is what it has. Nobody
   * knows how much there was in what cannot be read: where that goes, the rest is counted anew.
   */
  Optional<Beginning> beginningWithin(TopicOptions options) {
    TopicRecord topic = view.record().with(options);
    Optional<Beginning> found = Optional.empty();
    while (topic.exceedsLimits() && topic.oldest() <= last) {
      CompactedTopicTrimmer taken = new CompactedTopicTrimmer(topic);
      long readable = take(topic.oldest(), taken);
      Beginning next = readable == 0 ? taken.beginning() : with(readable);
      topic = topic.from(next);
      found = Optional.of(next);
    }
    return found;
  }

  /**
   * Takes messages until there are few enough, or some cannot be read: then it answers where what
   * can be read goes on, and else 0.
   */
  private long take(long from, CompactedTopicTrimmer taken) {
    boolean[] interrupted = {false};
    long[] readable = {0};
    records.scanAll(
        Keys.packs(view.id(), from, last),
        (key, value) -> {
          boolean intact = Seal.isIntact(key, value);
          long first = intact ? MessagePack.fromBytes(key, value).first() : Long.MAX_VALUE;
          interrupted[0] |= !intact;
          // What cannot be read may lie before the place, with nothing missing behind it.
          if (first <= from || (intact && !interrupted[0])) {
            interrupted[0] = false;
            MessagePack.fromBytes(key, value).read(from, taken::take);
            return taken.isTaking();
          }
          readable[0] = intact ? first : last + 1;
          return !intact && !taken.isEnough();
        },
        (before, behind, reason) -> {
          interrupted[0] = true;
          readable[0] = behind == null ? last + 1 : readable[0];
        });
    if (readable[0] > 0 && taken.isEnough()) {
      taken.keepRest();
      return 0;
    }
    return readable[0];
  }
}
