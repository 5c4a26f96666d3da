package io.levee.leveldb.plan;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.leveldb.topic.plan.CompactionPlanner;
import io.levee.leveldb.topic.plan.DelayPlanner;
import io.levee.leveldb.topic.plan.GroupPlanner;
import io.levee.leveldb.topic.plan.PollPlanner;
import io.levee.leveldb.topic.plan.ReaderPlanner;
import io.levee.leveldb.topic.plan.SkipPlanner;
import io.levee.leveldb.topic.plan.TopicPlanner;
import io.levee.store.StoreException;

/**
 * Turns an intent into changes, or rejects it with a {@link StoreException}. It reads the draft and
 * adds to it, and writes nothing. Each feature's rules are in its own planner.
 */
public final class Planner {

  private Planner() {}

  /** Plans one intent on top of those that {@code draft} holds. */
  public static void plan(Intent intent, Draft draft) {
    if (intent instanceof Intent.Enqueue enqueue) {
      QueuePlanner.enqueue(enqueue, draft);
    } else if (intent instanceof Intent.Remember remember) {
      IdentityPlanner.remember(remember, draft);
    } else if (intent instanceof Intent.Acknowledge acknowledge) {
      QueuePlanner.acknowledge(acknowledge, draft);
    } else if (intent instanceof Intent.Move move) {
      QueuePlanner.move(move, draft);
    } else if (intent instanceof Intent.RecordRedelivery redelivery) {
      QueuePlanner.recordRedelivery(redelivery, draft);
    } else if (intent instanceof Intent.UpdateHeader update) {
      QueuePlanner.updateHeader(update, draft);
    } else if (intent instanceof Intent.DeadLetter deadLetter) {
      DeadLetterPlanner.deadLetter(deadLetter, draft);
    } else if (intent instanceof Intent.Restore restore) {
      DeadLetterPlanner.restore(restore, draft);
    } else if (intent instanceof Intent.Settle settle) {
      SubscriptionPlanner.settle(settle, draft);
    } else if (intent instanceof Intent.Put put) {
      CollectionPlanner.put(put, draft);
    } else if (intent instanceof Intent.Delete delete) {
      CollectionPlanner.delete(delete, draft);
    } else if (intent instanceof Intent.Append append) {
      TopicPlanner.append(append, draft);
    } else if (intent instanceof Intent.Delay delay) {
      DelayPlanner.delay(delay, draft);
    } else if (intent instanceof Intent.CancelDelayed cancel) {
      DelayPlanner.cancel(cancel, draft);
    } else if (intent instanceof Intent.AppendDue due) {
      DelayPlanner.appendDue(due, draft);
    } else if (intent instanceof Intent.AdvanceReader advance) {
      ReaderPlanner.advance(advance, draft);
    } else if (intent instanceof Intent.Poll poll) {
      PollPlanner.poll(poll, draft);
    } else if (intent instanceof Intent.SettleDeliveries settle) {
      GroupPlanner.settle(settle, draft);
    } else if (intent instanceof Intent.AcknowledgeLease leased) {
      QueuePlanner.acknowledge(leased, draft);
    } else if (intent instanceof Intent.EnqueueDelayed delayed) {
      QueueDelayPlanner.enqueue(delayed, draft);
    } else if (intent instanceof Intent.AdmitDue due) {
      QueueDelayPlanner.admitDue(due, draft);
    } else if (intent instanceof Intent.SetDeliveryState state) {
      QueueDelayPlanner.setDeliveryState(state, draft);
    } else {
      planSeldom(intent, draft);
    }
  }

