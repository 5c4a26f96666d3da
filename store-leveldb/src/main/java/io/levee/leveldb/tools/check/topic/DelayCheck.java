package io.levee.leveldb.tools.check.topic;

import static io.levee.leveldb.tools.check.findings.CheckFindings.topicName;

import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.store.topic.TopicMessage;
import java.util.HashMap;
import java.util.Map;

/** Compares the delayed messages of log topics with their counters and their identity records. */
final class DelayCheck {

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
            "%s has delayed messages but no schedule record; found %s", topicName(id), uncounted));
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
