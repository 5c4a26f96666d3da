package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.directory.DurableFiles.sync;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.NumberedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the files of a damaged store by those of its repaired copy, and keeps the originals.
 * Everything happens inside the store's directory, so its lock and its epoch stay in place and it
 * may be a mount point. Every step is a rename, and {@link #finish} resumes after any of them.
 *
 * <pre>
 *   levee.repair/                  the copy is being written; the store is unchanged
 *   repair-in-progress/            the copy is complete; every opening refuses the store
 *   repair-in-progress/keeping/    the originals are being moved here
 *   repair-in-progress/kept/       they have left the store; once they are all here, the copy's
 *                                  files are moved up
 *   levee.damaged.n/               the originals, for the operator to delete
 * </pre>
 */
public final class RepairSwap {

  /** Runs before each rename. Tests stop the swap there. */
  interface Steps {
    void next() throws IOException;
  }

  static final String IN_PROGRESS = "repair-in-progress";

  private static final Logger log = LoggerFactory.getLogger(RepairSwap.class);

  private static final String COPY = "levee.repair";
  private static final String ORIGINALS = "levee.damaged.";
  private static final Pattern NUMBERED_ORIGINALS = Pattern.compile("levee\\.damaged\\.(\\d{1,9})");

  /** What belongs to the directory and not to the data in it. */
  private static final Pattern STAYS =
      Pattern.compile(
          "levee\\.(?:lock|ballast|native|(?:epoch|names|former|damaged)\\..*)|lost\\+found|\\..*|"
              + IN_PROGRESS
              + "|keeping|kept");

  private final Path store;
  private final Path inProgress;
  private final Steps steps;

  /** The swap for the store in {@code store}. */
  public RepairSwap(Path store) {
    this(store, () -> {});
  }

  RepairSwap(Path store, Steps steps) {
    this.store = store;
    this.inProgress = store.resolve(IN_PROGRESS);
    this.steps = steps;
  }

  /** Where the repaired copy is to be written. Deletes what an interrupted repair left there. */
  @SuppressWarnings("try") // the lock is only held
  public Path emptyCopy() throws IOException {
    try (DirectoryLock lock = DirectoryLock.take(store)) {
      DurableFiles.deleteTree(store.resolve(COPY));
    }
    return store.resolve(COPY);
  }

  /** Installs the copy, which must be complete and synced. Returns where the originals are. */
  @SuppressWarnings("try")
  public Path install() throws IOException {
    try (DirectoryLock lock = DirectoryLock.take(store)) {
      move(store.resolve(COPY), inProgress);
      sync(store);
      return resume();
    }
  }

  /** As {@link #install}, for originals that are themselves a copy, and so are deleted. */
  public Path installAndDiscard() throws IOException {
    DurableFiles.deleteTree(install());
    return store;
  }

  /** Completes a swap that was interrupted, if there is one. Returns where the originals are. */
  @SuppressWarnings("try")
  public Optional<Path> finish() throws IOException {
    if (!Files.exists(inProgress)) {
      return Optional.empty();
    }
    try (DirectoryLock lock = DirectoryLock.take(store)) {
      return Files.exists(inProgress) ? Optional.of(resume()) : Optional.empty();
    }
  }

  private Path resume() throws IOException {
    Path keeping = inProgress.resolve("keeping");
    Path kept = inProgress.resolve("kept");
    if (!Files.exists(kept) && !dataFiles(inProgress).isEmpty()) {
      Files.createDirectories(keeping);
      sync(inProgress);
      moveData(store, keeping);
      Files.createDirectory(kept);
      sync(inProgress);
    }
    if (Files.exists(keeping) && Files.exists(kept)) {
      // Not a rename: a former owner's NFS request could then still move a repaired file here.
      moveData(keeping, kept);
      DurableFiles.deleteTree(keeping);
      sync(inProgress);
    }
    SortedMap<Long, Path> earlier = NumberedFiles.in(store, NUMBERED_ORIGINALS);
    long number = earlier.isEmpty() ? 0 : earlier.lastKey();
    if (Files.exists(kept)) {
      moveData(inProgress, store);
      move(kept, store.resolve(ORIGINALS + ++number));
      sync(store);
      sync(inProgress);
    }
    move(inProgress, store.resolve(COPY));
    sync(store);
    deleteRemains();
    return store.resolve(ORIGINALS + number);
  }

  private void deleteRemains() {
    try {
      DurableFiles.deleteTree(store.resolve(COPY));
    } catch (IOException e) {
      log.warn(
          "Cannot delete {}, which is no longer needed: {}", store.resolve(COPY), e.toString());
    }
  }

  private void moveData(Path from, Path to) throws IOException {
    for (Path file : dataFiles(from)) {
      move(file, to.resolve(file.getFileName()));
    }
    sync(to);
    sync(from);
  }

  private static List<Path> dataFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> !STAYS.matcher(file.getFileName().toString()).matches())
          .sorted()
          .toList();
    }
  }

  private void move(Path from, Path to) throws IOException {
    steps.next();
    Files.move(from, to, ATOMIC_MOVE);
  }
}
