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
    switch (intent) {
      case Intent.Enqueue enqueue -> QueuePlanner.enqueue(enqueue, draft);
      case Intent.Remember remember -> IdentityPlanner.remember(remember, draft);
      case Intent.Acknowledge acknowledge -> QueuePlanner.acknowledge(acknowledge, draft);
      case Intent.Move move -> QueuePlanner.move(move, draft);
      case Intent.RecordRedelivery redelivery -> QueuePlanner.recordRedelivery(redelivery, draft);
      case Intent.UpdateHeader update -> QueuePlanner.updateHeader(update, draft);
      case Intent.DeadLetter deadLetter -> DeadLetterPlanner.deadLetter(deadLetter, draft);
      case Intent.Restore restore -> DeadLetterPlanner.restore(restore, draft);
      case Intent.Settle settle -> SubscriptionPlanner.settle(settle, draft);
      case Intent.Put put -> CollectionPlanner.put(put, draft);
      case Intent.Delete delete -> CollectionPlanner.delete(delete, draft);
      case Intent.Append append -> TopicPlanner.append(append, draft);
      case Intent.Delay delay -> DelayPlanner.delay(delay, draft);
      case Intent.CancelDelayed cancel -> DelayPlanner.cancel(cancel, draft);
      case Intent.AppendDue due -> DelayPlanner.appendDue(due, draft);
      case Intent.AdvanceReader advance -> ReaderPlanner.advance(advance, draft);
      case Intent.Poll poll -> PollPlanner.poll(poll, draft);
      case Intent.AmendDelivery amend -> GroupPlanner.amend(amend, draft);
      case Intent.SettleDeliveries settle -> GroupPlanner.settle(settle, draft);
      case Intent.AcknowledgeLease leased -> QueuePlanner.acknowledge(leased, draft);
      case Intent.EnqueueDelayed delayed -> QueueDelayPlanner.enqueue(delayed, draft);
      case Intent.AdmitDue due -> QueueDelayPlanner.admitDue(due, draft);
      case Intent.SetDeliveryState state -> QueueDelayPlanner.setDeliveryState(state, draft);
      case Intent.Declare declare -> DestinationPlanner.declare(declare, draft);
      case Intent.AddPriorityLanes add -> DestinationPlanner.addPriorityLanes(add, draft);
      case Intent.Remove remove -> DestinationPlanner.remove(remove, draft);
      case Intent.Purge purge -> DestinationPlanner.purge(purge, draft);
      case Intent.Labelled edit -> EditPlanner.plan(edit, draft);
      case Intent.Erase erase -> ErasePlanner.erase(erase, draft);
      case Intent.EnqueueFailed failed -> QueuePlanner.enqueue(failed, draft);
      case Intent.EnqueueDeadLetter letter -> DeadLetterPlanner.enqueue(letter, draft);
      case Intent.CancelDelayedEntry cancel -> QueueDelayPlanner.cancel(cancel, draft);
      case Intent.RemoveIdentified remove -> QueuePlanner.remove(remove, draft);
      case Intent.RemoveDelayedEntry remove -> QueueDelayPlanner.remove(remove, draft);
      case Intent.RunDelayedEntry run -> QueueDelayPlanner.runNow(run, draft);
      case Intent.MoveDelayedEntry move -> QueueDelayPlanner.move(move, draft);
      case Intent.CancelRetry cancel -> QueueDelayPlanner.cancelRetry(cancel, draft);
      case Intent.RetryNow retry -> QueueDelayPlanner.retryNow(retry, draft);
      case Intent.AppendNow append -> DelayPlanner.appendNow(append, draft);
      case Intent.EraseDelayedEntries erase -> QueueDelayPlanner.erase(erase, draft);
      case Intent.RaiseLow raise -> ErasePlanner.raiseLow(raise, draft);
      case Intent.Forget forget -> ErasePlanner.forget(forget, draft);
      case Intent.Subscribe subscribe -> SubscriptionPlanner.subscribe(subscribe, draft);
      case Intent.Unsubscribe unsubscribe -> SubscriptionPlanner.unsubscribe(unsubscribe, draft);
      case Intent.Sweep sweep -> SubscriptionPlanner.sweep(sweep, draft);
      case Intent.Prepare prepare -> BranchPlanner.prepare(prepare, draft);
      case Intent.CommitBranch commit -> BranchCommitPlanner.commit(commit, draft);
      case Intent.RollbackBranch rollback -> BranchCommitPlanner.rollback(rollback, draft);
      case Intent.ForgetBranch forget -> BranchCommitPlanner.forget(forget, draft);
      case Intent.Retain retain -> RetainedPlanner.retain(retain, draft);
      case Intent.ClearRetained clear -> RetainedPlanner.clear(clear, draft);
      case Intent.DeclareCollection declare -> CollectionPlanner.declare(declare, draft);
      case Intent.RemoveCollection remove -> CollectionPlanner.remove(remove, draft);
      case Intent.EraseItems erase -> CollectionPlanner.erase(erase, draft);
      case Intent.Expect expect -> CollectionPlanner.expect(expect, draft);
      case Intent.ExpectLast expect -> TopicPlanner.expectLast(expect, draft);
      case Intent.PlaceReader place -> ReaderPlanner.place(place, draft);
      case Intent.CreateTopic create -> TopicPlanner.create(create, draft);
      case Intent.AlterTopic alter -> TopicPlanner.alter(alter, draft);
      case Intent.SkipPositions skip -> SkipPlanner.skip(skip, draft);
      case Intent.DropTopic drop -> TopicPlanner.drop(drop, draft);
      case Intent.CreateGroup create -> GroupPlanner.create(create, draft);
      case Intent.AlterGroup alter -> GroupPlanner.alter(alter, draft);
      case Intent.PlaceGroup place -> GroupPlanner.place(place, draft);
      case Intent.DropGroup drop -> GroupPlanner.drop(drop, draft);
      case Intent.Trim trim -> TopicPlanner.trim(trim, draft);
      case Intent.ErasePacks erase -> TopicPlanner.erase(erase, draft);
      case Intent.EraseDelayed erase -> DelayPlanner.erase(erase, draft);
      case Intent.IndexKeys index -> CompactionPlanner.index(index, draft);
      case Intent.CompactTopic compact -> CompactionPlanner.compact(compact, draft);
      case Intent.EndRemovals end -> CompactionPlanner.end(end, draft);
      case Intent.OpenContent open -> ContentPlanner.open(open, draft);
      case Intent.WriteContent whole -> ContentPlanner.writeWhole(whole, draft);
      case Intent.WriteChunk chunk -> ContentPlanner.write(chunk, draft);
      case Intent.DiscardContent discard -> ContentPlanner.discard(discard, draft);
      case Intent.AbandonContent abandon -> ContentPlanner.abandon(abandon, draft);
    }
  }
}
