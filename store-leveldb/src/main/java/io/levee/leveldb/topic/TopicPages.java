package io.levee.leveldb.topic;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.key.Beginning;
import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TopicProducerRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.plan.draft.PackSearch;
import io.levee.leveldb.visible.VisibleTopics;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.Bytes;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoreException;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads pages of log topics, each from one committed state. Messages past their retention time are
 * hidden, even if the housekeeper has not removed them yet. May be used on any thread.
 */
public final class TopicPages {

  private static final int MAX_LIMIT = 100_000;
  private static final long MAX_BYTES = 4L << 20;

  private final Engine engine;
  private final VisibleTopics topics;
  private final InstantSource clock;
  private final DamagedMessages damaged;
  private final DamageErrors errors;

  public TopicPages(
      Engine engine, VisibleTopics topics, InstantSource clock, DamagedMessages damaged) {
    this.damaged = damaged;
    this.engine = engine;
    this.topics = topics;
    this.clock = clock;
    this.errors = new DamageErrors(engine);
  }

  DamageErrors errors() {
    return errors;
  }

  /** Collects messages up to a page's count and size limits. */
  private static final class Gathered {
    private final int limit;
    private final List<StoredTopicMessage> messages = new ArrayList<>();
    private long bytes;

    Gathered(int limit) {
      if (limit < 1 || limit > MAX_LIMIT) {
        throw new IllegalArgumentException("limit must be 1 to 100,000, not " + limit);
      }
      this.limit = limit;
    }

    /** Adds a message, and returns whether there is room for another. */
    boolean add(StoredTopicMessage message) {
      messages.add(message);
      bytes += message.message().size();
      return hasRoom();
    }

    boolean hasRoom() {
      return messages.size() < limit && bytes < MAX_BYTES;
    }

    long lastOr(long none) {
      return messages.isEmpty() ? none : messages.getLast().position();
    }

    boolean beginsAt(long position) {
      return !messages.isEmpty() && messages.get(0).position() == position;
    }
  }

  public long nowMillis() {
    return clock.millis();
  }

  /**
   * Returns the first position that readers see. If damage prevents finding the expired messages,
   * none counts as expired, so that the messages after the damage stay readable.
   */
  long firstHeld(View view) {
    return CorruptionErrors.readUnlessCorrupt(() -> firstInTime(view))
        .orElse(view.record().first());
  }

  /**
   * Like {@link #firstHeld}, for a caller that removes the earlier messages. If damage prevents the
   * search, this scans them instead, which may read a lot.
   */
  public long firstToKeep(View view) {
    long retainMillis = view.record().options().retainMillis();
    return CorruptionErrors.readUnlessCorrupt(() -> firstInTime(view))
        .orElseGet(() ->
            new RetainedMessageCounter(engine, view).firstSince(clock.millis() - retainMillis + 1));
  }

  /** Returns the first position that is retained and not past the retention time. */
  long firstInTime(View view) {
    TopicRecord topic = view.record();
    long retainMillis = topic.options().retainMillis();
    return retainMillis == 0
        ? topic.first()
        : firstSince(view, topic.first(), clock.millis() - retainMillis + 1);
  }

  /**
   * Returns the position after the messages from {@code first} on that were appended before {@code
   * millis}.
   */
  private long firstSince(View view, long first, long millis) {
    long oldest = Math.max(first, view.record().oldest());
    long found =
        new PackSearch(engine, view.id())
            .begin(oldest, view.record().last(), pack -> pack.appendedAtMillis() >= millis);
    return found == oldest ? first : found;
  }

  /** Resolves a seek to the position after which reading starts. */
  long resolve(View view, Seek place) {
    long last = view.record().last();
    long first = firstHeld(view);
    long offset = place.offset();
    return switch (place.from()) {
      case BEGINNING -> offset > last - first ? last : behind(view, first, offset);
      case END -> offset > last - first ? first - 1 : beforeLast(view, first, offset);
      case POSITION -> offset;
      case TIME -> firstSince(view, first, offset) - 1;
    };
  }

  private long behind(View view, long first, long count) {
    return count > 0 && view.record().isCompacted()
        ? new RetainedMessageCounter(engine, view).position(first, count)
        : first - 1 + count;
  }

  private long beforeLast(View view, long first, long count) {
    return count > 0 && view.record().isCompacted()
        ? new RetainedMessageCounter(engine, view).beforeLast(first, count)
        : view.record().last() - count;
  }

