package io.levee.leveldb.topic.plan;

import io.levee.leveldb.change.AppendListener;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.LogTopicChange.MessageRepeated;
import io.levee.leveldb.change.LogTopicChange.MessagesAppended;
import io.levee.leveldb.change.LogTopicChange.PackErased;
import io.levee.leveldb.change.LogTopicChange.TopicChanged;
import io.levee.leveldb.change.LogTopicChange.TopicCreated;
import io.levee.leveldb.change.LogTopicChange.TopicForgotten;
import io.levee.leveldb.change.TopicConsumerChange.ReaderMoved;
import io.levee.leveldb.change.TopicDelayChange.ScheduleChanged;
import io.levee.leveldb.change.TopicTable;
import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.PackedMessages.Identified;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.RepetitionRecord;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.leveldb.plan.draft.Limits;
import io.levee.store.Bytes;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.TopicOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Plans log topics and appends to them. */
public final class TopicPlanner {

  /** The bytes written with a dead letter: keys, the topic record and the in-flight deletion. */
  private static final long LETTER_MARGIN_BYTES = 4 << 10;

  private TopicPlanner() {}

  public static void create(Intent.CreateTopic intent, Draft draft) {
    TopicTable topics = draft.image().topics();
    boolean exists = topics.find(intent.name()).isPresent();
    if (exists && intent.absent()) {
      throw new StoreException(
          Code.TOPIC_EXISTS,
          "Topic " + intent.name() + " already exists. Use it, drop it, or choose another name.");
    }
    if (!exists) {
      checkName("topic name", intent.name(), draft);
      TopicRecord record = TopicRecord.empty(intent.name(), intent.options(), draft.nowMillis());
      draft.add(new TopicCreated(topics.nextId(), record));
    }
    draft.outcome(exists ? Status.ABSENT : Status.APPLIED, null);
  }

  private static void checkName(String what, String name, Draft draft) {
    draft.limits().checkLength(what, Bytes.utf8(name));
  }

  public static void alter(Intent.AlterTopic intent, Draft draft) {
    int id = draft.topics().require(intent.name());
    replace(id, draft.topics().require(id).with(intent.options()), draft);
    draft.outcome(Status.APPLIED, null);
  }

  private static void replace(int id, TopicRecord record, Draft draft) {
    draft.topics().change(id, record);
    draft.add(new TopicChanged(id, record));
  }

