package io.levee.leveldb.engine;

import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.migration.Format1Logs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** LevelDB's files of an existing store of either format, validated and not yet changed. */
record StoreValidation(IndexFiles files, Optional<Format1Logs> format1) {

  static StoreValidation of(StoreDirectory store) throws IOException {
    if (store.isFormat1()) {
      Format1Logs logs = Format1Logs.validate(store.path());
      return new StoreValidation(logs.files(), Optional.of(logs));
    }
    return new StoreValidation(IndexFiles.validateWithOptionalLog(store.path()), Optional.empty());
  }

  /** Changes the files so that LevelDB opens exactly what was validated. */
  void prepare(Epoch epoch) throws IOException {
    if (format1.isPresent()) {
      format1.get().prepare(epoch);
    } else {
      files.prepare(epoch);
    }
  }

  /**
   * In format 1, LevelDB's log is the store's log. In format 2 its torn end is no news, because the
   * commit log was replayed from the checkpoint that remains.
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
