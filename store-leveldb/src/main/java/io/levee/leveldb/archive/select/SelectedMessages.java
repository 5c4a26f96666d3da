package io.levee.leveldb.archive.select;

import io.levee.engine.Engine;
import io.levee.leveldb.archive.read.CommitRange;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.StoreCopier;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.key.Keys;
import io.levee.store.Position;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A temporary, read-only store that holds a selection from an archive and nothing else: no
 * subscriptions, readers, delayed messages, XA branches or indexes.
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
  private final Engine engine;

  private SelectedMessages(
      ScratchDirectory scratch, MessageQuery query, CommitRange range, ProgressListener progress)
      throws IOException {
    this.scratch = scratch;
    this.range = range;
    Path all = scratch.resolve("range");
    Path selection = scratch.resolve("selection");
    EngineOptions options = StoreCopier.withLibraryIn(scratch.resolve(""), OPTIONS);
    RangeRecorder recorder = new RangeRecorder(query, range);
    StoreCopier.writeReserved(all, options, recorder::writeTo);
    try (Engine source = LevelDbEngine.openReadOnly(all, options).engine()) {
      StoreCopier.writeReserved(
          selection,
          options,
          target -> new SelectionCopy(query, range, source, target, progress).write(recorder));
    }
    DurableFiles.deleteTree(all);
    recorder.destinations.values().forEach(each -> addresses.add(each.destination.toString()));
    recorder.logs.values().forEach(each -> addresses.add(MessageQuery.LOG + each.first().name()));
    warnings = new ArrayList<>(range.warnings());
    if (query.removed()) {
      recorder.destinations.values().forEach(this::warnOfPurgedJobs);
    }
    engine = LevelDbEngine.openReadOnly(selection, options).engine();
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
    ScratchDirectory scratch = new ScratchDirectory(temporary);
    try {
      return CommitRange.read(
          archive,
          query.since(),
          query.until(),
          interruptible,
          range -> new SelectedMessages(scratch, query, range, interruptible));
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

  @Override
  public void close() {
    try (scratch) {
      engine.close();
    }
  }
}
