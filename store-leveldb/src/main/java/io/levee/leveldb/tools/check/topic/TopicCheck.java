package io.levee.leveldb.tools.check.topic;

import static io.levee.leveldb.tools.check.findings.CheckFindings.topicName;

import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.RepetitionRecord;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.TopicProducerRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.leveldb.tools.check.findings.Fingerprints;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicMessage;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;

/**
 * Checks log topics: the retained positions have no gaps, the byte counts are exact, each identity
 * points to its message, and each reader and fence belongs to a topic.
 */
public final class TopicCheck {

  /** Reads the messages of all topics again, with the ids of their topics. */
  interface Messages {
    void forEach(BiConsumer<Integer, StoredTopicMessage> visitor);
  }

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private final Map<Integer, TopicRecord> topics = new TreeMap<>();
  private final Map<Integer, MessagePack> lastPacks = new HashMap<>();
  private final Map<List<Integer>, GroupRecord> groups = new HashMap<>();
  private final TopicIdentityCheck identities;
  private final CompactedTopicCheck compacted;

  public TopicCheck(SurvivingRecords records, CheckFindings findings) {
    this.records = records;
    this.findings = findings;
    this.compacted = new CompactedTopicCheck(records, findings, topics);
    this.identities = new TopicIdentityCheck(records, findings, topics);
  }

  public void run() {
    if (findings.isDamaged(KeyFamily.TOPIC)) {
      return; // otherwise intact messages would be reported as orphans
    }
    records.forEach(
        Keys.family(KeyFamily.TOPIC),
        (key, value) -> topics.put(Keys.idOf(key), TopicRecord.fromBytes(key, value)));
    if (!findings.isDamaged(KeyFamily.MESSAGE_PACK)) {
      records.scan(Keys.family(KeyFamily.MESSAGE_PACK), this::checkPack);
      topics.forEach(this::checkEnd);
      compacted.run(this::forEachMessage);
      identities.run(this::forEachMessage);
      records.scan(Keys.family(KeyFamily.REPETITION), this::checkRepetition);
    }
    new DelayCheck(records, findings, topics).run();
    records.scan(Keys.family(KeyFamily.READER), this::checkReader);
    records.scan(Keys.family(KeyFamily.TOPIC_PRODUCER), this::checkProducer);
    if (!findings.isDamaged(KeyFamily.GROUP)) {
      records.scan(Keys.family(KeyFamily.GROUP), this::checkGroup);
      records.scan(Keys.family(KeyFamily.IN_FLIGHT), this::checkFlight);
    }
  }

  private boolean checkPack(byte[] key, byte[] value) {
    int id = Keys.idOf(key);
    if (Keys.lastOfPack(key) == Keys.FENCE) {
      if (id != 0 && !topics.containsKey(id)) {
        findings.add("%s belongs to no topic", key);
      }
      return !findings.isFull();
    }
    TopicRecord topic = topics.get(id);
    MessagePack pack = MessagePack.fromBytes(key, value);
    if (topic == null) {
      findings.add("%s belongs to no topic", key);
    } else {
      checkFollows(id, topic, pack);
      pack.read(
          pack.first(),
          message -> {
            compacted.count(id, topic, message);
            identities.note(id, message);
            return true;
          });
    }
    return !findings.isFull();
  }

  /**
   * Checks that a pack follows the previous one. Gaps are allowed before the first retained
   * message, and in the compacted range.
   */
  private void checkFollows(int id, TopicRecord topic, MessagePack pack) {
    MessagePack before = lastPacks.put(id, pack);
    long expected = before == null ? pack.first() : before.last() + 1;
    boolean first = before == null && pack.first() > topic.first() && topic.count() > 0;
    boolean follows = pack.first() == expected && !first;
    if (!follows
        && (pack.first() < expected || pack.first() > topic.compacted().sparseThrough() + 1)) {
      findings.add("%s has a gap or overlap before position %d", topicName(id), pack.first());
    } else if (follows && before != null && pack.bytesBefore() != before.bytesThrough()) {
      findings.add(
          "%s records %d bytes before position %d but %d were appended",
          topicName(id), pack.bytesBefore(), pack.first(), before.bytesThrough());
    }
    boolean begins = topic.first() >= pack.first() && topic.first() <= pack.last();
    boolean exact = topic.isCompacted() || !begins;
    if (!exact && pack.bytesBefore(topic.first()) != topic.bytesGone()) {
      findings.add("%s has a wrong byte count for its removed messages", topicName(id));
    }
  }

