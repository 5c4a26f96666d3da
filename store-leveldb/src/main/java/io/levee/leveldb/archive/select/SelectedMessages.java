package io.levee.leveldb.archive.select;

import static java.util.Objects.requireNonNull;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.read.CandidateTimelines;
import io.levee.leveldb.archive.read.CommitRange;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.StoreCopier;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Position;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A temporary, read-only store that holds a selection from an archive and nothing else: no
 * subscriptions, readers, XA branches or indexes. Only an edit's selection has delayed messages and
 * scheduled jobs.
 *
 * <p>It takes two steps, so that neither reads what it writes. {@link RangeRecorder} replays the
 * archive into a first store, and {@link SelectionCopy} copies the selection from there.
 */
public final class SelectedMessages implements AutoCloseable {

  private static final EngineOptions OPTIONS =
      EngineOptions.defaults().withWriteBufferBytes(8 << 20).withDiskReserve(64 << 20, 0);

  private final ScratchDirectory scratch;
  private final CommitRange range;
  private final List<String> warnings;
  private final List<String> addresses = new ArrayList<>();
  private final Map<Integer, Bytes> subscriptions;
  private final boolean ofEdit;
  private final Engine engine;

  private SelectedMessages(
      Path archive,
      ScratchDirectory scratch,
      MessageQuery query,
      CommitRange range,
      ProgressListener progress)
      throws IOException {
    this.scratch = scratch;
    this.range = range;
    ofEdit = query.ofEdit();
    Path all = scratch.resolve("range");
    Path selection = scratch.resolve("selection");
    EngineOptions options = StoreCopier.withLibraryIn(scratch.resolve(""), OPTIONS);
    RangeRecorder recorder = new RangeRecorder(query, range);
    StoreCopier.writeReserved(all, options, recorder::writeTo);
    if (query.ofEdit()) {
      requireWholeEdit(query, recorder.edited);
    }
    try (Engine source = LevelDbEngine.openReadOnly(all, options).engine()) {
      StoreCopier.writeReserved(
          selection,
          options,
          target -> {
            long[] bodies =
                new SelectionCopy(query, range, recorder, source, target, progress).write();
            if (bodies.length > 0) {
              copyBodies(archive, bodies, target, progress);
            }
          });
    }
    DurableFiles.deleteTree(all);
    recorder.destinations.values().forEach(each -> addresses.add(each.destination.toString()));
    recorder.logs.values().forEach(each -> addresses.add(MessageQuery.LOG + each.first().name()));
    if (recorder.takesJobs) {
      addresses.add(MessageQuery.JOBS);
    }
    subscriptions = recorder.subscriptions;
    warnings = new ArrayList<>(range.warnings());
    for (long label : recorder.dispatched) {
      warnings.add(
          "A purge also deleted messages that consumers had already received. They are left out. If they were not processed, select them with --edit %x."
              .formatted(label));
    }
    if (query.removed() && !query.ofEdit()) {
      recorder.destinations.values().forEach(this::warnOfPurgedJobs);
    }
    engine = LevelDbEngine.openReadOnly(selection, options).engine();
  }

  private void requireWholeEdit(MessageQuery query, EditedKeys edited) {
    if (!edited.isFound()) {
      throw new EngineException(
          EngineException.Code.DIRECTORY,
          "Commits %d to %d of timeline %s hold nothing of the edit %x. Check the archive and the range, and that the archive has caught up."
              .formatted(range.firstCommit(), range.lastCommit(), range.timeline(), query.edit()));
    }
    if (range.startsAtBase()
        && query.since().filter(since -> since.commit().isPresent()).isPresent()) {
      throw new EngineException(
          EngineException.Code.DIRECTORY,
          "The archive begins after commit %d, so it may lack a part of the edit. Start with commit %d to get the rest."
              .formatted(range.firstCommit(), range.firstCommit() + 1));
    }
  }

