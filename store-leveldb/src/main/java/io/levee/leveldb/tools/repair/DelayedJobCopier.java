package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.tools.repair.context.LossLedger;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.Position;
import java.util.Optional;

/**
 * Copies the delayed jobs of one queue, and reserves their identities. The queue's messages must
 * have been copied, because one of them may be a job that was due.
 */
final class DelayedJobCopier {

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final TargetWriter target;
  private final DestinationState queue;
  private final MessageCopier messages;
  private final ProducerRebuilder producers;
  private final DelayedJobClassifier survey;
  private final BodyCopier bodies;
  private final DeliveryStateWriter states;
  private long droppedIdentities;

  DelayedJobCopier(
      Rebuild rebuild,
      DestinationState queue,
      MessageCopier messages,
      ProducerRebuilder producers) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.target = rebuild.target();
    this.queue = queue;
    this.messages = messages;
    this.producers = producers;
    this.survey = new DelayedJobClassifier(source, queue);
    this.bodies = new BodyCopier(rebuild);
    this.states = new DeliveryStateWriter(rebuild);
  }

  /** Everything so far must have been flushed to the new store. */
  void run() {
    source.scan(
        queue.delayedKeys(),
        DelayedEntryRecord::jobOf,
        (key, job, stored) ->
            job.ifPresentOrElse(
                each -> copy(key, each),
                () -> states.restoreWait(queue, key, Seal.isIntact(key, stored))),
        key -> {
          if (DelayedEntryKeys.retryOf(key).isPresent()) {
            states.restoreWait(queue, key, false);
          } else {
            // Its generation may be the damage, and its reservation must still find it.
            lose(
                key(Keys.dueOf(key)),
                !source.isUncertain(key),
                LossLedger.DAMAGED,
                Optional.empty());
          }
        });
    if (droppedIdentities > 0) {
      queue.jobs.note(
          "%d jobs or messages lost their identity to a newer one. They may have been cancelled or consumed.",
          droppedIdentities);
    }
  }

  private void lose(byte[] key, boolean certain, String reason, Optional<String> id) {
    if (certain) {
      queue.jobs.addUnreadable();
    }
    rebuild.ledger().add(key, certain, reason, id);
  }

  private void copy(byte[] key, DelayedEntryRecord job) {
    Due due = Keys.dueOf(key);
    rebuild.head().sawContent(due.number());
    rebuild.progress().progress("Copying delayed jobs", queue.jobs.saved(), 0);
    Liveness liveness = survey.liveness(key, job.entry());
    if (liveness == Liveness.REMOVED) {
      return;
    }
    Optional<EntryRecord> copy = bodies.copy(job.entry());
    if (copy.isEmpty()) {
      lose(key, liveness == Liveness.LIVE, LossLedger.BODY_DAMAGED, rebuild.ids().of(job.entry()));
      return;
    }
    target.put(key, new DelayedEntryRecord(job.lane(), copy.get())::toBytes);
    queue.schedule = queue.schedule.withJob(due, job.entry().countedBytes());
    queue.jobs.add(1, liveness == Liveness.DOUBTFUL);
    queue.hasExpiringMessages |= job.entry().expiresAtMillis() != 0;
    job.entry().identity().ifPresent(identity -> reserve(Keys.identity(identity, queue.id), due));
  }

  private void reserve(byte[] index, Due due) {
    producers.advance(index);
    IdentityRecord here = IdentityRecord.ofDelayed(queue.schedule.generation(), due);
    if (target.putIfAbsent(index, here::toBytes)) {
      return;
    }
    target.flush();
    IdentityRecord other = target.find(index, IdentityRecord::fromBytes).orElseThrow();
    boolean wins =
        other
            .dueIn(queue.schedule.generation())
            .map(rival -> winsOverJob(due, rival))
            .orElseGet(
                () -> winsOverMessage(due, new Position(queue.id, other.lane(), other.sequence())));
    if (wins) {
      target.put(index, here::toBytes);
    }
    target.flush();
  }

  /** The store accepted the later job only because the earlier one was gone. */
  private boolean winsOverJob(Due due, Due rival) {
    boolean later = due.number() > rival.number();
    remove(later ? rival : due);
    return later;
  }

  /** Removes the one that is proven to be gone. Without a proof, the older loses its identity. */
  private boolean winsOverMessage(Due due, Position position) {
    DelayedEntryRecord job = copied(due);
    EntryRecord message = target.find(Keys.entry(position), EntryRecord::fromBytes).orElseThrow();
    boolean current = queue.currentCounters().isPresent(); // or else either may have been purged
    boolean jobLive = current && liveness(due) == Liveness.LIVE;
    boolean messageLive = current && messages.liveness(queue, position, message) == Liveness.LIVE;
    if (jobLive && !messageLive) {
      messages.remove(queue, position);
      return true;
    }
    if (!jobLive && (messageLive || message.storedAtMillis() >= due.atMillis())) {
      remove(due);
      return false;
    }
    droppedIdentities++;
    boolean later = job.entry().storedAtMillis() >= message.storedAtMillis();
    if (later) {
      target.put(Keys.entry(position), withoutIdentity(message)::toBytes);
    } else {
      target.put(
          key(due), new DelayedEntryRecord(job.lane(), withoutIdentity(job.entry()))::toBytes);
    }
    return later;
  }

  private static EntryRecord withoutIdentity(EntryRecord entry) {
    return entry.placed(
        Optional.empty(), entry.expiresAtMillis(), entry.originId(), entry.previousSequence());
  }

  private void remove(Due due) {
    EntryRecord entry = copied(due).entry();
    target.delete(key(due));
    bodies.delete(entry.contentId(), entry.chunkCount());
    queue.schedule = queue.schedule.withoutJob(entry.countedBytes());
    queue.jobs.add(-1, liveness(due) == Liveness.DOUBTFUL);
  }

  /** Reads the source, because the copy has another content id. */
  private Liveness liveness(Due due) {
    byte[] key = key(due);
    return survey.liveness(
        key, source.find(key, DelayedEntryRecord::fromBytes).orElseThrow().entry());
  }

  private DelayedEntryRecord copied(Due due) {
    return target.find(key(due), DelayedEntryRecord::fromBytes).orElseThrow();
  }

  private byte[] key(Due due) {
    return DelayedEntryKeys.key(queue.id, queue.schedule.generation(), due);
  }
}