  public static void drop(Intent.DropTopic intent, Draft draft) {
    Optional<Integer> found = draft.image().topics().find(intent.name());
    found.ifPresent(id -> {
      draft.requireUnneeded(false, id, "topic " + intent.name());
      draft.keepPromise(); // no size limit, however many readers there are
      for (String reader : List.copyOf(draft.image().topics().readersOf(id).keySet())) {
        draft.add(new ReaderMoved(id, reader, OptionalLong.empty()));
      }
      Map.copyOf(draft.image().topics().groupsOf(id))
          .forEach((name, group) -> GroupPlanner.drop(id, name, group, draft));
      draft.add(new ScheduleChanged(id, ScheduleRecord.NONE));
      replace(id, draft.topics().require(id).asRemoved(), draft);
    });
    draft.outcome(found.isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  public static void append(Intent.Append intent, Draft draft) {
    int id = draft.topics().require(intent.topic());
    intent.packs().forEach(messages -> append(id, messages, intent.appended(), draft));
    draft.outcome(Status.APPLIED, null);
  }

  static void append(int id, PackedMessages messages, AppendListener appended, Draft draft) {
    SequencePlanner.leaveOutRepeated(id, messages, appended, draft)
        .filter(left -> !isRepeated(id, left, appended, draft))
        .ifPresent(left -> {
          check(id, left, draft);
          place(id, left, appended, draft);
        });
  }

  /** Whether the messages are dropped as duplicates. If so, notifies {@code appended}. */
  static boolean isRepeated(int id, PackedMessages messages, AppendListener appended, Draft draft) {
    OptionalLong standing = repeated(id, draft.topics().require(id), messages, draft);
    standing.ifPresent(position -> draft.add(new MessageRepeated(position, appended)));
    return standing.isPresent();
  }

  /** Throws if the topic rejects a message regardless of what is appended with it. */
  static void checkAlone(int id, PackedMessages message, Draft draft) {
    TopicRecord topic = draft.topics().require(id);
    checkSize(topic, message.largest(), draft.limits());
    checkIdentities(id, topic, message.identities(), draft);
  }

  /** Throws if the topic does not accept the messages. */
  static void check(int id, PackedMessages messages, Draft draft) {
    TopicRecord topic = draft.topics().require(id);
    checkSize(topic, messages.largest(), draft.limits());
    checkOwn(draft.topics().before(id), appended(topic, messages, draft));
    checkIdentities(id, topic, messages.identities(), draft);
  }

  private static TopicRecord appended(TopicRecord topic, PackedMessages messages, Draft draft) {
    return topic.appended(messages.count(), messages.bytes(), draft.nowMillis());
  }

  /** Counts the messages that a branch will append, so that limits apply to the ones after them. */
  public static void promise(int id, PackedMessages messages, Draft draft) {
    check(id, messages, draft);
    TopicRecord before = draft.topics().require(id);
    draft.topics().change(id, appended(before, messages, draft));
    SequencePlanner.advance(id, messages, before.last() + 1, draft);
  }

  public static void place(int id, PackedMessages messages, AppendListener appended, Draft draft) {
    TopicRecord before = draft.topics().require(id);
    TopicRecord after = appended(before, messages, draft);
    draft.topics().change(id, after);
    draft.add(new MessagesAppended(id, before, after, messages, draft.nowMillis(), appended));
    SequencePlanner.advance(id, messages, before.last() + 1, draft).ifPresent(draft::add);
  }

  /**
   * Appends a dead letter. No caller can shrink it or commit it in parts, so limits treat it as a
   * separate commit of the original message's size. A rejection leaves the draft unchanged.
   */
  static void appendLetter(int id, PackedMessages letter, int size, Draft draft) {
    TopicRecord topic = draft.topics().require(id);
    checkSize(topic, size, draft.limits());
    checkOwn(topic, appended(topic, letter, draft));
    draft.requireWithinLimit(draft.plannedBytes() + letter.bytes() + LETTER_MARGIN_BYTES);
    place(id, letter, NoOpAppendListener.INSTANCE, draft);
  }

  /**
   * Returns the position of the original that makes this message a duplicate. The deduplication
   * window starts when the original was appended.
   */
  public static OptionalLong repeated(
      int id, TopicRecord topic, PackedMessages messages, Draft draft) {
    if (topic.options().deduplicateMillis() == 0 || messages.deduplicationKey().isEmpty()) {
      return OptionalLong.empty();
    }
    Bytes repeats = messages.deduplicationKey().get();
    draft.limits().checkLength("deduplication key", repeats);
    draft.requireFree(Keys.repetition(id, repeats), "the deduplication key " + repeats);
    Optional<RepetitionRecord> standing =
        standing(id, repeats, draft)
            .filter(
                first -> first.isWithin(topic.options().deduplicateMillis(), draft.nowMillis()));
    return standing.isPresent() ? OptionalLong.of(standing.get().position()) : OptionalLong.empty();
  }

  /**
   * Whether a message that can no longer be rejected duplicates one within the deduplication
   * window.
   */
  static boolean repeatsYoungOne(int id, PackedMessages messages, Draft draft) {
    long window = draft.topics().require(id).options().deduplicateMillis();
    return repeatsOneSince(id, messages, draft.nowMillis() - window + 1, draft);
  }

  /** Whether such a message duplicates one that was appended at or after the given time. */
  public static boolean repeatsOneSince(int id, PackedMessages messages, long millis, Draft draft) {
    long window = draft.topics().require(id).options().deduplicateMillis();
    return window > 0
        && messages
            .deduplicationKey()
            .flatMap(repeats -> standing(id, repeats, draft))
            .map(RepetitionRecord::appendedAtMillis)
            .filter(first -> first >= millis && first - draft.nowMillis() < window)
            .isPresent();
  }

  public static Optional<RepetitionRecord> standing(int id, Bytes repeats, Draft draft) {
    byte[] key = Keys.repetition(id, repeats);
    return draft.get(key).map(stored -> RepetitionRecord.fromBytes(key, stored));
  }

  /** Compares with the state before this transaction. A read has no outcome of its own. */
  public static void expectLast(Intent.ExpectLast intent, Draft draft) {
    TopicRecord topic = draft.topics().require(draft.topics().require(intent.topic()));
    if (topic.last() != intent.position()) {
      throw new StoreException(
          Code.CONFLICT,
          ("The last position of topic %s is %d, not the expected %d. Read the new"
                  + " messages and retry the transaction.")
              .formatted(topic.name(), topic.last(), intent.position()));
    }
  }

  private static void checkSize(TopicRecord topic, int size, Limits limits) {
    TopicOptions options = topic.options();
    long max = limits.maxValueBytes();
    max = options.maxMessageBytes() > 0 ? Math.min(max, options.maxMessageBytes()) : max;
    max = options.retainBytes() > 0 ? Math.min(max, options.retainBytes()) : max;
    if (size > max) {
      throw new StoreException(
          Code.TOPIC_MESSAGE_TOO_LARGE,
          ("Cannot append a message of %d bytes to topic %s: its maximum message size is"
                  + " %d bytes.")
              .formatted(size, topic.name(), max));
    }
  }

  /**
   * Rejects a commit whose own messages retention would remove at once, which would be a silent
   * loss.
   */
  private static void checkOwn(TopicRecord before, TopicRecord after) {
    TopicOptions options = after.options();
    long bytes = after.bytesEver() - before.bytesEver();
    long messages = after.last() - before.last();
    checkRetention(after, bytes, options.retainBytes(), "byte");
    checkRetention(after, messages, options.retainMessages(), "message");
  }

  private static void checkRetention(TopicRecord topic, long appended, long limit, String unit) {
    if (limit > 0 && appended > limit) {
      throw new StoreException(
          Code.TOPIC_RETAIN_EXCEEDED,
          ("Cannot append %d %ss to topic %s: its retention limit is %d %s."
                  + " Append less in one transaction, or raise the limit.")
              .formatted(appended, unit, topic.name(), limit, limit == 1 ? unit : unit + "s"));
    }
  }

  private static void checkIdentities(
      int id, TopicRecord topic, List<Identified> identities, Draft draft) {
    Set<String> own = new HashSet<>();
    for (Identified identified : identities) {
      checkName("message identity", identified.name(), draft);
      draft.requireFree(
          Keys.topicIdentity(id, identified.name()), "the message identity " + identified.name());
      OptionalLong stored = identity(id, identified.name(), draft);
      boolean held = stored.isPresent() && stored.getAsLong() >= topic.first();
      if (held || !own.add(identified.name())) {
        long position = held ? stored.getAsLong() : topic.last() + 1;
        throw new StoreException(
            Code.IDENTITY_EXISTS,
            position == DelayedIdentityRecord.POSITION
                ? "Topic %s already has a delayed message with identity %s. Use another identity."
                    .formatted(topic.name(), identified.name())
                : ("Topic %s already has a message with identity %s, at position %d. Use another"
                        + " identity.")
                    .formatted(topic.name(), identified.name(), position));
      }
    }
  }

  private static OptionalLong identity(int id, String name, Draft draft) {
    byte[] key = Keys.topicIdentity(id, name);
    Optional<byte[]> stored = draft.get(key);
    return stored.isPresent()
        ? OptionalLong.of(PositionRecord.fromBytes(key, stored.get()).position())
        : OptionalLong.empty();
  }

  public static void trim(Intent.Trim intent, Draft draft) {
    TopicRecord topic = draft.topics().require(intent.topicId());
    boolean forward = intent.beginning().first() > topic.first();
    TopicRecord after = forward ? topic.from(intent.beginning()) : topic;
    intent.counted().accept(topic.count() - after.count());
    if (forward) {
      replace(intent.topicId(), after, draft);
    }
    draft.outcome(forward ? Status.APPLIED : Status.ABSENT, null);
  }

  public static void erase(Intent.ErasePacks intent, Draft draft) {
    int id = intent.topicId();
    Optional<TopicRecord> found = draft.image().topics().find(id);
    found.ifPresent(topic -> {
      intent.packs().forEach(pack -> erase(id, pack, draft));
      // A topic dropped since the scan still has delayed messages and compaction records.
      boolean last = intent.dropped() && intent.from() > topic.last();
      draft.add(
          last ? new TopicForgotten(id) : new TopicChanged(id, topic.erasedBelow(intent.from())));
    });
    draft.outcome(found.isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  /**
   * The identity of a removed message may have been reused since. So may one whose record is
   * unreadable.
   */
  static void erase(int id, Intent.ErasedPack pack, Draft draft) {
    List<String> free =
        pack.identities().entrySet().stream()
            .filter(each ->
                CorruptionErrors.readUnlessCorrupt(() -> identity(id, each.getKey(), draft))
                    .filter(position(each)::equals)
                    .isPresent())
            .map(Map.Entry::getKey)
            .toList();
    List<Bytes> over =
        pack.repetitions().entrySet().stream()
            .filter(each ->
                CorruptionErrors.readUnlessCorrupt(
                        () -> isStanding(id, each.getKey(), each.getValue(), draft))
                    .orElse(false))
            .map(Map.Entry::getKey)
            .toList();
    draft.add(new PackErased(id, pack.last(), free, over, pack.keys()));
  }

  /** Whether no later message has that deduplication key. */
  static boolean isStanding(int id, Bytes repeats, long position, Draft draft) {
    return standing(id, repeats, draft).filter(first -> first.position() == position).isPresent();
  }

  private static OptionalLong position(Map.Entry<String, Long> identity) {
    return OptionalLong.of(identity.getValue());
  }
}