  private void checkEnd(int id, TopicRecord topic) {
    if (records.isMissing(Keys.packFence(id)) || records.isMissing(Keys.packFence(0))) {
      findings.add("%s has no fence", topicName(id));
    }
    MessagePack last = lastPacks.get(id);
    boolean ends =
        last == null
            ? topic.count() == 0
            : last.last() == topic.last() && last.bytesThrough() == topic.bytesEver();
    if (!ends && topic.last() > topic.compacted().sparseThrough()) {
      findings.add(
          "%s records last position %d and %d appended bytes, which its messages do not match",
          topicName(id), topic.last(), topic.bytesEver());
    }
  }

  private boolean checkRepetition(byte[] key, byte[] value) {
    TopicRecord topic = topics.get(Keys.idOf(key));
    long position = RepetitionRecord.fromBytes(key, value).position();
    if (topic == null || position > topic.last()) {
      findings.add("%s points to position %d, which its topic does not have", key, position);
    }
    return !findings.isFull();
  }

  private void forEachMessage(BiConsumer<Integer, StoredTopicMessage> visitor) {
    records.scan(
        Keys.family(KeyFamily.MESSAGE_PACK),
        (key, value) -> {
          if (Keys.lastOfPack(key) != Keys.FENCE && topics.containsKey(Keys.idOf(key))) {
            MessagePack pack = MessagePack.fromBytes(key, value);
            pack.read(
                pack.first(),
                message -> {
                  visitor.accept(Keys.idOf(key), message);
                  return true;
                });
          }
          return !findings.isFull();
        });
  }

  private boolean checkGroup(byte[] key, byte[] value) {
    GroupRecord group = GroupRecord.fromBytes(key, value);
    TopicRecord topic = topics.get(Keys.idOf(key));
    if (topic == null || topic.removed() || group.position() > topic.last()) {
      findings.add("%s is at position %d, which its topic does not have", key, group.position());
    }
    groups.put(List.of(Keys.idOf(key), group.id()), group);
    return !findings.isFull();
  }

  private boolean checkFlight(byte[] key, byte[] value) {
    GroupRecord group = groups.get(List.of(Keys.idOf(key), Keys.groupOf(key)));
    boolean fence = Arrays.equals(key, Keys.inFlightFence());
    if (!fence && (group == null || Keys.positionOfFlight(key) > group.position())) {
      findings.add("%s is in flight but no group delivered it", key);
    }
    return !findings.isFull();
  }

  private boolean checkProducer(byte[] key, byte[] value) {
    TopicProducerRecord producer = TopicProducerRecord.fromBytes(key, value);
    TopicRecord topic = topics.get(Keys.idOf(key));
    long position = producer.position(producer.lastSequence());
    if (topic == null || topic.removed() || position > topic.last()) {
      findings.add("%s has appended position %d, which its topic does not have", key, position);
    }
    return !findings.isFull();
  }

  private boolean checkReader(byte[] key, byte[] value) {
    TopicRecord topic = topics.get(Keys.idOf(key));
    long position = PositionRecord.fromBytes(key, value).position();
    if (topic == null || topic.removed() || position > topic.last()) {
      findings.add("%s is at position %d, which its topic does not have", key, position);
    }
    return !findings.isFull();
  }

  /** Compares the delayed messages of log topics with their counters and their identity records. */
  private static final class DelayCheck {

    private final SurvivingRecords records;
    private final CheckFindings findings;
    private final Map<Integer, TopicRecord> topics;
    private final Map<Integer, ScheduleRecord> found = new HashMap<>();

    DelayCheck(SurvivingRecords records, CheckFindings findings, Map<Integer, TopicRecord> topics) {
      this.records = records;
      this.findings = findings;
      this.topics = topics;
    }

    void run() {
      if (findings.isDamaged(KeyFamily.DELAYED)) {
        return; // the counters include unreadable messages, so they would not match
      }
      records.scan(Keys.family(KeyFamily.DELAYED), this::checkMessage);
      records.scan(Keys.family(KeyFamily.SCHEDULE), this::checkSchedule);
      found.forEach((id, uncounted) ->
          findings.add(
              "%s has delayed messages but no schedule record; found %s",
              topicName(id), uncounted));
    }

