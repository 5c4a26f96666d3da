package io.levee.leveldb.engine.index;

import io.levee.engine.EngineException;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.FileDamage;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.format.TableFile;
import io.levee.leveldb.engine.index.format.TableSpan;
import io.levee.leveldb.engine.index.format.TableVerifier;
import io.levee.leveldb.engine.index.format.WalReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

/**
 * Verifies {@code CURRENT}, the manifest and the logs of an index that is in use, and lists its
 * tables. A record that is being appended looks damaged. So a gap counts only if it is still there
 * after its write is known to have ended.
 */
public final class IndexVerifier {

  /** The waits that a verification needs. Each may throw to end it. */
  public interface Waits {
    /** Limits the rate, after {@code bytes} were read. */
    void throttle(long bytes);

    /** Waits for {@code millis}. */
    void sleep(long millis);

    /** Returns when the index write that is in progress, if any, has succeeded. */
    void awaitIndexWrite();
  }

  /**
   * A table of the index.
   *
   * @param file its file, which may be missing
   * @param bytes its length
   */
  public record Table(Path file, long bytes) {
    /** The first damage in this table. */
    public Optional<FileDamage> verify(LongConsumer throttle) throws IOException {
      return new TableVerifier(file, bytes, throttle).verify();
    }
  }

  /** A place where the records of a log stop, and whether an intact one follows. */
  private record Gap(FileDamage damage, boolean followed) {}

  private static final long POLL_MILLIS = 100;

  /** After 20 seconds without progress, the store itself gives up on its index. */
  private static final int STALL_POLLS = 200;

  private final Path directory;
  private final Waits waits;

  /** Verifies the index in {@code directory}. */
  public IndexVerifier(Path directory, Waits waits) {
    this.directory = directory;
    this.waits = waits;
  }

  /** The tables by number. If the manifest is unreliable, the finished tables that are on disk. */
  public NavigableMap<Long, Table> tables() throws IOException {
    Optional<Manifest> manifest = wholeManifest();
    if (manifest.isEmpty()) {
      waits.sleep(POLL_MILLIS); // an edit may be half written
      manifest = wholeManifest();
    }
    Map<Long, Path> onDisk = NumberedFiles.in(directory, NumberedFiles.TABLE);
    NavigableMap<Long, Table> tables = new TreeMap<>();
    if (manifest.isPresent()) {
      for (Map.Entry<Long, TableSpan> table : manifest.get().tables().entrySet()) {
        Path name = directory.resolve(String.format(Locale.ROOT, "%06d.sst", table.getKey()));
        Path file = onDisk.getOrDefault(table.getKey(), name);
        tables.put(table.getKey(), new Table(file, table.getValue().bytes()));
      }
      return tables;
    }
    for (Map.Entry<Long, Path> table : onDisk.entrySet()) {
      Path file = table.getValue();
      // In this order, because a table gets its final length last.
      if (isFinished(file)) {
        tables.put(table.getKey(), new Table(file, file.toFile().length()));
      }
    }
    return tables;
  }

  private static boolean isFinished(Path table) {
    try {
      return TableFile.fingerprint(table) >= 0;
    } catch (NoSuchFileException e) {
      return false; // compacted away
    } catch (IOException e) {
      return true; // its verification reports the error
    }
  }

  /** Whether the index needs a file of this name, which need not exist. */
  public boolean needs(String name) throws IOException {
    Path file = directory.resolve(name);
    return name.equals("CURRENT")
        || currentManifest().equals(Optional.of(file))
        || missingLog(wholeManifest()).equals(Optional.of(file))
        || tables().values().stream().anyMatch(table -> table.file().equals(file));
  }

  /** The damage in {@code CURRENT}, the manifest and the logs. */
  public List<FileDamage> verifyMetadata() throws IOException {
    List<FileDamage> found = new ArrayList<>();
    Optional<FileDamage> roots = verifyManifest();
    roots.ifPresent(found::add);
    Optional<Manifest> manifest = roots.isEmpty() ? wholeManifest() : Optional.empty();
    Optional<Path> missing = missingLog(manifest);
    // A log is deleted only after the manifest has moved on.
    if (missing.isPresent() && missingLog(wholeManifest()).equals(missing)) {
      found.add(FileDamage.missing(missing.get()));
    }
    for (Map.Entry<Long, Path> log : NumberedFiles.in(directory, NumberedFiles.LOG).entrySet()) {
      if (manifest.isEmpty() || manifest.get().needsLog(log.getKey())) {
        verifyLog(log.getValue()).ifPresent(found::add);
      }
    }
    return found;
  }

  private Optional<FileDamage> verifyLog(Path log) throws IOException {
    Optional<FileDamage> suspected = findGap(log).map(Gap::damage);
    if (suspected.isEmpty()) {
      return suspected;
    }
    waits.awaitIndexWrite();
    return findGap(log).map(Gap::damage).equals(suspected) && Files.exists(log)
        ? suspected
        : Optional.empty();
  }