  private static void planSeldom(Intent intent, Draft draft) {
    if (intent instanceof Intent.Declare declare) {
      DestinationPlanner.declare(declare, draft);
    } else if (intent instanceof Intent.AddPriorityLanes add) {
      DestinationPlanner.addPriorityLanes(add, draft);
    } else if (intent instanceof Intent.Remove remove) {
      DestinationPlanner.remove(remove, draft);
    } else if (intent instanceof Intent.Purge purge) {
      DestinationPlanner.purge(purge, draft);
    } else if (intent instanceof Intent.Labelled edit) {
      EditPlanner.plan(edit, draft);
    } else if (intent instanceof Intent.Erase erase) {
      ErasePlanner.erase(erase, draft);
    } else if (intent instanceof Intent.EnqueueFailed failed) {
      QueuePlanner.enqueue(failed, draft);
    } else if (intent instanceof Intent.EnqueueDeadLetter letter) {
      DeadLetterPlanner.enqueue(letter, draft);
    } else if (intent instanceof Intent.CancelDelayedEntry cancel) {
      QueueDelayPlanner.cancel(cancel, draft);
    } else if (intent instanceof Intent.RemoveIdentified remove) {
      QueuePlanner.remove(remove, draft);
    } else if (intent instanceof Intent.RemoveDelayedEntry remove) {
      QueueDelayPlanner.remove(remove, draft);
    } else if (intent instanceof Intent.RunDelayedEntry run) {
      QueueDelayPlanner.runNow(run, draft);
    } else if (intent instanceof Intent.MoveDelayedEntry move) {
      QueueDelayPlanner.move(move, draft);
    } else if (intent instanceof Intent.CancelRetry cancel) {
      QueueDelayPlanner.cancelRetry(cancel, draft);
    } else if (intent instanceof Intent.RetryNow retry) {
      QueueDelayPlanner.retryNow(retry, draft);
    } else if (intent instanceof Intent.AppendNow append) {
      DelayPlanner.appendNow(append, draft);
    } else if (intent instanceof Intent.EraseDelayedEntries erase) {
      QueueDelayPlanner.erase(erase, draft);
    } else if (intent instanceof Intent.RaiseLow raise) {
      ErasePlanner.raiseLow(raise, draft);
    } else if (intent instanceof Intent.Forget forget) {
      ErasePlanner.forget(forget, draft);
    } else if (intent instanceof Intent.Subscribe subscribe) {
      SubscriptionPlanner.subscribe(subscribe, draft);
    } else if (intent instanceof Intent.Unsubscribe unsubscribe) {
      SubscriptionPlanner.unsubscribe(unsubscribe, draft);
    } else if (intent instanceof Intent.Sweep sweep) {
      SubscriptionPlanner.sweep(sweep, draft);
    } else if (intent instanceof Intent.Prepare prepare) {
      BranchPlanner.prepare(prepare, draft);
    } else if (intent instanceof Intent.CommitBranch commit) {
      BranchCommitPlanner.commit(commit, draft);
    } else if (intent instanceof Intent.RollbackBranch rollback) {
      BranchCommitPlanner.rollback(rollback, draft);
    } else if (intent instanceof Intent.ForgetBranch forget) {
      BranchCommitPlanner.forget(forget, draft);
    } else if (intent instanceof Intent.Retain retain) {
      RetainedPlanner.retain(retain, draft);
    } else if (intent instanceof Intent.ClearRetained clear) {
      RetainedPlanner.clear(clear, draft);
    } else if (intent instanceof Intent.DeclareCollection declare) {
      CollectionPlanner.declare(declare, draft);
    } else if (intent instanceof Intent.RemoveCollection remove) {
      CollectionPlanner.remove(remove, draft);
    } else if (intent instanceof Intent.EraseItems erase) {
      CollectionPlanner.erase(erase, draft);
    } else if (intent instanceof Intent.Expect expect) {
      CollectionPlanner.expect(expect, draft);
    } else if (intent instanceof Intent.ExpectLast expect) {
      TopicPlanner.expectLast(expect, draft);
    } else if (intent instanceof Intent.PlaceReader place) {
      ReaderPlanner.place(place, draft);
    } else if (intent instanceof Intent.CreateTopic create) {
      TopicPlanner.create(create, draft);
    } else if (intent instanceof Intent.AlterTopic alter) {
      TopicPlanner.alter(alter, draft);
    } else if (intent instanceof Intent.SkipPositions skip) {
      SkipPlanner.skip(skip, draft);
    } else if (intent instanceof Intent.DropTopic drop) {
      TopicPlanner.drop(drop, draft);
    } else if (intent instanceof Intent.CreateGroup create) {
      GroupPlanner.create(create, draft);
    } else if (intent instanceof Intent.AlterGroup alter) {
      GroupPlanner.alter(alter, draft);
    } else if (intent instanceof Intent.PlaceGroup place) {
      GroupPlanner.place(place, draft);
    } else if (intent instanceof Intent.DropGroup drop) {
      GroupPlanner.drop(drop, draft);
    } else if (intent instanceof Intent.Trim trim) {
      TopicPlanner.trim(trim, draft);
    } else if (intent instanceof Intent.ErasePacks erase) {
      TopicPlanner.erase(erase, draft);
    } else if (intent instanceof Intent.EraseDelayed erase) {
      DelayPlanner.erase(erase, draft);
    } else if (intent instanceof Intent.IndexKeys index) {
      CompactionPlanner.index(index, draft);
    } else if (intent instanceof Intent.CompactTopic compact) {
      CompactionPlanner.compact(compact, draft);
    } else if (intent instanceof Intent.EndRemovals end) {
      CompactionPlanner.end(end, draft);
    } else if (intent instanceof Intent.OpenContent open) {
      ContentPlanner.open(open, draft);
    } else if (intent instanceof Intent.WriteContent whole) {
      ContentPlanner.writeWhole(whole, draft);
    } else if (intent instanceof Intent.WriteChunk chunk) {
      ContentPlanner.write(chunk, draft);
    } else if (intent instanceof Intent.DiscardContent discard) {
      ContentPlanner.discard(discard, draft);
    } else if (intent instanceof Intent.AbandonContent abandon) {
      ContentPlanner.abandon(abandon, draft);
    } else {
      throw new IllegalStateException("No planner for " + intent);
    }
  }
}
