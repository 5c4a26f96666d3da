package io.levee.leveldb.tools.repair.topic;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.tools.repair.context.LossCount;
import io.levee.leveldb.tools.repair.context.LossLedger;
import io.levee.leveldb.tools.repair.context.LossListing;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.store.RepairReport;
import io.levee.store.RepairReport.Kind;
import io.levee.store.topic.TopicMessage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Copies the delayed messages of one log topic, and derives its schedule record. */
final class DelayedCopier {

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final int id;
  private final LossCount losses = new LossCount();

  /** The stored schedule, if it is certainly the last one. */
  private final Optional<ScheduleRecord> current;

  private ScheduleRecord schedule = ScheduleRecord.NONE;
  private long droppedIdentities;

  DelayedCopier(Rebuild rebuild, int id) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.id = id;
    byte[] key = Keys.schedule(id);
    if (source.isUncertain(key)) {
      current = Optional.empty();
    } else if (source.contains(key)) {
      current = source.find(key, ScheduleRecord::fromBytes);
    } else {
      current = Optional.of(ScheduleRecord.NONE);
    }
  }

  /**
   * Copies and reports them. The topic's other messages must be copied first, for their identities.
   */
  void copy(String topicName) {
    KeyRange keys = KeyShapes.ownedBy(KeyFamily.DELAYED, id);
    rebuild.target().flush();
    source.scan(
        keys,
        DelayedRecord::fromBytes,
        this::copy,
        key -> {
          if (!source.isUncertain(key)) {
            losses.addUnreadable();
          }
          rebuild.ledger().add(key, !source.isUncertain(key), LossLedger.DAMAGED, Optional.empty());
        });
    if (schedule.count() > 0) {
      rebuild.target().put(Keys.schedule(id), schedule::toBytes);
    }
    if (droppedIdentities > 0) {
      losses.note("%d messages lost their identity to another one.", droppedIdentities);
    }
    RepairReport.Entry entry =
        current
            .map(was -> losses.against(was.count(), Kind.DELAYED, topicName))
            .orElseGet(
                () -> losses.withoutCount(!source.isUncertain(keys), Kind.DELAYED, topicName));
    if (entry.saved() > 0 || entry.affected()) {
      rebuild.report().add(entry);
    }
    if (LossListing.isNeeded(entry)) {
      rebuild.target().flush();
      source.scan(
          KeyShapes.ownedBy(KeyFamily.TOPIC_IDENTITY, id),
          DelayedIdentityRecord::fromBytes,
          this::identify);
      new LossListing(rebuild, entry, OptionalInt.empty())
          .withDueTimesInPositions()
          .listSparse(keys, current.map(was -> losses.countAgainst(was.count())));
    }
  }

  private void identify(byte[] identityKey, DelayedIdentityRecord record, byte[] stored) {
    if (!record.due().equals(Due.NEVER)) {
      rebuild
          .ledger()
          .identify(Keys.delayed(id, record.due()), Keys.nameOf(identityKey), identityKey);
    }
  }

  private void copy(byte[] key, DelayedRecord record, byte[] stored) {
    Due due = Keys.dueOf(key);
    boolean doubtful = source.isUncertain(key);
    if (doubtful && current.filter(was -> due.compareTo(was.from()) < 0).isPresent()) {
      return; // below the watermark: it had been appended or cancelled
    }
    TopicMessage message = record.message();
    boolean keepsIdentity =
        message.identity().isEmpty()
            || rebuild
                .target()
                .putIfAbsent(
                    Keys.topicIdentity(id, message.identity().get()),
                    new DelayedIdentityRecord(due)::toBytes);
    if (keepsIdentity) {
      rebuild.target().put(key, stored);
    } else {
      PackedMessages anonymous =
          PackedMessages.of(List.of(PackCopier.withoutIdentity(message))).get(0);
      rebuild.target().put(key, DelayedRecord.toBytes(key, anonymous));
      droppedIdentities++;
    }
    schedule = schedule.with(due, message.size());
    losses.add(1, doubtful);
    rebuild.head().sawContent(due.number());
    rebuild.progress().progress("Copying delayed messages", schedule.count(), 0);
  }
}
