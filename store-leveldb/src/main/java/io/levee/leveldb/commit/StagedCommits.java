package io.levee.leveldb.commit;

import io.levee.engine.ValueStaging;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a commit of large values from holding up a cluster while its batch travels. Thread-safe.
 *
 * <ol>
 *   <li>The writer plans the commit, finds the values, and returns them instead of writing them.
 *   <li>The caller commits them in pieces, as unfinished bodies. Other commits go between those.
 *   <li>The writer plans the commit again. Its batch travels with references to the pieces.
 *   <li>The caller deletes the pieces. After a crash, the next leader does.
 * </ol>
 */
final class StagedCommits {

  /** The large values of a commit travel in its batch up to this total. */
  static final long MAX_UNSTAGED_BYTES = 4 << 20;

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  /** The writer's reply to a {@linkplain Commit#stageable stageable} commit. It changed nothing. */
  static final class StagingNeeded extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient List<byte[]> values;

    StagingNeeded(List<byte[]> values) {
      super(null, null, false, false);
      this.values = values;
    }
  }

  private final ValueStaging staging;
  private final LongSupplier contentIds;
  private final int maxPieceBytes;

  /** One commit at a time keeps a second copy of its values on the heap. */
  private final ReentrantLock turn = new ReentrantLock(true);

  StagedCommits(ValueStaging staging, LongSupplier contentIds, long maxBodyBytes) {
    this.staging = staging;
    this.contentIds = contentIds;
    this.maxPieceBytes = Math.clamp(maxBodyBytes, 1, Integer.MAX_VALUE);
  }

  /**
   * Commits through {@code run}, which waits for the result.
   *
   * @param runOwn the same for the pieces; ignores interrupts
   */
  Receipt commit(Commit commit, Function<Commit, Receipt> run, Function<Commit, Receipt> runOwn) {
    try {
      // An interrupted caller's commit goes on, which this attempt could not do by itself.
      return (commit.weightBytes() > MAX_UNSTAGED_BYTES ? runOwn : run).apply(commit.asStageable());
    } catch (StagingNeeded needed) {
      if (turn.tryLock()) {
        List<Intent> discards = new ArrayList<>();
        try {
          stage(needed.values, discards, runOwn);
          return run.apply(commit);
        } finally {
          staging.clear();
          turn.unlock();
          discard(discards, runOwn);
        }
      }
    }
    turn.lock(); // waits without the values
    try {
      return commit(commit, run, runOwn);
    } finally {
      turn.unlock();
    }
  }

  private void stage(List<byte[]> values, List<Intent> discards, Function<Commit, Receipt> run) {
    try {
      staging.stage(values, maxPieceBytes, pieces -> write(pieces, discards, run));
    } catch (StoreException e) {
      if (e.code() != Code.DISK_RESERVE && e.code() != Code.DISK_FULL) {
        throw e;
      }
      // The commit may be allowed to use the reserve, as that of a prepared branch is.
      log.info("The rest of a large commit travels in one batch: {}", e.getMessage());
    }
  }

  /** Returns the keys of the pieces. */
  private List<byte[]> write(
      List<byte[]> pieces, List<Intent> discards, Function<Commit, Receipt> run) {
    List<Content> contents = new ArrayList<>();
    List<Intent> writes = new ArrayList<>();
    for (byte[] piece : pieces) {
      contents.add(new Content(contentIds.getAsLong(), piece.length, piece.length));
      writes.add(new Intent.WriteContent(contents.getLast(), Bytes.wrap(piece)));
    }
    var _ = run.apply(new Commit(writes, CommitDurability.BUFFERED));
    contents.forEach(content -> discards.add(new Intent.DiscardContent(content)));
    return contents.stream().map(content -> Keys.chunk(content.contentId(), 0)).toList();
  }

  /** A failure here must not hide the commit's result. */
  private static void discard(List<Intent> discards, Function<Commit, Receipt> run) {
    try {
      if (!discards.isEmpty()) {
        var _ = run.apply(new Commit(discards, CommitDurability.BUFFERED));
      }
    } catch (StoreException e) {
      log.warn(
          "Cannot delete {} pieces of a large commit; the next leader does: {}",
          discards.size(),
          e.getMessage());
    }
  }
}
