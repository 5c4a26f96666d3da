package io.levee.leveldb.engine;

import io.levee.leveldb.engine.directory.DiskSpace;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.log.KeptFiles;
import io.levee.leveldb.engine.log.SegmentFiles;
import io.levee.leveldb.engine.migration.Format1Logs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** LevelDB's files of an existing store of either format, validated and not yet changed. */
record StoreValidation(IndexFiles files, Optional<Format1Logs> format1) {

  /**
   * Only this much of the newest tables is verified. Freed segments are most likely to have copies
   * of their entries.
   */
  private static final long VERIFIED_TABLE_BYTES = 16 << 20;

  static StoreValidation of(StoreDirectory store) throws IOException {
    if (store.isFormat1()) {
      Format1Logs logs = Format1Logs.validate(store.files());
      return new StoreValidation(logs.files(), Optional.of(logs));
    }
    return new StoreValidation(IndexFiles.validateWithOptionalLog(store.files()), Optional.empty());
  }

  /**
   * Keeps what the opening would cut off or delete although it may be the only copy of a commit.
   * Returns a warning for each reason.
   */
  List<String> keepOriginals(
      Path directory, Path fencedPath, RecoveredState state, boolean toleratesDamage)
      throws IOException {
    DiskSpace space = new DiskSpace(directory, 0);
    long openBytes = files.openBytes() + Opening.OPEN_MARGIN_BYTES;
    KeptFiles kept = new KeptFiles(fencedPath, bytes -> space.requireFree(bytes + openBytes));
    Path place = directory.resolve(KeptFiles.DIRECTORY);
    List<String> warnings = new ArrayList<>();
    Optional<String> damage =
        files.findDamagedBlock(toleratesDamage ? Long.MAX_VALUE : VERIFIED_TABLE_BYTES);
    if (damage.isPresent() && format1.isEmpty()) {
      // Keep files only once per damage: newer files have no copies of the lost entries.
      if (!kept.isKeptFor(damage.get())) {
        kept.addCommitLog();
        files.obsoleteFiles(fencedPath).forEach(kept::add);
        kept.keep();
        kept.noteKeptFor(damage.get());
      }
      warnings.add(
          ("The index is damaged: %s. The commit log is kept in %s, because it may have copies of"
                  + " the lost entries. Stop the store and run 'levee repair'.")
              .formatted(damage.get(), place));
    }
    OptionalLong segment = state.log().segmentWithDroppedCommits();
    segment.ifPresent(number -> kept.addDropped(SegmentFiles.path(fencedPath, number)));
    boolean cutsFormat1 =
        format1.isPresent()
            && (files.droppedTailBytes() > 0 || !format1.get().warnings().isEmpty());
    if (cutsFormat1) {
      NumberedFiles.in(fencedPath, NumberedFiles.LOG).values().forEach(kept::addDropped);
      NumberedFiles.in(fencedPath, NumberedFiles.MIRROR).values().forEach(kept::addDropped);
    }
    if (segment.isPresent() || cutsFormat1) {
      warnings.add(
          "The log that recovery cut short is kept in %s. Delete it if no commit is missing."
              .formatted(place));
    }
    kept.keep();
    return warnings;
  }

  /** Changes the files so that LevelDB opens exactly what was validated. */
  void prepare(Epoch epoch) throws IOException {
    epoch.confirm(); // or a new owner may have moved files away before they were validated
    if (format1.isPresent()) {
      format1.get().prepare(epoch);
    } else {
      files.prepare(epoch);
    }
  }

  /**
   * Builds the report. In format 1, LevelDB's log is the store's log. In format 2 a torn end of
   * LevelDB's log is not reported, because the commit log was replayed from the surviving
   * checkpoint.
   */
  OpenReport report(
      RecoveredState state, boolean ballastReleased, boolean writable, List<String> moreDamage) {
    List<String> damage = new ArrayList<>(state.damage());
    format1.ifPresent(logs -> damage.addAll(logs.warnings()));
    damage.addAll(moreDamage);
    if (files.usesRetainedFiles()) {
      damage.add(
          "Files of the index were missing, as after a failed sync and a power cut. Their links in"
              + " levee.retained were used, and nothing is lost; check the disk.");
    }
    boolean old = format1.isPresent();
    return new OpenReport(
        false,
        old ? files.droppedTailBytes() : state.log().droppedBytes(),
        old ? files.missingOperations() : state.log().missingRecords(),
        ballastReleased,
        old ? files.ignoredMarker() : state.log().uncheckedEnd(),
        old && format1.get().mirrorMissing(),
        old && writable,
        damage);
  }
}
