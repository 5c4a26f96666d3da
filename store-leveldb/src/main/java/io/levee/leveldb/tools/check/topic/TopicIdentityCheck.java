package io.levee.leveldb.tools.check.topic;

import static io.levee.leveldb.tools.check.findings.CheckFindings.topicName;

import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.leveldb.tools.check.findings.Fingerprints;
import io.levee.store.topic.StoredTopicMessage;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/** Compares the identity index of log topics with the messages that have an identity. */
final class TopicIdentityCheck {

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