  /**
   * Returns how many messages before {@code first} were removed other than by compaction. If some
   * are damaged, counts only those that the topic record already shows as removed.
   */
  long lapsedBefore(View view, long first) {
    TopicRecord topic = view.record();
    if (!topic.isCompacted()) {
      return first - 1;
    }
    long oldest = topic.oldest();
    if (first <= oldest) {
      return topic.lapsed();
    }
    long expired =
        CorruptionErrors.readUnlessCorrupt(
                () -> new RetainedMessageCounter(engine, view).count(oldest, first))
            .orElse(0L);
    if (isErased(view, topic.first())) { // the count may have missed some
      throw new MissingMessages(view.id(), oldest);
    }
    return topic.lapsed() + expired;
  }

  /** Returns the messages after {@code after}, oldest first. */
  TopicPage forward(View view, long after, int limit) {
    Gathered page = new Gathered(limit);
    long last = view.record().last();
    long begin = Math.max(after, firstHeld(view) - 1);
    long lapsed = begin == after ? 0 : Math.min(begin - after, lapsedBefore(view, begin + 1));
    while (true) {
      try {
        boolean ended = begin >= last || gather(view, begin + 1, page);
        long next = ended ? Math.max(begin, last) : page.lastOr(begin);
        return new TopicPage(page.messages, lapsed, Seek.after(next));
      } catch (StoreException e) { // the page is still empty
        begin = Keys.lastOfPack(damaged.setAside(e).orElseThrow(() -> e));
      }
    }
  }

  /**
   * Fills the page. Like a page of a queue it ends before a damaged message, and fails only if it
   * would begin with one. Returns whether no message follows the page.
   */
  private boolean gather(View view, long from, Gathered page) {
    boolean gaps = view.record().isCompacted();
    long begin = Math.max(from, view.record().oldest());
    long last = view.record().last();
    boolean exhausted = begin > last;
    try {
      exhausted =
          exhausted
              || engine.scan(
                  Keys.packs(view.id(), begin, last),
                  (key, value) -> {
                    MessagePack pack = MessagePack.fromBytes(key, value);
                    if (!gaps && pack.first() > page.lastOr(from - 1) + 1) {
                      return false;
                    }
                    pack.read(from, page::add);
                    return page.hasRoom() && pack.last() < last;
                  });
    } catch (StoreException | EngineException e) {
      endBefore(e, page, Keys.pack(view.id(), begin));
    }
    // In a topic without gaps, a missing message was erased after the view was taken, or is lost.
    if (gaps ? !page.beginsAt(begin) && isErased(view, from) : page.messages.isEmpty()) {
      throw new MissingMessages(view.id(), from);
    }
    return exhausted || page.lastOr(0) == last;
  }

  /** Whether messages from a position on may have been erased since the view was taken. */
  private boolean isErased(View view, long from) {
    return topics.find(view.id()).filter(now -> now.record().first() <= from).isEmpty();
  }

  private void endBefore(RuntimeException damage, Gathered page, byte[] from) {
    if (page.messages.isEmpty() || !DamagedMessages.isDamage(damage)) {
      throw errors.ofScan(damage, from);
    }
  }

  /** Signals that expected messages are missing, possibly because the view is outdated. */
  static final class MissingMessages extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final int topicId;
    private final long from;

    MissingMessages(int topicId, long from) {
      super(null, null, false, false);
      this.topicId = topicId;
      this.from = from;
    }