    private boolean checkMessage(byte[] key, byte[] value) {
      int id = Keys.idOf(key);
      TopicRecord topic = topics.get(id);
      TopicMessage message = DelayedRecord.fromBytes(key, value).message();
      if (topic == null) {
        findings.add("%s belongs to no topic", key);
      } else if (!topic.removed()) {
        ScheduleRecord before = found.getOrDefault(id, ScheduleRecord.NONE);
        found.put(id, before.with(Keys.dueOf(key), message.size()));
        message.identity().ifPresent(name -> checkIdentity(key, name));
      }
      return !findings.isFull();
    }

    private void checkIdentity(byte[] key, String name) {
      byte[] identity = Keys.topicIdentity(Keys.idOf(key), name);
      boolean known =
          records
              .find(identity)
              .map(stored -> DelayedIdentityRecord.fromBytes(identity, stored).due())
              .filter(Keys.dueOf(key)::equals)
              .isPresent();
      if (!known) {
        findings.add("%s is missing from the identity index (identity %s)", key, name);
      }
    }

    private boolean checkSchedule(byte[] key, byte[] value) {
      ScheduleRecord schedule = ScheduleRecord.fromBytes(key, value);
      ScheduleRecord stored = found.remove(Keys.idOf(key));
      boolean right =
          stored != null
              && stored.count() == schedule.count()
              && stored.bytes() == schedule.bytes()
              && stored.from().compareTo(schedule.from()) >= 0;
      if (!right) {
        findings.add("%s records %s but the delayed messages add up to %s", key, schedule, stored);
      }
      return !findings.isFull();
    }
  }

  /** Compares the identity index of log topics with the messages that have an identity. */
  private static final class TopicIdentityCheck {

    private record Named(int topicId, long position, String name) {}

    private final SurvivingRecords records;
    private final CheckFindings findings;
    private final Map<Integer, TopicRecord> topics;
    private final Fingerprints expected = new Fingerprints();

    TopicIdentityCheck(
        SurvivingRecords records, CheckFindings findings, Map<Integer, TopicRecord> topics) {
      this.records = records;
      this.findings = findings;
      this.topics = topics;
    }

    void note(int topicId, StoredTopicMessage stored) {
      long group = Fingerprints.hash(topicId, stored.position());
      stored
          .message()
          .identity()
          .map(name -> Keys.topicIdentity(topicId, name))
          .ifPresent(key -> expected.add(group, Fingerprints.hash(group, key)));
    }

    /** Compares both sides, once all messages were noted. */
    void run(TopicCheck.Messages messages) {
      records.scan(Keys.family(KeyFamily.TOPIC_IDENTITY), this::noteRecord);
      expected.forEachRound(findings, suspect -> compare(suspect, messages));
    }

    private boolean noteRecord(byte[] key, byte[] value) {
      int id = Keys.idOf(key);
      long position = PositionRecord.fromBytes(key, value).position();
      if (position != DelayedIdentityRecord.POSITION) {
        long group = Fingerprints.hash(id, position);
        expected.subtract(group, Fingerprints.hash(group, key));
      } else if (records.isMissing(
          Keys.delayed(id, DelayedIdentityRecord.fromBytes(key, value).due()))) {
        reportDangling(key, position);
      }
      return !findings.isFull();
    }

    private void compare(LongPredicate suspect, TopicCheck.Messages messages) {
      Set<Named> named = new HashSet<>();
      messages.forEach((id, stored) ->
          stored
              .message()
              .identity()
              .filter(name -> suspect.test(Fingerprints.hash(id, stored.position())))
              .ifPresent(name -> named.add(new Named(id, stored.position(), name))));
      records.scan(
          Keys.family(KeyFamily.TOPIC_IDENTITY),
          (key, value) -> {
            int id = Keys.idOf(key);
            long position = PositionRecord.fromBytes(key, value).position();
            if (position != DelayedIdentityRecord.POSITION
                && suspect.test(Fingerprints.hash(id, position))
                && !named.remove(new Named(id, position, Keys.nameOf(key)))) {
              reportDangling(key, position);
            }
            return !findings.isFull();
          });
      named.forEach(this::checkUnindexed);
    }

    private void reportDangling(byte[] key, long position) {
      findings.add(
          "%s points to position %d, which has no message with that identity", key, position);
    }

    /** A message that retention has removed may have lost its identity to a later one. */
    private void checkUnindexed(Named left) {
      if (left.position() >= topics.get(left.topicId()).first()) {
        findings.add(
            "position %d of %s is missing from the identity index (identity %s)",
            left.position(), topicName(left.topicId()), left.name());
      }
    }
  }
}
