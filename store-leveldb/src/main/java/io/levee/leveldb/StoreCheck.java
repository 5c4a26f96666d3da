package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.leveldb.check.BodyCheck;
import io.levee.leveldb.check.BranchCheck;
import io.levee.leveldb.check.CheckFindings;
import io.levee.leveldb.check.CollectionCheck;
import io.levee.leveldb.check.DestinationCheck;
import io.levee.leveldb.check.EntryCheck;
import io.levee.leveldb.check.IndexCheck;
import io.levee.leveldb.check.SealCheck;
import io.levee.leveldb.check.SubscriptionCheck;
import io.levee.leveldb.check.TopicCheck;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.recovery.Recovery;
import io.levee.store.StoreException;
import java.util.List;
import java.util.Optional;

/**
 * Every invariant of a store over all of its keys: seals, counters against messages, each index
 * against what it points at and back, chunks, watermarks, fences, leftovers. Reads everything;
 * changes nothing. The store must not be open meanwhile.
 *
 * <p>What cannot be read is a fault itself, and the check goes on behind it. Where the records are
 * damaged that everything else is judged by, only damage is listed.
 */
public final class StoreCheck {

  private StoreCheck() {}

  /**
   * The faults of the store in {@code engine}, at most 100, as sentences; none when it is whole.
   *
   * @throws StoreException {@code NEWER_FORMAT}: what is whole there cannot be judged
   */
  public static List<String> faults(Engine engine) {
    SurvivingRecords records = new SurvivingRecords(engine);
    byte[] formatKey = Keys.store(FormatRecord.NAME);
    records
        .find(formatKey)
        .ifPresent(stored -> Recovery.requireKnown(FormatRecord.fromBytes(formatKey, stored)));
    CheckFindings findings = new CheckFindings();
    new SealCheck(records, findings).run();
    byte[] headKey = Keys.store(HeadRecord.NAME);
    Optional<byte[]> head = records.find(headKey);
    if (head.isPresent() && findings.canCompare()) {
      compare(records, findings, HeadRecord.fromBytes(headKey, head.get()));
    }
    return findings.faults();
  }

  private static void compare(SurvivingRecords records, CheckFindings findings, HeadRecord head) {
    DestinationCheck destinations = new DestinationCheck(records, findings);
    destinations.run(head);
    SubscriptionCheck subscriptions = new SubscriptionCheck(records, findings);
    subscriptions.load();
    BodyCheck bodies = new BodyCheck(records, findings);
    bodies.load();
    IndexCheck indexes = new IndexCheck(records, findings, destinations);
    EntryCheck entries = new EntryCheck(records, findings, destinations);
    entries.run(
        (position, entry) -> bodies.check(position, entry),
        (position, entry) -> {
          indexes.checkFrom(position, entry);
          subscriptions.count(position, entry);
        });
    subscriptions.checkTotals(destinations);
    indexes.run();
    new BranchCheck(records, findings, bodies).run();
    bodies.checkOwners(head);
    new CollectionCheck(records, findings).run();
    new TopicCheck(records, findings).run();
  }
}