  /**
   * Reads the range again, because a chunk does not name its destination, and a move can take it to
   * any.
   */
  private void copyBodies(
      Path archive, long[] ids, BiConsumer<byte[], byte[]> target, ProgressListener progress) {
    BiConsumer<byte[], byte[]> chunks =
        (key, value) -> {
          if (value != null
              && KeyFamily.of(key).orElse(null) == KeyFamily.CHUNK
              && Arrays.binarySearch(ids, Keys.contentOf(key)) >= 0) {
            target.accept(key, value);
          }
        };
    try {
      CommitRange.read(
          archive,
          Optional.of(RestorePoint.ofCommit(range.firstCommit())),
          RestorePoint.ofCommit(range.lastCommit()).onTimeline(range.timeline()),
          progress,
          again -> {
            again.forEachEarlierChange(chunks);
            again.forEachCommit(commit -> {}, chunks);
            return again;
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void warnOfPurgedJobs(DestinationHistory history) {
    if (history.purgedJobs() > 0) {
      warnings.add(
          ("The selection lacks the delayed jobs that were purged with %s: %d. To get them, restore"
                  + " the state before the purge and export that.")
              .formatted(history.destination, history.purgedJobs()));
    }
  }

  /**
   * Reads the archive.
   *
   * @param temporary gets a directory until this is closed
   * @throws EngineException as a restore does, also if the range includes a gap
   */
  public static SelectedMessages read(
      Path archive, MessageQuery query, Path temporary, ProgressListener progress)
      throws IOException {
    ProgressListener interruptible =
        (phase, done, total) -> {
          if (Thread.currentThread().isInterrupted()) {
            throw new StoreException(
                StoreException.Code.INTERRUPTED, "Reading " + archive + " was interrupted.");
          }
          progress.progress(phase, done, total);
        };
    if (!query.ofEdit()) {
      return read(archive, query, query.until(), temporary, interruptible);
    }
    // A search is safe, because no other timeline has the edit's label.
    EngineException first = null;
    for (RestorePoint until : CandidateTimelines.of(archive, query.until())) {
      try {
        return read(archive, query, until, temporary, interruptible);
      } catch (EngineException e) {
        if (e.code() == EngineException.Code.DISK_FULL) {
          throw e;
        } else if (first == null) {
          first = e;
        } else {
          first.addSuppressed(e);
        }
      }
    }
    throw requireNonNull(first);
  }

  private static SelectedMessages read(
      Path archive,
      MessageQuery query,
      RestorePoint until,
      Path temporary,
      ProgressListener progress)
      throws IOException {
    ScratchDirectory scratch = new ScratchDirectory(temporary);
    try {
      return CommitRange.read(
          archive,
          query.since(),
          until,
          progress,
          range -> new SelectedMessages(archive, scratch, query, range, progress));
    } catch (IOException | RuntimeException | Error e) {
      scratch.close();
      throw e;
    } finally {
      scratch.endWriting();
    }
  }

  /** Read-only. A store that is opened on it may close it. */
  public Engine engine() {
    return engine;
  }

  /** Whether it holds what one edit removed. */
  public boolean isOfEdit() {
    return ofEdit;
  }

  /** The commits that were read. */
  public CommitRange range() {
    return range;
  }

  /** The wanted destinations and log topics that existed during the range, even if empty. */
  public List<String> addresses() {
    return List.copyOf(addresses);
  }

  /** What the selection lacks, and the damage that was met. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** When the message at {@code position} left its destination, if that selected it. */
  public Optional<Instant> removedAt(Position position) {
    return RemovalMarks.get(engine, Keys.entry(position)).map(Instant::ofEpochMilli);
  }

  /** The names of the subscriptions from which the edit took this message of a JMS topic. */
  public List<Bytes> subscriptionsOf(Position position) {
    return RemovalMarks.getSubscriptions(engine, Keys.entry(position))
        .map(subscriptions::get)
        .toList();
  }

  @Override
  public void close() {
    try (scratch) {
      engine.close();
    }
  }
}
