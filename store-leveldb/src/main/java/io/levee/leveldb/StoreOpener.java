package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.archive.write.Archiver;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.commit.Committer;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.leveldb.edit.ArchiveHint;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.OpenReport;
import io.levee.leveldb.engine.OpenedEngine;
import io.levee.leveldb.engine.ReplicaKey;
import io.levee.leveldb.engine.StoreRecords;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.recovery.Recovery;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the engine, recovers the store in it or creates a new one, and starts the components. */
final class StoreOpener {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  private StoreOpener() {}

  static StoreComponents open(Path directory, StoreOptions options) {
    if (options.createIfMissing().orElse(false)) {
      return open(directory, options, LevelDbEngine::open);
    }
    boolean mayCreate = options.createIfMissing().isEmpty();
    if (!mayCreate && isVacant(directory)) {
      throw noStore(directory, "and createIfMissing is false");
    }
    StoreRecords records = StoreRecords.ofProgram(directory);
    try {
      Optional<String> lostMount = records.lostMount();
      if (lostMount.isPresent() && isVacant(directory)) {
        throw noStore(directory, "but " + lostMount.get());
      }
      Optional<String> outdated = isVacant(directory) ? Optional.empty() : records.outdated();
      if (outdated.isPresent()) {
        throw new StoreException(StoreException.Code.DIRECTORY_UNUSABLE, outdated.get());
      }
    } catch (IOException e) {
      throw new StoreException(StoreException.Code.DIRECTORY_UNUSABLE, e.getMessage(), e);
    }
    StoreComponents opened =
        mayCreate
            ? open(directory, options, LevelDbEngine::open)
            : openExisting(directory, options);
    records.write(Optional.empty());
    return opened;
  }

  private static boolean isVacant(Path directory) {
    String[] files = directory.toFile().list();
    return files == null ? Files.notExists(directory) : files.length == 0;
  }

  private static StoreException noStore(Path directory, String reason) {
    return new StoreException(
        StoreException.Code.DIRECTORY_UNUSABLE,
        ("There is no store in %s, %s. Check the path, and that its disk is mounted. To begin with"
                + " an empty store, set createIfMissing=true.")
            .formatted(directory, reason));
  }

  static StoreComponents open(Engine engine, StoreOptions options) {
    return start(engine, Optional.empty(), options, Optional.empty(), false);
  }

  static StoreComponents openExisting(Path directory, StoreOptions options) {
    return open(directory, options, LevelDbEngine::openExisting);
  }

  static StoreComponents openReadOnly(Path directory, StoreOptions options) {
    return openReadOnly(
        openEngine(directory, () -> LevelDbEngine.openReadOnly(directory, options.engineOptions())),
        options);
  }

  static StoreComponents openReadOnly(Engine engine, StoreOptions options) {
    return start(
        engine,
        Optional.empty(),
        options.withHousekeepingIntervalMillis(0),
        Optional.empty(),
        true);
  }

  private interface EngineOpener {
    OpenedEngine open(Path directory, EngineOptions options, Consumer<Engine> check);
  }

  /** Loads the image before the engine changes any file, so that a refusal changes nothing. */
  private static StoreComponents open(Path directory, StoreOptions options, EngineOpener how) {
    if (Files.exists(directory.resolve(BrokerLayout.NODE_FILE))) {
      throw belongsToNode(directory);
    }
    options.archive().ifPresent(archive -> Archiver.requireOutside(directory, archive));
    AtomicReference<Optional<Image>> loaded = new AtomicReference<>(Optional.empty());
    Consumer<Engine> load =
        view -> {
          refuseReplica(view, directory);
          loaded.set(load(view, options));
          ArchiveSwitch.require(view, options, Optional.of(directory));
        };
    Engine engine = openEngine(directory, () -> how.open(directory, options.engineOptions(), load));
    return start(engine, Optional.of(directory), options, loaded.get(), false);
  }

  private static void refuseReplica(Engine view, Path directory) {
    if (view.get(ReplicaKey.bytes()).isPresent()) {
      throw belongsToNode(directory);
    }
  }

  private static StoreException belongsToNode(Path directory) {
    return new StoreException(
        StoreException.Code.DIRECTORY_UNUSABLE,
        ("The store in %s belongs to a node of a cluster, and a write outside the cluster would"
                + " make it differ from the other nodes. Start it with its node id and peers, or"
                + " run 'levee cluster detach' to make it a single store.")
            .formatted(directory));
  }

  /** Empty if nothing was ever written. */
  private static Optional<Image> load(Engine engine, StoreOptions options) {
    Recovery recovery = new Recovery(engine, options.maxProducers());
    return recovery.format().map(format -> recovery.load());
  }

  private static Engine openEngine(Path directory, Supplier<OpenedEngine> opening) {
    OpenedEngine opened;
    try {
      opened = opening.get();
    } catch (EngineException e) {
      throw EngineErrors.of(e);
    }
    OpenReport report = opened.report();
    if (report.created()) {
      log.info("Created a Levee store in {}.", directory);
    }
    if (report.migrated()) {
      log.info(
          "Migrated the store in {} to storage format 2. Older releases cannot open it.",
          directory);
    }
    report.warnings(directory).forEach(log::warn);
    return opened.engine();
  }

  private static StoreComponents start(
      Engine engine,
      Optional<Path> home,
      StoreOptions options,
      Optional<Image> loaded,
      boolean readOnly) {
    StoreComponents store;
    try {
      Image image = loaded.or(() -> load(engine, options)).orElseGet(() -> create(engine, options));
      if (!readOnly) {
        ArchiveSwitch.require(engine, options, home);
        if (ArchiveSwitch.switchOffIfAsked(engine, options, home)) {
          image = load(engine, options).orElseThrow();
        }
      }
      store = new StoreComponents(engine, options, image, readOnly);
    } catch (EngineException e) {
      engine.close();
      throw EngineErrors.of(e);
    } catch (RuntimeException | Error e) {
      engine.close();
      throw e;
    }
    if (options.archive().isEmpty()) {
      home.ifPresent(ArchiveHint::delete);
    }
    try {
      store.start(home);
    } catch (RuntimeException | Error e) { // no memory for a thread, perhaps
      store.close();
      throw e;
    }
    return store;
  }

  private static Image create(Engine engine, StoreOptions options) {
    Committer.create(
        engine,
        new FormatRecord(FormatRecord.VERSION, UUID.randomUUID(), options.clock().millis()));
    return new Recovery(engine, options.maxProducers()).load();
  }
}
