package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.FirstFailure;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.Keys;
import io.levee.store.CommitDurability;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Erases streamed bodies that belonged to no message when the store last closed or crashed. */
public final class LeftOverContentChore implements Housekeeper.Chore {

  private final StoreGateway gateway;
  private final Engine engine;
  private final Set<Long> contents;

  public LeftOverContentChore(StoreGateway gateway, Engine engine, Collection<Long> contents) {
    this.gateway = gateway;
    this.engine = engine;
    this.contents = new LinkedHashSet<>(contents);
  }

  @Override
  public void run(Stop stopping) {
    FirstFailure failure = new FirstFailure();
    for (long contentId : List.copyOf(contents)) {
      if (!stopping.isRequested()) {
        failure.keep(() -> erase(contentId));
      }
    }
    failure.rethrow();
  }

  /** After a failure the body stays in {@link #contents}, and the next run retries it. */
  private void erase(long contentId) {
    // No sync: a killed transaction may leave many bodies, and the next open repeats a lost erase.
    gateway.execute(
        List.of(new Intent.AbandonContent(contentId, chunkCount(contentId))),
        CommitDurability.BUFFERED);
    contents.remove(contentId);
  }

  /**
   * Chunks are numbered without gaps, so an exponential search finds their count without reading
   * the whole body.
   */
  private int chunkCount(long contentId) {
    int present = 0; // at least this many chunks exist
    int missing = 1; // after the first loop, fewer than this many exist
    while (isStored(contentId, missing - 1)) {
      present = missing;
      missing *= 2;
    }
    while (missing - present > 1) {
      int middle = (present + missing) >>> 1;
      if (isStored(contentId, middle - 1)) {
        present = middle;
      } else {
        missing = middle;
      }
    }
    return present;
  }

  private boolean isStored(long contentId, int ordinal) {
    return engine.get(Keys.chunk(contentId, ordinal)).isPresent();
  }
}
