package io.levee.leveldb.tools.check.topic;

import static io.levee.leveldb.tools.check.findings.CheckFindings.topicName;

import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.leveldb.tools.check.findings.Fingerprints;
import io.levee.store.Bytes;
import io.levee.store.topic.StoredTopicMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks compacted topics: the counters match the messages, each keyed message is in the key index,
 * and the compacted range has at most one message per key.
 */
final class CompactedTopicCheck {

  /** The totals of one topic's messages. */
  private static final class Counted {
    private long messages;
    private long bytes;
    private long known;
  }

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private final Map<Integer, TopicRecord> topics;
  private final Map<Integer, Counted> counted = new HashMap<>();
  private final Fingerprints indexed = new Fingerprints();
  private Bytes passedKey = Bytes.EMPTY;

  CompactedTopicCheck(
      SurvivingRecords records, CheckFindings findings, Map<Integer, TopicRecord> topics) {
    this.records = records;
    this.findings = findings;
    this.topics = topics;
  }

  /** Counts a message, and notes the key index entry that it should have. */
  void count(int id, TopicRecord topic, StoredTopicMessage stored) {
    if (!topic.isCompacted()) {
      return;
    }
    Counted of = counted.computeIfAbsent(id, none -> new Counted());
    long position = stored.position();
    if (position >= topic.first()) {
      of.messages++;
      of.bytes += stored.message().size();
    }
    stored.message().key().ifPresent(key -> noteKey(id, topic, position, key, of));
  }

  private void noteKey(int id, TopicRecord topic, long position, Bytes key, Counted of) {
    byte[] indexKey = Keys.topicKey(id, key, position);
    if (mustBeIndexed(topic, position)) {
      indexed.add(Fingerprints.hash(id, position), Fingerprints.hash(0, indexKey));
      of.known++;
    } else if (!records.isMissing(indexKey)) {
      of.known++;
    }
  }

  private static boolean mustBeIndexed(TopicRecord topic, long position) {
    return position <= topic.compacted().through() || position >= topic.indexedFrom();
  }

  private void lookUpIfSuspect(int id, StoredTopicMessage stored) {
    TopicRecord topic = topics.get(id);
    long position = stored.position();
    Optional<Bytes> key = stored.message().key();
    if (topic.isCompacted()
        && key.isPresent()
        && mustBeIndexed(topic, position)
        && indexed.differ(Fingerprints.hash(id, position))
        && records.isMissing(Keys.topicKey(id, key.get(), position))) {
      counted.get(id).known--;
      findings.add("position %d of %s is missing from the key index", position, topicName(id));
    }
  }

  /** Compares the totals and the key index, once all messages were counted. */
  void run(TopicCheck.Messages messages) {
    topics.forEach(this::checkCounts);
    records.scan(Keys.family(KeyFamily.TOPIC_KEY), this::checkKey);
    if (indexed.differ() && !findings.isFull()) {
      messages.forEach(this::lookUpIfSuspect);
    }
    counted.forEach((id, of) -> {
      if (of.known != 0) {
        findings.add("%s has key index entries that point to no message", topicName(id));
      }
    });
    records.scan(Keys.family(KeyFamily.REMOVAL), this::checkRemoval);
  }

  private void checkCounts(int id, TopicRecord topic) {
    Counted of = counted.getOrDefault(id, new Counted());
    boolean exact = of.messages == topic.count() && of.bytes == topic.bytes();
    if (topic.isCompacted() && !exact) {
      findings.add(
          "%s records %d messages (%d bytes) but contains %d (%d bytes)",
          topicName(id), topic.count(), topic.bytes(), of.messages, of.bytes);
    }
  }

  private boolean checkKey(byte[] key, byte[] value) {
    int id = Keys.idOf(key);
    Counted of = counted.get(id);
    if (of == null) {
      findings.add("%s points to no message", key);
    } else {
      of.known--;
      long position = Keys.positionOfTopicKey(key);
      if (mustBeIndexed(topics.get(id), position)) {
        indexed.subtract(Fingerprints.hash(id, position), Fingerprints.hash(0, key));
      }
      checkNewest(topics.get(id), key);
    }
    return !findings.isFull();
  }

  /** Finds a key that occurs twice in the compacted range. Its index entries are adjacent. */
  private void checkNewest(TopicRecord topic, byte[] key) {
    long position = Keys.positionOfTopicKey(key);
    if (position >= topic.first() && position <= topic.compacted().through()) {
      Bytes messageKey = Bytes.copyOf(key, 0, key.length - Long.BYTES);
      if (messageKey.equals(passedKey)) {
        findings.add("%s duplicates a key in the compacted range", key);
      }
      passedKey = messageKey;
    }
  }

  private boolean checkRemoval(byte[] key, byte[] value) {
    if (!topics.containsKey(Keys.idOf(key))) {
      findings.add("%s belongs to no topic", key);
    }
    return !findings.isFull();
  }
}
