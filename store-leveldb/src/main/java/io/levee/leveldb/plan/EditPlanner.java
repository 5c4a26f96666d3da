package io.levee.leveldb.plan;

import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.SequenceRanges;
import io.levee.leveldb.change.SubscriptionImage;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Bytes;
import io.levee.store.Position;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/** Plans an operator's edit, and adds an {@link EditMark} for the removals that take effect. */
final class EditPlanner {

  /** Marks a subscription that lost nothing, to tell its topic from one without subscriptions. */
  private static final long NO_SEQUENCE = 0;

  private final long label;
  private final Draft draft;

  // Consecutive messages share a mark.
  private final Map<Lane, SequenceRanges> removed = new HashMap<>();
  private final Map<SubscriptionImage, SequenceRanges> settled = new HashMap<>();

  private record Lane(int destinationId, int number) {
    byte[] key(long sequence) {
      return Keys.entry(destinationId, number, sequence);
    }
  }

  private EditPlanner(long label, Draft draft) {
    this.label = label;
    this.draft = draft;
  }

  static void plan(Intent.Labelled edit, Draft draft) {
    EditPlanner marks = new EditPlanner(edit.label(), draft);
    for (Intent intent : edit.work()) {
      int index = draft.outcomes().size();
      Planner.plan(intent, draft);
      if (index < draft.outcomes().size()
          && draft.outcomes().get(index).status() == Status.APPLIED) {
        marks.applied(intent, draft.outcomes().get(index));
      }
    }
    marks.markRanges();
  }

  private void applied(Intent intent, Outcome outcome) {
    if (intent instanceof Intent.Acknowledge || intent instanceof Intent.CancelRetry) {
      Position at = outcome.position().orElseThrow();
      remove(at, draft.image().subscriptions(at.destinationId()));
    } else if (intent instanceof Intent.Settle settle) {
      Position at = outcome.position().orElseThrow();
      if (at.sequence() > draft.require(settle.topic()).lastSequence()) {
        return; // the edit's own copy, which a subscription does not select
      }
      remove(
          at,
          List.of(
              draft.image().subscription(at.destinationId(), settle.subscription()).orElseThrow()));
    } else if (intent instanceof Intent.RemoveDelayedEntry job) {
      mark(jobKey(draft.require(job.queue()), job.due()));
    } else if (intent instanceof Intent.CancelDelayed delayed) {
      mark(Keys.delayed(draft.topics().require(delayed.topic()), delayed.due()));
    } else if (intent instanceof Intent.Delete item) {
      mark(Keys.item(CollectionPlanner.check(item, draft), item.key()));
    } else if (intent instanceof Intent.Trim trim) {
      int id = trim.topicId();
      mark(
          true,
          Keys.pack(id, draft.topics().before(id).first()),
          Keys.pack(id, trim.beginning().first() - 1));
    } else if (intent instanceof Intent.Purge purge) {
      DestinationImage all = draft.require(purge.destination());
      for (int lane = 0; lane < all.laneCount(); lane++) {
        mark(
            true,
            Keys.entry(all.id(), lane, all.low(lane)),
            Keys.entry(all.id(), lane, all.lastSequence()));
      }
      for (SubscriptionImage each : draft.image().subscriptions(all.id())) {
        add(settled, each, NO_SEQUENCE, NO_SEQUENCE);
        each.forEachUnsettled(all.lastSequence(), (first, last) -> add(settled, each, first, last));
      }
      if (all.schedule().jobs() > 0) { // otherwise later jobs can have the same generation
        mark(true, jobKey(all, Due.FIRST), jobKey(all, Due.NEVER));
      }
    }
  }

  private static byte[] jobKey(DestinationImage queue, Due due) {
    return DelayedEntryKeys.key(queue.id(), queue.schedule().generation(), due);
  }

  /** The image still shows the state before this transaction. */
  private void remove(Position at, Collection<SubscriptionImage> subscriptions) {
    add(removed, new Lane(at.destinationId(), at.lane()), at.sequence(), at.sequence());
    for (SubscriptionImage each : subscriptions) {
      long lost = each.isSettled(at.sequence()) ? NO_SEQUENCE : at.sequence();
      add(settled, each, lost, lost);
    }
  }

  private static <K> void add(Map<K, SequenceRanges> ranges, K key, long first, long last) {
    ranges.computeIfAbsent(key, any -> new SequenceRanges()).add(first, last, touched -> {});
  }

  private void markRanges() {
    removed.forEach((lane, ranges) -> mark(ranges, lane::key));
    settled.forEach(
        (each, ranges) -> mark(ranges, at -> Keys.settled(each.topicId(), each.id(), at)));
  }

  private void mark(SequenceRanges ranges, LongFunction<byte[]> key) {
    ranges.forEachRange((first, last) -> mark(false, key.apply(first), key.apply(last)));
  }

  private void mark(byte[] key) {
    mark(false, key, key);
  }

  private void mark(boolean purge, byte[] from, byte[] through) {
    draft.delete(new EditMark(label, purge, Bytes.wrap(from), Bytes.wrap(through)).toKey());
  }
}
