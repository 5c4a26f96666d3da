package io.levee.leveldb.tools.check;

import io.levee.engine.KeyRange;
import io.levee.leveldb.damage.RecordNames;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.leveldb.tools.check.topic.TopicCheck;
import io.levee.store.ProgressListener;
import java.util.List;
import java.util.Optional;

/**
 * Runs all checks. One scan verifies every seal and feeds the comparisons of messages, bodies and
 * indexes, so an undamaged queue is read once and without lookups.
 */
public final class StoreScan {

  /** The keys of all families. */
  public static final KeyRange EVERYTHING = SealCheck.EVERYTHING;

  private static final int RECORDS_PER_REPORT = 256;

  private final SurvivingRecords records;
  private final ProgressListener progress;
  private final long totalBytes;
  private final CheckFindings damage = new CheckFindings();
  private long scannedRecords;
  private long scannedBytes;

  /** {@code totalBytes} estimates the size of all records, or is 0. */
  public StoreScan(SurvivingRecords records, ProgressListener progress, long totalBytes) {
    this.records = records;
    this.progress = progress;
    this.totalBytes = totalBytes;
  }

  /** The faults: damaged records first, then inconsistencies. */
  public List<String> run() {
    byte[] headKey = Keys.store(HeadRecord.NAME);
    Optional<Comparison> comparison =
        records.find(headKey).map(head -> new Comparison(HeadRecord.fromBytes(headKey, head)));
    new SealCheck(records, damage)
        .run((family, key, value) -> {
          report(key, value);
          comparison.ifPresent(each -> each.note(family, key, value));
        });
    if (comparison.isPresent() && damage.canCompare() && !damage.isFull()) {
      damage.addAll(comparison.get().finish());
    }
    return damage.describe(RecordNames.offline(records));
  }

  private void report(byte[] key, byte[] value) {
    scannedBytes += key.length + value.length;
    if (scannedRecords++ % RECORDS_PER_REPORT == 0) {
      progress.progress("Verifying records", scannedBytes, totalBytes);
    }
  }

  /**
   * The comparisons. Their findings are reported only if the records that they rely on are intact.
   */
  private final class Comparison {
    private final CheckFindings findings = damage.withSameDamage();
    private final DestinationCheck destinations = new DestinationCheck(records, findings);
    private final SubscriptionCheck subscriptions = new SubscriptionCheck(records, findings);
    private final EntryCheck entries = new EntryCheck(records, findings, destinations);
    private final IndexCheck indexes = new IndexCheck(records, findings, destinations);
    private final QueueScheduleCheck schedules;
    private final BodyCheck bodies;

    Comparison(HeadRecord head) {
      schedules = new QueueScheduleCheck(records, findings, destinations, entries, head);
      bodies = new BodyCheck(records, findings, head);
      destinations.run(head);
      subscriptions.load();
    }

    void note(KeyFamily family, byte[] key, byte[] value) {
      switch (family) {
        case ENTRY ->
            entries.check(
                key,
                value,
                (position, entry) -> {
                  bodies.noteOwner(entry);
                  indexes.noteMessage(position, entry);
                },
                subscriptions::count);
        case CHUNK -> bodies.noteChunk(key, value);
        case DELAYED_ENTRY -> schedules.check(key, value, bodies::noteOwner);
        default -> {
          indexes.noteRecord(family, key, value);
          schedules.noteRecord(family, key, value);
        }
      }
    }

    CheckFindings finish() {
      progress.progress("Comparing indexes", 0, 0);
      entries.checkTotals();
      subscriptions.checkTotals(destinations);
      indexes.run(entries);
      schedules.run();
      new BranchCheck(records, findings, bodies).run();
      bodies.run(entries);
      new CollectionCheck(records, findings).run();
      progress.progress("Checking log topics", 0, 0);
      new TopicCheck(records, findings).run();
      return findings;
    }
  }
}
