package io.levee.leveldb.topic.plan;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.LogTopicChange.TopicChanged;
import io.levee.leveldb.key.Beginning;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;

/** Advances a log topic past positions without a message, so that an import keeps positions. */
public final class SkipPlanner {

  private SkipPlanner() {}

  public static void skip(Intent.SkipPositions intent, Draft draft) {
    int id = draft.topics().require(intent.topic());
    TopicRecord before = draft.topics().require(id);
    long through = intent.through();
    boolean allowed = intent.compacted() ? before.isCompacted() : before.count() == 0;
    if (through <= before.last() || !allowed) {
      throw new StoreException(
          Code.POSITION_OUT_OF_RANGE,
          "Cannot skip to position %d of topic %s: it has %d messages and ends at position %d."
              .formatted(through, before.name(), before.count(), before.last()));
    }
    TopicRecord extended = endingAt(before, through);
    TopicRecord after =
        intent.compacted()
            ? extended.compacted(
                through, before.count() == 0 ? through + 1 : 0, through - before.last(), 0)
            : extended
                .from(Beginning.dense(through + 1, before.bytesEver()))
                .erasedBelow(through + 1);
    draft.topics().change(id, after);
    draft.add(new TopicChanged(id, after));
    draft.outcome(Status.APPLIED, null);
  }

  private static TopicRecord endingAt(TopicRecord topic, long last) {
    return new TopicRecord(
        topic.removed(),
        topic.name(),
        topic.createdAtMillis(),
        topic.options(),
        topic.first(),
        last,
        topic.bytesGone(),
        topic.bytesEver(),
        topic.eraseFrom(),
        topic.lastAppendedAtMillis(),
        topic.compacted());
  }
}
