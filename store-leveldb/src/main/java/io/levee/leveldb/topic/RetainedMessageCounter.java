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
 * Counts the messages of a compacted topic, whose positions have gaps. The cost is proportional to
 * the number of messages counted. May be used on any thread.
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
   * Returns the position of the first message at or after {@code from} that is not {@code gone}.
   * Stops at a damaged pack, because that stays in the topic.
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

  /** Counts the messages from {@code from}, inclusive, to {@code until}, exclusive. */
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

  /**
   * Returns the position of the n-th message at or after {@code from}, counting from 1, or the
   * topic's last position if there are fewer.
   */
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
   * Returns the topic's beginning after removing the messages before {@code position}. If some of
   * those are damaged, counts the remaining messages instead.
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
      records.forEach(
          Keys.packs(view.id(), position, last),
          (key, value) -> MessagePack.fromBytes(key, value).read(position, counting));
    }
    return new Beginning(position, held[2], last - held[0], view.record().bytesEver() - held[1]);
  }

  /**
   * Returns the position after all readable messages that were appended before {@code millis}.
   * Scans every pack up to there instead of searching, so it can skip damaged ones.
   */
  long firstSince(long millis) {
    long[] first = {view.record().first()};
    records.scan( // only reached after damage, so the topic has messages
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
   * Returns the beginning at which the topic fits the limits in {@code options}, or empty if it
   * already fits. The size of a damaged pack is unknown, so after removing one the remaining
   * messages are recounted.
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
   * Passes messages to {@code taken} until the topic fits its limits, and returns 0. If damage
   * comes first, returns the position at which readable messages resume.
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
          // The damage may be before the start position, in which case nothing is missing.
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