  private Optional<FileDamage> verifyManifest() throws IOException {
    Path current = directory.resolve("CURRENT");
    Optional<Path> named;
    try {
      named = Manifest.namedInCurrent(directory);
    } catch (IOException e) {
      return Optional.of(FileDamage.unreadable(current, 0, e));
    }
    if (named.isEmpty()) {
      return Optional.of(FileDamage.at(current, 0, "it does not hold the name of a manifest"));
    }
    Optional<FileDamage> damage = verifyManifest(named.get());
    return currentManifest().equals(named) ? damage : Optional.empty(); // RocksDB begins new ones
  }

  /**
   * The library appends edits on its own threads. An append has ended if another edit follows, if
   * the files that it made obsolete are gone, or if it has not moved for the stall time.
   */
  private Optional<FileDamage> verifyManifest(Path file) throws IOException {
    Optional<Gap> suspected = findGap(file);
    if (suspected.isEmpty()) {
      return verifyEdits(file);
    }
    for (int poll = 0; ; poll++) {
      boolean ended = suspected.get().followed() || poll == STALL_POLLS || isOutdated(file);
      waits.sleep(POLL_MILLIS);
      Optional<Gap> again = findGap(file);
      if (!again.map(Gap::damage).equals(suspected.map(Gap::damage))) {
        return Optional.empty();
      }
      if (ended) {
        return again.map(Gap::damage);
      }
      suspected = again;
    }
  }

  /** A parse that an append has overlapped proves nothing. */
  private Optional<FileDamage> verifyEdits(Path file) throws IOException {
    try {
      WalReader.End before = WalReader.read(file, 0, (offset, head, gap) -> {});
      boolean invalid =
          parse(file).isEmpty()
              && before.droppedBytes() == 0
              && before.equals(WalReader.read(file, 0, (offset, head, gap) -> {}));
      return invalid
          ? Optional.of(FileDamage.at(file, 0, "its edits are incomplete or invalid"))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.of(FileDamage.unreadable(file, 0, e));
    }
  }

  /** Whether the readable edits of a manifest name files that have been deleted. */
  private boolean isOutdated(Path file) throws IOException {
    Optional<Manifest> manifest = parse(file);
    return manifest.isEmpty()
        || missingLog(manifest).isPresent()
        || !NumberedFiles.in(directory, NumberedFiles.TABLE)
            .keySet()
            .containsAll(manifest.get().tables().keySet());
  }

  /** Zeros at the end are no gap: LevelDB maps its files ahead of what it writes. */
  private Optional<Gap> findGap(Path file) throws IOException {
    AtomicBoolean followed = new AtomicBoolean();
    WalReader.End end;
    try {
      end = WalReader.read(file, 0, (offset, head, gap) -> followed.set(gap != WalReader.NONE));
    } catch (IOException e) {
      return Optional.of(new Gap(FileDamage.unreadable(file, 0, e), true));
    }
    waits.throttle(end.validBytes() + end.droppedBytes());
    return end.droppedBytes() == 0
        ? Optional.empty()
        : Optional.of(
            new Gap(FileDamage.at(file, end.gap(), "record checksum mismatch"), followed.get()));
  }

  /** The log that a manifest needs, if it is gone. RocksDB records only a lower bound for it. */
  private Optional<Path> missingLog(Optional<Manifest> manifest) throws IOException {
    long number = manifest.map(Manifest::logNumber).orElse(0L);
    if (number == 0) {
      return Optional.empty();
    }
    Path log = directory.resolve(NumberedFiles.logName(number));
    boolean missing =
        manifest.get().type() == IndexType.ROCKSDB
            ? NumberedFiles.in(directory, NumberedFiles.LOG).tailMap(number).isEmpty()
            : Files.notExists(log);
    return missing ? Optional.of(log) : Optional.empty();
  }

  /** The current manifest, unless it is damaged or is being appended to. */
  private Optional<Manifest> wholeManifest() throws IOException {
    Optional<Path> file = currentManifest();
    Optional<Manifest> manifest = file.isPresent() ? parse(file.get()) : Optional.empty();
    try {
      manifest.ifPresent(Manifest::requireWhole);
      return manifest;
    } catch (EngineException e) {
      return Optional.empty(); // verifyMetadata reports it
    }
  }

  private static Optional<Manifest> parse(Path file) throws IOException {
    try {
      return Optional.of(Manifest.readFile(file));
    } catch (EngineException e) {
      return Optional.empty(); // verifyMetadata reports it
    } catch (IOException e) {
      FileDamage.requireCausedByFile(file, e);
      return Optional.empty();
    }
  }

  private Optional<Path> currentManifest() throws IOException {
    try {
      return Manifest.namedInCurrent(directory);
    } catch (IOException e) {
      FileDamage.requireCausedByFile(directory.resolve("CURRENT"), e);
      return Optional.empty(); // verifyMetadata reports it
    }
  }
}