    RuntimeException asDamage() {
      return Seal.corrupt(Keys.pack(topicId, from), "it is missing");
    }
  }

  /** Returns the messages at or before {@code from}, newest first. */
  TopicPage backward(View view, long from, int limit) {
    Gathered page = new Gathered(limit);
    long first = firstHeld(view);
    long position = Math.min(from, view.record().last());
    try {
      while (position >= first && page.hasRoom()) {
        position = takePack(view, first, position, page);
      }
    } catch (StoreException | EngineException e) {
      endBefore(e, page, Keys.pack(view.id(), Math.max(position, 1)));
    }
    return new TopicPage(page.messages, 0, Seek.after(page.lastOr(Math.max(first, 1)) - 1));
  }

  /** Adds the messages of one pack, newest first, and returns the position before the pack. */
  private long takePack(View view, long first, long position, Gathered page) {
    PackSearch search = new PackSearch(engine, view.id());
    Optional<MessagePack> found =
        search.at(position, view.record().last()).filter(pack -> pack.first() <= position);
    if (found.isEmpty() && view.record().isCompacted()) {
      found = search.before(position, Math.max(first, view.record().oldest()));
      if (found.isEmpty()) {
        return first - 1;
      }
    }
    MessagePack pack = found.orElseThrow(() -> new MissingMessages(view.id(), position));
    List<StoredTopicMessage> part = new ArrayList<>();
    pack.read(
        Math.max(first, pack.first()),
        message -> message.position() <= position && part.add(message));
    for (int i = part.size() - 1; i >= 0 && page.hasRoom(); i--) {
      page.add(part.get(i));
    }
    return pack.first() - 1;
  }

  Optional<StoredTopicMessage> find(View view, long position) {
    if (position < firstHeld(view) || position > view.record().last()) {
      return Optional.empty();
    }
    Gathered page = new Gathered(1);
    gather(view, position, page);
    return page.messages.stream().filter(found -> found.position() == position).findFirst();
  }

  Optional<StoredTopicMessage> find(View view, String identity) {
    byte[] key = Keys.topicIdentity(view.id(), identity);
    return engine
        .get(key)
        .flatMap(stored -> find(view, PositionRecord.fromBytes(key, stored).position()));
  }

  /**
   * Returns a message's delivery state in a group, or empty if it was not dispatched or is settled.
   */
  public Optional<InFlightRecord> inFlight(View view, int groupId, long position) {
    byte[] key = Keys.inFlight(view.id(), groupId, position);
    return engine.get(key).map(stored -> InFlightRecord.fromBytes(key, stored));
  }

  /** Returns the delayed message with this identity. */
  Optional<DelayedMessage> findDelayed(View view, String identity) {
    byte[] name = Keys.topicIdentity(view.id(), identity);
    return engine
        .get(name)
        .map(stored -> Keys.delayed(view.id(), DelayedIdentityRecord.fromBytes(name, stored).due()))
        .flatMap(key -> engine.get(key).map(stored -> delayed(view, key, stored)));
  }

  /** Returns the delayed messages after {@code after}, in order of due time. */
  Page<DelayedMessage> delayed(View view, Due after, int limit) {
    int most = PageRequest.first(limit).limit();
    Due from = Collections.max(List.of(after.next(), view.schedule().get().from()));
    List<DelayedMessage> found = new ArrayList<>();
    long[] bytes = {0};
    boolean exhausted =
        engine.scan(
            Keys.delayedFrom(view.id(), from),
            (key, value) -> {
              found.add(delayed(view, key, value));
              bytes[0] += value.length;
              return found.size() < most && bytes[0] < MAX_BYTES;
            });
    return new Page<>(found, !exhausted);
  }

  private static DelayedMessage delayed(View view, byte[] key, byte[] stored) {
    Due due = Keys.dueOf(key);
    return new DelayedMessage(
        new DelayedAppend(view.record().name(), due.atMillis(), due.number()),
        DelayedRecord.fromBytes(key, stored).message());
  }

  /**
   * Returns the sequence of a producer's last message, or empty if the producer is unknown or was
   * forgotten.
   */
  OptionalLong lastProducerSequence(View view, String producer) {
    byte[] key = Keys.topicProducer(view.id(), producer);
    return engine.get(key).stream()
        .mapToLong(stored -> TopicProducerRecord.fromBytes(key, stored).lastSequence())
        .findFirst();
  }

  Optional<StoredTopicMessage> findNewest(View view, Bytes key) {
    return new KeyLookup(engine, view, firstHeld(view), key).find();
  }

  /** Returns the topic's beginning after removing the messages before {@code position}. */
  public Beginning beginningAt(View view, long position) {
    return view.record().isCompacted()
        ? new RetainedMessageCounter(engine, view).beginningAt(position)
        : Beginning.dense(position, bytesBefore(view, position));
  }

  /**
   * Returns the beginning at which the topic fits the limits in {@code options}, or empty if it
   * already fits.
   */
  public Optional<Beginning> beginningWithin(View view, TopicOptions options) {
    return new RetainedMessageCounter(engine, view).beginningWithin(options);
  }

  private long bytesBefore(View view, long position) {
    return position > view.record().last()
        ? view.record().bytesEver()
        : new PackSearch(engine, view.id())
            .at(position, view.record().last())
            .orElseThrow(() -> new MissingMessages(view.id(), position))
            .bytesBefore(position);
  }
}
