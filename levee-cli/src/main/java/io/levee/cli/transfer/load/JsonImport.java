package io.levee.cli.transfer.load;

import static io.levee.leveldb.engine.directory.BrokerLayout.LOCK_FILE;
import static io.levee.leveldb.engine.directory.BrokerLayout.NAME_FILE;
import static io.levee.leveldb.engine.directory.BrokerLayout.STORE;

import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.transfer.format.JsonLinesReader;
import io.levee.cli.transfer.format.StorePlacement;
import io.levee.cli.transfer.format.ToolCollections;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.load.RecordSequence.Line;
import io.levee.leveldb.engine.directory.ImportMarker;
import io.levee.leveldb.engine.directory.StagedTarget;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.directory.TargetChecks;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Runs an import: it either applies every line or leaves the store as it was. */
public final class JsonImport {

  /** What a broker creates beside its store. */
  private static final Set<String> BROKER_FILES = Set.of(LOCK_FILE, NAME_FILE);

  /** What remains if the creation of a store fails or is killed before it writes any data. */
  private static final Pattern LEFTOVERS =
      Pattern.compile("levee\\.(?:lock|native|epoch\\.\\d+)|" + ImportMarker.FILE);

  private final Path directory;
  private final Totals totals;
  private final ProgressListener progress;

  public JsonImport(Path directory, Totals totals, ProgressListener progress) {
    this.directory = directory;
    this.totals = totals;
    this.progress = progress;
  }

  /** Whether an import into {@code directory} would create a store. */
  public static boolean createsStore(Path directory) throws IOException {
    return !Files.isRegularFile(directory)
        && isVacant(
            isBrokers(directory, StorePlacement.EMBEDDED) ? directory.resolve(STORE) : directory);
  }

  /** Removes what an interrupted import left. Returns whether there was one. */
  public boolean undo() throws IOException {
    StorePlace place = StorePlace.in(directory, totals::warn);
    if (!Files.exists(place.path().resolve(ImportMarker.FILE))) {
      place.openReadOnly().close(); // reports a directory without a store
      return false;
    }
    try (ImportTarget target = new ImportTarget(place, isVacant(place.path()))) {
      return target.undoInterrupted(progress);
    }
  }

  /**
   * Imports {@code input} and returns the directory of the store.
   *
   * @param layout that of a new store; empty for what the header says
   * @param again whether to accept an input that the store has imported before
   */
  public Path run(ImportInput input, Optional<StorePlacement> layout, boolean again)
      throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new IOException(
          directory + " is not a directory. The arguments are FILE DIR, in this order.");
    }
    try (StagedTarget root = target(directory, input);
        RecordSequence records =
            new RecordSequence(new JsonLinesReader(input, root.createDirectories()), totals)) {
      Line first = records.next().orElseThrow(() -> new IOException("The input has no records."));
      Path named = Files.exists(directory) ? directory : root.path();
      Path path =
          isBrokers(root.path(), layout.orElse(records.layout())) ? named.resolve(STORE) : named;
      try (StagedTarget store = target(path, input)) {
        store.createDirectories();
        importInto(path, first, records, input, again);
      }
      return path;
    }
  }

  /** An import may add to a store, but creates none inside another. */
  private static StagedTarget target(Path path, ImportInput input) throws IOException {
    StagedTarget target =
        StoreDirectory.holdsStore(path) || StoreDirectory.holdsStore(path.resolve(STORE))
            ? StagedTarget.unchecked(path)
            : StagedTarget.at(path);
    return input.file().map(target::copyOf).orElse(target);
  }

  /** Whether the store is, or is to be, in the subdirectory {@code store}. */
  private static boolean isBrokers(Path root, StorePlacement layout) throws IOException {
    List<String> names = visibleNames(root);
    return Files.isDirectory(root.resolve(STORE))
        || (names.isEmpty()
            ? layout == StorePlacement.BROKER && !root.endsWith(STORE)
            : BROKER_FILES.containsAll(names));
  }

  /** Whether there is no store yet. */
  private static boolean isVacant(Path path) throws IOException {
    return visibleNames(path).stream().allMatch(LEFTOVERS.asMatchPredicate());
  }

  private static List<String> visibleNames(Path path) throws IOException {
    return TargetChecks.entries(path).stream().filter(name -> !name.startsWith(".")).toList();
  }

  private void importInto(
      Path path, Line first, RecordSequence records, ImportInput input, boolean again)
      throws IOException {
    boolean create = isVacant(path);
    if (create && Files.getFileStore(path).getUsableSpace() < ImportTarget.RESERVE_BYTES) {
      throw new IOException(diskFull() + " Nothing was imported.");
    }
    try (ImportTarget target = new ImportTarget(new StorePlace(path, totals::warn), create)) {
      if (target.undoInterrupted(progress)) {
        totals.warn("Removed what an interrupted import had written.");
      }
      try {
        load(target, first, records, input, again);
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        throw abandon(target, e);
      }
    }
  }

  private void load(
      ImportTarget target, Line first, RecordSequence records, ImportInput input, boolean again)
      throws IOException {
    MessageStore store = target.store();
    boolean check = !again && store.collections().find(ToolCollections.IMPORTS).isPresent();
    Optional<Bytes> ahead = check ? input.digestAhead() : Optional.empty();
    if (ahead.isPresent()) {
      requireFirstTime(store, ahead.get());
    }
    target.begin();
    RecordLoader loader = new RecordLoader(target, totals);
    for (Optional<Line> line = Optional.of(first); line.isPresent(); line = records.next()) {
      loader.load(line.get());
    }
    Bytes digest = input.digest();
    if (check) {
      requireFirstTime(store, digest);
    }
    loader.finish(digest);
    target.complete();
  }

  private static void requireFirstTime(MessageStore store, Bytes digest) throws IOException {
    Optional<Bytes> time = store.collections().get(ToolCollections.IMPORTS, digest);
    if (time.isPresent()) {
      throw new IOException(
          "The store imported the same input at "
              + time.get().toUtf8()
              + ". To import it once more, add --again.");
    }
  }

  private IOException abandon(ImportTarget target, Throwable failure) {
    IOException result;
    try {
      target.abandon(progress);
      result = new IOException(describe(failure) + " Nothing was imported.");
    } catch (IOException | RuntimeException e) {
      result =
          new IOException(
              "%s The partial import could not be removed (%s). The store stays closed until you run 'levee import --undo %s'."
                  .formatted(describe(failure), ErrorLine.of(e), directory));
      result.addSuppressed(e);
    }
    result.addSuppressed(failure);
    return result;
  }

  private String describe(Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      return "Out of memory. Raise the heap limit, for example LEVEE_JAVA_OPTS=-Xmx1g.";
    }
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof StoreException e
          && (e.code() == StoreException.Code.DISK_RESERVE
              || e.code() == StoreException.Code.DISK_FULL)) {
        return diskFull();
      }
    }
    String line = PlainText.of(ErrorLine.of(failure));
    return line.endsWith(".") ? line : line + ".";
  }

  private String diskFull() {
    return "The disk of %s is full: an import leaves %d MiB free. Free some space."
        .formatted(directory, ImportTarget.RESERVE_BYTES >> 20);
  }
}
