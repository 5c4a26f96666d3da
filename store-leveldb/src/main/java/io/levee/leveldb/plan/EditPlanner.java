package io.levee.leveldb.plan;

import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Bytes;
import io.levee.store.Position;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;

/** Plans an operator's edit, and adds an {@link EditMark} for the removals that take effect. */
final class EditPlanner {

  private final long label;
  private final Draft draft;

  // Consecutive messages share a mark.
  private Position first;
  private Position last;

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
    marks.endRun();
  }

  private void applied(Intent intent, Outcome outcome) {
    if (intent instanceof Intent.Acknowledge
        || intent instanceof Intent.Settle
        || intent instanceof Intent.CancelRetry) {
      extendRun(outcome.position().orElseThrow());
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
      if (all.schedule().jobs() > 0) { // otherwise later jobs can have the same generation
        mark(true, jobKey(all, Due.FIRST), jobKey(all, Due.NEVER));
      }
    }
  }

  private static byte[] jobKey(DestinationImage queue, Due due) {
    return DelayedEntryKeys.key(queue.id(), queue.schedule().generation(), due);
  }

  private void extendRun(Position next) {
    if (last == null
        || !next.equals(new Position(last.destinationId(), last.lane(), last.sequence() + 1))) {
      endRun();
      first = next;
    }
    last = next;
  }

  private void endRun() {
    if (last != null) {
      mark(false, Keys.entry(first), Keys.entry(last));
    }
  }

  private void mark(byte[] key) {
    mark(false, key, key);
  }

  private void mark(boolean purge, byte[] from, byte[] through) {
    draft.delete(new EditMark(label, purge, Bytes.wrap(from), Bytes.wrap(through)).toKey());
  }
}
