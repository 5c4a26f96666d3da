package io.levee.leveldb.plan;

import io.levee.leveldb.change.DelayedEntryChange.IdentityReleased;
import io.levee.leveldb.change.DelayedEntryChange.JobAdded;
import io.levee.leveldb.change.DelayedEntryChange.JobDropped;
import io.levee.leveldb.change.DelayedEntryChange.KeyRemoved;
import io.levee.leveldb.change.DelayedEntryChange.RetryAdded;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.EntryChange.EntryAdded;
import io.levee.leveldb.change.EntryChange.RedeliveryCounted;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.DelayedEntry;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.util.Optional;

/**
 * Delayed jobs and waiting retries. A delayed job is outside its queue until it is due. A message
 * that waits for a retry stays in place, marked in its {@link RedeliveryRecord}. Each has one key
 * in the queue's schedule.
 */
final class QueueDelayPlanner {

  private QueueDelayPlanner() {}

  /** Makes every check now, because a job that is due cannot be refused. */
  static void enqueue(Intent.EnqueueDelayed intent, Draft draft) {
    long dueAtMillis = dueAtMillis(intent, draft);
    Message message = intent.message();
    if (dueAtMillis <= draft.nowMillis()) {
      QueuePlanner.enqueue(new Intent.Enqueue(intent.queue(), message, OnDuplicate.REFUSE), draft);
      return;
    }
    DestinationImage queue = draft.require(intent.queue());
    QueuePlanner.check(queue, message, draft);
    IdentityPlanner.stored(message.identity(), queue, draft)
        .ifPresent(original -> {
          throw new StoreException(
              Code.DUPLICATE_ID,
              ("Cannot delay a job for %s: the identity %s is already used by %s. Use another"
                      + " identity, or remove the original first.")
                  .formatted(intent.queue(), message.identity().orElseThrow(), original));
        });
    ContentPlanner.Placed body = ContentPlanner.place(message.body(), draft);
    EntryRecord entry = QueuePlanner.entry(message, body, EntryRecord.DENSE, draft);
    delay(queue.id(), new DelayedEntryRecord(message.lane(), entry), dueAtMillis, draft);
  }

  /** Returns the due time, and refuses a destination that cannot have delayed jobs. */
  static long dueAtMillis(Intent.EnqueueDelayed intent, Draft draft) {
    if (intent.queue().kind() != Destination.Kind.QUEUE) {
      throw new StoreException(
          Code.WRONG_KIND,
          "Cannot delay a message for %s: it is not a queue. Use a queue, or appendAt() on a log topic."
              .formatted(intent.queue()));
    }
    return Math.max(intent.atMillis(), draft.inMillis(intent.afterMillis()));
  }

  static void delay(int queueId, DelayedEntryRecord job, long dueAtMillis, Draft draft) {
    QueueSchedule schedule = draft.schedule(queueId);
    Due due = new Due(dueAtMillis, draft.nextContentId());
    draft.add(new JobAdded(queueId, schedule.generation(), due, job));
    draft.setSchedule(queueId, schedule.withJob(due, job.entry().countedBytes()));
    IdentityPlanner.advance(job.entry().identity(), draft);
    draft.outcome(Status.APPLIED, null);
  }

