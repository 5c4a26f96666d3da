package io.levee.leveldb.tools.check;

import static io.levee.leveldb.tools.check.findings.CheckFindings.laneName;

import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.store.Position;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compares the messages of each lane with its counters and watermarks. */
final class EntryCheck {

  /** Receives a message for further checks. */
  interface Visitor {
    void visit(Position position, EntryRecord entry);
  }

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private final DestinationCheck destinations;
  private final Map<List<Integer>, Tally> tallies = new HashMap<>();

  /** The totals of one lane's messages. */
  private static final class Tally {
    private long count;
    private long bytes;
  }

  EntryCheck(SurvivingRecords records, CheckFindings findings, DestinationCheck destinations) {
    this.records = records;
    this.findings = findings;
    this.destinations = destinations;
  }

  /** Compares the counters with the messages, once all were checked. */
  void checkTotals() {
    if (records.isMissing(Keys.entriesFence())) {
      findings.add("the fence before all messages is missing");
    }
    destinations.forEachCounters(this::checkCounters);
  }

  /** Reads the messages of all known lanes again, live or to be erased. */
  void forEachStored(Visitor visitor) {
    records.scan(
        Keys.family(KeyFamily.ENTRY),
        (key, value) -> {
          if (Keys.sequenceOf(key) != Keys.FENCE && lane(Keys.positionOf(key)).isPresent()) {
            visitor.visit(Keys.positionOf(key), EntryRecord.fromBytes(key, value));
          }
          return !findings.isFull();
        });
  }

  boolean isLive(Position position) {
    return lane(position).filter(lane -> position.sequence() >= lane.low()).isPresent();
  }

  /**
   * Passes a message of a known lane to {@code stored}, and to {@code live} unless it is purged.
   */
  void check(byte[] key, byte[] value, Visitor stored, Visitor live) {
    if (Keys.sequenceOf(key) == Keys.FENCE) {
      return;
    }
    EntryRecord entry = EntryRecord.fromBytes(key, value);
    Position position = Keys.positionOf(key);
    Optional<CountersRecord.Lane> lane = lane(position);
    if (lane.isEmpty()) {
      findings.add("%s belongs to no known destination or lane", key);
      return;
    }
    stored.visit(position, entry);
    if (position.sequence() < lane.get().low()) {
      requireErasing(position, lane.get());
    } else {
      count(position, entry, lane.get());
      live.visit(position, entry);
    }
  }

  private Optional<CountersRecord.Lane> lane(Position position) {
    return destinations
        .counters(position.destinationId())
        .map(CountersRecord::lanes)
        .filter(lanes -> position.lane() < lanes.size())
        .map(lanes -> lanes.get(position.lane()));
  }

  private void requireErasing(Position position, CountersRecord.Lane lane) {
    if (lane.eraseFrom() == 0 || position.sequence() < lane.eraseFrom()) {
      findings.add(
          "%s is below the low watermark %d but is not marked for erasing", position, lane.low());
    }
  }

  private void count(Position position, EntryRecord entry, CountersRecord.Lane lane) {
    if (position.sequence() > lane.tail()) {
      findings.add("%s is above the tail %d", position, lane.tail());
    }
    Tally tally =
        tallies.computeIfAbsent(
            List.of(position.destinationId(), position.lane()), place -> new Tally());
    tally.count++;
    tally.bytes += entry.countedBytes();
  }

  private void checkCounters(int id, CountersRecord record) {
    for (int number = 0; number < record.lanes().size(); number++) {
      CountersRecord.Lane lane = record.lanes().get(number);
      Tally tally = tallies.getOrDefault(List.of(id, number), new Tally());
      if (tally.count != lane.count() || tally.bytes != lane.bytes()) {
        findings.add(
            "%s records %d messages (%d bytes) but contains %d (%d bytes)",
            laneName(id, number), lane.count(), lane.bytes(), tally.count, tally.bytes);
      }
      if (lane.low() > lane.tail() + 1 || lane.tail() > record.lastSequence()) {
        findings.add("%s has watermarks out of order: %s", laneName(id, number), lane);
      }
    }
  }
}
