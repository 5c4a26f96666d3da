package io.levee.leveldb.topic.housekeeping;

import io.levee.engine.Engine;
import io.levee.leveldb.change.Intent.Removal;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RemovalRecord;
import java.util.ArrayList;
import java.util.List;

/** Finds the removals that compaction has scheduled. */
final class DueRemovals {

  private static final int MAX_REMOVALS = 1_000;

  private DueRemovals() {}

  /** Returns a batch of the removals that are due at {@code nowMillis}, earliest first. */
  static List<Removal> find(Engine engine, int topicId, long nowMillis) {
    List<Removal> due = new ArrayList<>();
    engine.scan(
        Keys.removals(topicId, nowMillis),
        (key, value) -> {
          due.add(
              new Removal(
                  Keys.dueAtMillisOf(key),
                  Keys.positionOfRemoval(key),
                  RemovalRecord.fromBytes(key, value).deduplicationKey()));
          return due.size() < MAX_REMOVALS;
        });
    return due;
  }
}