  static void cancel(Intent.CancelDelayedEntry intent, Draft draft) {
    int id = draft.require(intent.queue()).id();
    QueueSchedule schedule = draft.schedule(id);
    Optional<Due> due = reserved(intent.identity(), id, schedule.generation(), draft);
    if (due.isPresent()) {
      byte[] key = DelayedEntryKeys.key(id, schedule.generation(), due.get());
      byte[] stored = draft.get(key).orElseThrow(() -> Seal.corrupt(key, "it is missing"));
      drop(id, due.get(), DelayedEntryRecord.fromBytes(key, stored).entry(), draft);
    }
    draft.outcome(due.isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  static void remove(Intent.RemoveDelayedEntry intent, Draft draft) {
    int id = draft.require(intent.queue()).id();
    Optional<DelayedEntryRecord> job = find(id, intent.due(), draft);
    if (job.isEmpty() && intent.required()) {
      throw new StoreException(
          Code.MESSAGE_GONE,
          ("Cannot consume a delayed job of %s: it has joined the queue or was removed. The"
                  + " transaction was not applied.")
              .formatted(intent.queue()));
    }
    job.ifPresent(found -> drop(id, intent.due(), found.entry(), draft));
    draft.outcome(job.isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  static void runNow(Intent.RunDelayedEntry intent, Draft draft) {
    DestinationImage queue = draft.require(intent.queue());
    Optional<DelayedEntryRecord> job = find(queue.id(), intent.due(), draft);
    if (job.isEmpty()) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    unschedule(queue.id(), intent.due(), job.get().entry(), draft);
    draft.outcome(Status.APPLIED, admit(queue, job.get(), draft));
  }

  static void move(Intent.MoveDelayedEntry intent, Draft draft) {
    int id = draft.require(intent.queue()).id();
    if (intent.target().kind() != Destination.Kind.QUEUE) {
      throw new StoreException(
          Code.WRONG_KIND,
          "Cannot move a delayed job to %s: it is not a queue. Use runJobNow(), then move the message."
              .formatted(intent.target()));
    }
    DestinationImage target = draft.require(intent.target());
    Optional<DelayedEntryRecord> job = find(id, intent.due(), draft);
    if (job.isEmpty()) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    EntryRecord entry = job.get().entry();
    unschedule(id, intent.due(), entry, draft);
    entry.identity().ifPresent(identity -> draft.add(new IdentityReleased(id, identity)));
    EntryRecord placed =
        entry.placed(
            IdentityPlanner.freeIn(entry.identity(), target, draft),
            entry.expiresAtMillis(),
            0,
            EntryRecord.DENSE);
    int lane = job.get().lane() < target.laneCount() ? job.get().lane() : 0;
    delay(target.id(), new DelayedEntryRecord(lane, placed), intent.due().atMillis(), draft);
  }

  /** The place comes from the caller, and may be that of a retry. */
  private static Optional<DelayedEntryRecord> find(int queueId, Due due, Draft draft) {
    byte[] key = DelayedEntryKeys.key(queueId, draft.schedule(queueId).generation(), due);
    return DelayedEntryKeys.isJob(due)
        ? draft.get(key).map(stored -> DelayedEntryRecord.fromBytes(key, stored))
        : Optional.empty();
  }

  private static void drop(int queueId, Due due, EntryRecord job, Draft draft) {
    unschedule(queueId, due, job, draft);
    draft.add(new JobDropped(queueId, job, true));
  }

  private static void unschedule(int queueId, Due due, EntryRecord job, Draft draft) {
    QueueSchedule schedule = draft.schedule(queueId);
    draft.add(new KeyRemoved(queueId, schedule.generation(), due));
    draft.setSchedule(queueId, schedule.withoutJob(job.countedBytes()));
  }

  static void cancelRetry(Intent.CancelRetry intent, Draft draft) {
    Position position = intent.position();
    if (isWaitingAndFree(position, draft)) {
      QueuePlanner.acknowledge(new Intent.Acknowledge(position), draft);
    } else {
      draft.outcome(Status.ABSENT, position);
    }
  }

  static void retryNow(Intent.RetryNow intent, Draft draft) {
    Position position = intent.position();
    if (isWaitingAndFree(position, draft)) {
      int unfinished = draft.deliveryState(position).unfinished();
      setDeliveryState(new Intent.SetDeliveryState(position, unfinished, 0), draft);
    } else {
      draft.outcome(Status.ABSENT, position);
    }
  }

  /** A lease is revoked before a wait is stored, so no worker has a waiting message. */
  private static boolean isWaitingAndFree(Position position, Draft draft) {
    return draft.outline(position).isPresent()
        && draft.image().branches().holderOf(position).isEmpty()
        && draft.deliveryState(position).isWaiting();
  }

  private static Optional<Due> reserved(
      MessageIdentity identity, int queueId, int generation, Draft draft) {
    byte[] key = Keys.identity(identity, queueId);
    return draft.get(key).flatMap(value -> IdentityRecord.fromBytes(key, value).dueIn(generation));
  }

  static void setDeliveryState(Intent.SetDeliveryState intent, Draft draft) {
    Position position = intent.position();
    if (draft.outline(position).isEmpty()) {
      draft.outcome(Status.ABSENT, position);
      return;
    }
    draft.requireFree(position);
    RedeliveryRecord before = draft.deliveryState(position);
    long dueAtMillis =
        intent.delayMillis() == 0
            ? 0
            : Math.max(draft.inMillis(intent.delayMillis()), intent.notBeforeMillis());
    setState(position, before, dueAtMillis, intent.unfinished(), draft);
    draft.outcome(Status.APPLIED, position);
  }

  /** Makes a message wait until {@code dueAtMillis}, or not at all for 0. */
  static void setState(
      Position position, RedeliveryRecord before, long dueAtMillis, int unfinished, Draft draft) {
    endWait(position, before, draft);
    if (dueAtMillis != 0) {
      int id = position.destinationId();
      QueueSchedule schedule = draft.schedule(id);
      Due due = DelayedEntryKeys.retryDue(position, dueAtMillis);
      draft.add(new RetryAdded(id, schedule.generation(), due));
      draft.setSchedule(id, schedule.withRetry(due));
    }
    RedeliveryRecord after = new RedeliveryRecord(before.count(), dueAtMillis, unfinished);
    if (!after.equals(before)) {
      draft.add(new RedeliveryCounted(position, after, before.equals(RedeliveryRecord.NONE)));
    }
  }

  /** Takes a message out of the schedule if it is waiting. The caller updates its state. */
  static void endWait(Position position, RedeliveryRecord state, Draft draft) {
    if (state.isWaiting()) {
      int id = position.destinationId();
      QueueSchedule schedule = draft.schedule(id);
      Due due = DelayedEntryKeys.retryDue(position, state.dueAtMillis());
      draft.add(new KeyRemoved(id, schedule.generation(), due));
      draft.setSchedule(id, schedule.withoutRetry());
    }
  }

  /** This comes first in its batch, so nothing can have removed the keys since they were read. */
  static void admitDue(Intent.AdmitDue intent, Draft draft) {
    DestinationImage queue = draft.image().destination(intent.queueId()).orElseThrow();
    QueueSchedule schedule = draft.schedule(queue.id());
    draft.keepPromise();
    for (DelayedEntry due : intent.entries()) {
      draft.add(new KeyRemoved(queue.id(), schedule.generation(), Keys.dueOf(due.key().toArray())));
      if (due.job().isPresent()) {
        admit(queue, due.job().get(), draft);
        schedule = schedule.withoutJob(due.job().get().entry().countedBytes());
      } else {
        wake(DelayedEntryKeys.retryOf(due.key().toArray()).orElseThrow(), draft);
        schedule = schedule.withoutRetry();
      }
    }
    draft.setSchedule(queue.id(), schedule.from(intent.next()));
    draft.outcome(Status.APPLIED, null);
  }

  private static Position admit(DestinationImage queue, DelayedEntryRecord job, Draft draft) {
    Position position = draft.nextPosition(queue, job.lane());
    long link = draft.linkToPrevious(queue, position);
    EntryRecord entry = job.entry().stored(draft.nowMillis(), link);
    draft.add(new EntryAdded(position, entry, queue.expiryIndexed()));
    return position;
  }

  /** A damaged state must not hold up the other keys. The next read of the message reports it. */
  private static void wake(Position position, Draft draft) {
    CorruptionErrors.readUnlessCorrupt(() -> draft.deliveryState(position))
        .filter(RedeliveryRecord::isWaiting)
        .map(state -> new RedeliveryRecord(state.count(), 0, state.unfinished()))
        .ifPresent(state -> draft.add(new RedeliveryCounted(position, state, false)));
  }

  static void erase(Intent.EraseDelayedEntries intent, Draft draft) {
    int id = intent.queueId();
    if (draft.image().destination(id).isEmpty()) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    for (DelayedEntry purged : intent.entries()) {
      byte[] key = purged.key().toArray();
      int generation = DelayedEntryKeys.generationOf(key);
      draft.add(new KeyRemoved(id, generation, Keys.dueOf(key)));
      purged
          .job()
          .map(DelayedEntryRecord::entry)
          .ifPresent(job -> draft.add(new JobDropped(id, job, owns(job, id, generation, draft))));
    }
    QueueSchedule schedule = draft.schedule(id);
    if (intent.done() && schedule.generation() == intent.generation()) {
      draft.setSchedule(id, schedule.erased());
    }
    draft.outcome(Status.APPLIED, null);
  }

  /** An identity is unique within a generation. */
  private static boolean owns(EntryRecord job, int queueId, int generation, Draft draft) {
    return job.identity()
        .flatMap(name ->
            CorruptionErrors.readUnlessCorrupt(() -> reserved(name, queueId, generation, draft)))
        .filter(Optional::isPresent)
        .isPresent();
  }
}
