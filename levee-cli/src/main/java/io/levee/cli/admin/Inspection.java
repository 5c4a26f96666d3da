package io.levee.cli.admin;

import io.levee.cli.console.ProgressBar;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.archive.select.SelectedMessages;
import io.levee.leveldb.engine.backup.BackupManifest;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.session.OpenedSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A stopped store, a running store, a backup or a selection from an archive, open for reading. */
public final class Inspection implements AutoCloseable {

  private final StorePlace place;
  private final Engine engine;
  private final Optional<OpenedSnapshot> snapshot;
  private final Optional<SelectedMessages> selection;

  private Inspection(StorePlace place, Engine engine, Optional<OpenedSnapshot> snapshot) {
    this(place, engine, snapshot, Optional.empty());
  }

  private Inspection(
      StorePlace place,
      Engine engine,
      Optional<OpenedSnapshot> snapshot,
      Optional<SelectedMessages> selection) {
    this.place = place;
    this.engine = engine;
    this.snapshot = snapshot;
    this.selection = selection;
  }

  static Inspection of(StorePlace archive, SelectedMessages selected) {
    return new Inspection(archive, selected.engine(), Optional.empty(), Optional.of(selected));
  }

  /** Opens what is in {@code place}, and tells the user if that is a snapshot or a backup. */
  public static Inspection open(StorePlace place, Supplier<ProgressBar> bars) throws IOException {
    return open(place, true, bars);
  }

  /** As {@link #open}, for a command that knows whether it may write to the store's disk. */
  public static Inspection open(
      StorePlace place, boolean outputMayShareDisk, Supplier<ProgressBar> bars) throws IOException {
    Optional<Inspection> stopped = ifStopped(place);
    return stopped.isPresent() ? stopped.get() : ofSnapshot(place, outputMayShareDisk, bars);
  }

  /**
   * As {@link #open}, for a command that reads little and does not pause. A running store then
   * sends only what is read.
   */
  public static Inspection openBriefly(StorePlace place, Supplier<ProgressBar> bars)
      throws IOException {
    Optional<Inspection> found = ifStopped(place);
    if (found.isEmpty() && !place.isBackup()) {
      found = Optional.of(shown(place, OpenedSnapshot.paged(place.path(), false)));
    }
    return found.isPresent() ? found.get() : ofSnapshot(place, false, bars);
  }

  /** Opens a snapshot of a running store for an {@link OnlineEditor}. */
  public static Inspection toEdit(StorePlace place) {
    OpenedSnapshot opened = OpenedSnapshot.paged(place.path(), true);
    return new Inspection(place, opened.engine(), Optional.of(opened));
  }

  /** As {@link #open}, but empty for a running store. */
  public static Optional<Inspection> unlessRunning(StorePlace place, Supplier<ProgressBar> bars)
      throws IOException {
    return place.isBackup() ? Optional.of(ofSnapshot(place, false, bars)) : ifStopped(place);
  }

  /** Refuses a running store and a backup. */
  public static Inspection ofStopped(StorePlace place) {
    return new Inspection(place, place.openEngineReadOnly(), Optional.empty());
  }

  /** Empty for a running store and for a backup. */
  static Optional<Inspection> ifStopped(StorePlace place) throws IOException {
    try {
      return place.isBackup() ? Optional.empty() : Optional.of(ofStopped(place));
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.LOCKED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Opens a running store or a backup. */
  static Inspection ofSnapshot(
      StorePlace place, boolean outputMayShareDisk, Supplier<ProgressBar> bars) throws IOException {
    OpenedSnapshot opened;
    try (ProgressBar bar = bars.get()) {
      opened =
          place.isBackup()
              ? OpenedSnapshot.ofBackup(place.path(), bar)
              : OpenedSnapshot.ofRunning(
                  place.path(),
                  Path.of(System.getProperty("java.io.tmpdir")),
                  outputMayShareDisk,
                  bar);
    }
    return shown(place, opened);
  }

  private static Inspection shown(StorePlace place, OpenedSnapshot opened) {
    place.warnings().accept("Showing " + SnapshotInfo.from(opened).describe(place.path()) + ".");
    opened.backup().flatMap(BackupManifest::warning).ifPresent(place.warnings());
    return new Inspection(place, opened.engine(), Optional.of(opened));
  }

  public StorePlace place() {
    return place;
  }

  public Engine engine() {
    return engine;
  }

  /** Opens the store over the engine. Closing the store also closes the engine. */
  public LevelDbMessageStore openStore() {
    return place.openReadOnly(engine);
  }

  /** Empty for a stopped store. */
  public Optional<SnapshotInfo> snapshot() {
    return snapshot.map(SnapshotInfo::from).or(() -> selection.map(SnapshotInfo::ofArchive));
  }

  /** Present for an archive. */
  public Optional<SelectedMessages> selection() {
    return selection;
  }

  /** What a selection from an archive lacks. The caller reports it. */
  public List<String> warnings() {
    return selection.map(SelectedMessages::warnings).orElse(List.of());
  }

  Optional<BackupManifest> backup() {
    return snapshot.flatMap(OpenedSnapshot::backup);
  }

  public boolean isRunning() {
    return snapshot.isPresent() && backup().isEmpty();
  }

  /** Whether the store is a broker's, and not an application's. */
  public boolean isBrokers() throws IOException {
    if (selection.isPresent()) {
      return selection.get().range().isBrokers();
    }
    if (backup().isPresent()) {
      return backup().get().broker().isPresent();
    }
    return !BrokerLayout.isServicesStore(place.path())
        && (place.path().toRealPath().endsWith(BrokerLayout.STORE)
            || place.path().endsWith(BrokerLayout.STORE));
  }

  @Override
  public void close() {
    selection.ifPresentOrElse(SelectedMessages::close, engine::close);
  }
}
