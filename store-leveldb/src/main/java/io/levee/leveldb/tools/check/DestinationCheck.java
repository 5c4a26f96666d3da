package io.levee.leveldb.tools.check;

import static io.levee.leveldb.tools.check.findings.CheckFindings.destinationName;
import static io.levee.leveldb.tools.check.findings.CheckFindings.laneName;

import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Compares the destination records with their counters, and provides both to the other checks. */
final class DestinationCheck {

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private final Map<Integer, CountersRecord> counters = new HashMap<>();
  private final Map<Integer, DestinationRecord> destinations = new HashMap<>();

  DestinationCheck(SurvivingRecords records, CheckFindings findings) {
    this.records = records;
    this.findings = findings;
  }

  /** The counters of a destination; empty when it has none. */
  Optional<CountersRecord> counters(int destinationId) {
    return Optional.ofNullable(counters.get(destinationId));
  }

  /** Returns a destination's record, or empty if it has none. */
  Optional<DestinationRecord> destination(int destinationId) {
    return Optional.ofNullable(destinations.get(destinationId));
  }

  void forEachCounters(BiConsumer<Integer, CountersRecord> visitor) {
    counters.forEach(visitor);
  }

  /** Loads the records and counters, and compares them with each other and with {@code head}. */
  void run(HeadRecord head) {
    records.forEach(
        Keys.family(KeyFamily.COUNTERS),
        (key, value) -> counters.put(Keys.idOf(key), CountersRecord.fromBytes(key, value)));
    records.forEach(
        Keys.family(KeyFamily.DESTINATION),
        (key, value) -> checkDestination(key, DestinationRecord.fromBytes(key, value), head));
    counters.forEach(this::checkCounters);
  }

  private void checkDestination(byte[] key, DestinationRecord record, HeadRecord head) {
    destinations.put(record.id(), record);
    if (!counters.containsKey(record.id())) {
      findings.add("%s has no counters", key);
    }
    if (record.id() >= head.nextDestinationId()) {
      findings.add("%s has an ID that has not been allocated", key);
    }
  }

  private void checkCounters(int id, CountersRecord record) {
    if (record.removed() == destinations.containsKey(id)) {
      findings.add(
          "the counters of %s have removed=%s, which contradicts the dictionary",
          destinationName(id), record.removed());
    }
    if (isRetainedOtherwise(id, record)) {
      findings.add(
          "the counters of %s have retained=%s; expected %s",
          destinationName(id), record.retained(), !record.retained());
    }
    for (int lane = 0; lane < record.lanes().size(); lane++) {
      if (records.isMissing(Keys.entryFence(id, lane))) {
        findings.add("the fence of %s is missing", laneName(id, lane));
      }
    }
  }

  private boolean isRetainedOtherwise(int id, CountersRecord record) {
    byte[] key = Keys.retained(id);
    return record.retained() ? records.isMissing(key) : records.find(key).isPresent();
  }
}
