package io.levee.leveldb.topic.plan;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.Removal;
import io.levee.leveldb.change.TopicCompactionChange.KeysIndexed;
import io.levee.leveldb.change.TopicCompactionChange.RemovalsEnded;
import io.levee.leveldb.change.TopicCompactionChange.TopicCompacted;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Bytes;
import io.levee.store.Receipt.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Plans the compaction of log topics by key. The housekeeper finds the messages to remove. */
public final class CompactionPlanner {

  private CompactionPlanner() {}

  /** Returns empty if the topic was dropped meanwhile, or is no longer compacted. */
  private static Optional<TopicRecord> compacting(int id, Draft draft) {
    return draft
        .image()
        .topics()
        .find(id)
        .filter(topic -> !topic.removed() && topic.options().compaction().isPresent());
  }

  public static void index(Intent.IndexKeys intent, Draft draft) {
    Optional<TopicRecord> found =
        compacting(intent.topicId(), draft).filter(topic -> topic.indexedFrom() == intent.until());
    draft.keepPromise(); // no size limit: these messages are already stored
    found.ifPresent(topic ->
        draft.add(
            new KeysIndexed(intent.topicId(), topic.indexedDownTo(intent.from()), intent.keys())));
    draft.outcome(found.isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  public static void compact(Intent.CompactTopic intent, Draft draft) {
    Optional<TopicRecord> found = compacting(intent.topicId(), draft);
    draft.keepPromise();
    found.ifPresent(topic -> {
      intent.packs().forEach(pack -> TopicPlanner.erase(intent.topicId(), pack, draft));
      draft.add(
          new TopicCompacted(
              intent.topicId(), compacted(topic, intent), intent.kept(), intent.later()));
    });
    draft.outcome(found.isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  /** Messages that retention removed meanwhile have already been counted. */
  private static TopicRecord compacted(TopicRecord topic, Intent.CompactTopic intent) {
    long count = 0;
    long bytes = 0;
    for (Map.Entry<Long, Integer> removed : intent.removed().entrySet()) {
      if (removed.getKey() >= topic.first()) {
        count++;
        bytes += removed.getValue();
      }
    }
    return topic.compacted(intent.through(), intent.oldest(), count, bytes);
  }

  public static void end(Intent.EndRemovals intent, Draft draft) {
    int id = intent.topicId();
    List<Bytes> over =
        intent.removals().stream()
            .filter(each -> !each.deduplicationKey().isEmpty())
            .filter(each ->
                TopicPlanner.isStanding(id, each.deduplicationKey(), each.position(), draft))
            .map(Removal::deduplicationKey)
            .toList();
    draft.add(new RemovalsEnded(id, intent.removals(), over));
    draft.outcome(Status.APPLIED, null);
  }
}
