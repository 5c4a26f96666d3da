package io.levee.leveldb.commit;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.ValueStaging;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.plan.Planner;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.leveldb.plan.draft.Limits;
import io.levee.leveldb.plan.draft.PendingView;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans the transactions of a group in order, each on top of those before it. Accepted changes go
 * into the image and the pending view. Called under the writer lock.
 */
final class CommitPlanner {

  private static final String DATA = "the records that the transaction changes";

  private final DamageErrors errors;
  private final Engine engine;
  private final Image image;
  private final PendingView pending;
  private final Limits limits;
  private final DiskReserve reserve;
  private final boolean readOnly;

  CommitPlanner(
      Engine engine, Image image, PendingView pending, CommitSettings settings, boolean readOnly) {
    this.engine = engine;
    this.errors = new DamageErrors(engine);
    this.image = image;
    this.pending = pending;
    this.limits = settings.limits();
    this.reserve = new DiskReserve(settings.diskReserveBytes(), settings.diskFloorBytes());
    this.readOnly = readOnly;
  }

  List<PlannedCommit> plan(List<Commit> group, long now) {
    long usable = engine.usableDiskBytes();
    List<PlannedCommit> planned = new ArrayList<>(group.size());
    for (Commit commit : group) {
      try {
        long left = admit(commit, commit.weightBytes(), usable);
        planned.add(plan(commit, now, usable));
        usable = left;
      } catch (StoreException refusal) {
        planned.add(new PlannedCommit(commit, List.of(), refusal));
      }
    }
    return planned;
  }

  /** A transaction whose planning fails has changed nothing, and only it is refused. */
  private PlannedCommit plan(Commit commit, long now, long usable) {
    Draft draft = new Draft(image, pending, limits, now);
    try {
      commit.intents().forEach(intent -> Planner.plan(intent, draft));
      admit(commit, draft.diskBytes(), usable);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.CORRUPT) {
        throw e;
      }
      return new PlannedCommit(commit, List.of(), errors.of(e, DATA));
    } catch (StoreException e) {
      throw errors.of(e, DATA);
    } catch (RuntimeException e) {
      return new PlannedCommit(commit, List.of(), e);
    }
    if (commit.stageable() && draft.plannedBytes() > StagedCommits.MAX_UNSTAGED_BYTES) {
      List<byte[]> large = draft.valuesOfAtLeast(ValueStaging.MIN_VALUE_BYTES);
      long bytes = large.stream().mapToLong(each -> each.length).sum();
      // With mostly small values the batch would stay large, and take more heap to encode.
      if (bytes > Math.max(StagedCommits.MAX_UNSTAGED_BYTES, draft.plannedBytes() / 2)
          && reserve.isKept(draft.diskBytes() + bytes, usable)) {
        return new PlannedCommit(commit, List.of(), new StagedCommits.StagingNeeded(large));
      }
    }
    draft.accept();
    return new PlannedCommit(commit, draft.outcomes(), null);
  }

  /** Returns the disk space left after the transaction, or throws if it may not be written. */
  private long admit(Commit commit, long bytes, long usable) {
    if (commit.intents().isEmpty()) {
      return usable;
    }
    if (readOnly) {
      throw new StoreException(
          Code.READ_ONLY, "The store is open read-only. Reopen it for writing to change it.");
    }
    return reserve.require(commit, bytes, usable);
  }
}
