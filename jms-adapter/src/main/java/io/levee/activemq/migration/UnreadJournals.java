package io.levee.activemq.migration;

import io.levee.store.PlainText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;

/** Finds the stores and scheduler directories in and beside a source that its copy leaves out. */
public final class UnreadJournals {

  /** Their journals hold transaction outcomes, consumed messages, or jobs that were converted. */
  private static final Set<String> WITHOUT_MESSAGES =
      Set.of("txStore", "data-archive", "legacySchedulerStore");

  private static final int DEPTH_INSIDE = 3;
  private static final int MAX_NAMED = 10;

  private final BrokerService broker;
  private final List<Path> ignored;
  private final Optional<Path> archive;

  /**
   * A search that skips {@code ignored} and {@code archive}, the directory of the new store's
   * archive. {@code broker} may be null.
   */
  public UnreadJournals(BrokerService broker, List<Path> ignored, Optional<Path> archive) {
    this.archive = archive.map(path -> path.toAbsolutePath().normalize());
    this.broker = broker;
    this.ignored = ignored.stream().map(path -> path.toAbsolutePath().normalize()).toList();
  }

  /** The broker's scheduler directory, if it has journals. */
  static Optional<FormerDirectory> scheduler(BrokerService broker) throws IOException {
    File directory = broker == null ? null : broker.getSchedulerDirectoryFile();
    return directory == null || FormerDirectory.journals(directory.toPath()).isEmpty()
        ? Optional.empty()
        : Optional.of(new FormerDirectory(directory.toPath()));
  }

  /**
   * Names them, with the remedy. Unless the source {@code exists}, nothing is read: then {@link
   * #scheduler} and every store in the broker's data directory count too.
   */
  Optional<String> around(FormerSource source, boolean exists) {
    try {
      return describe(candidates(source, exists));
    } catch (IOException e) {
      return Optional.of(
          "Cannot look for unread journals: %s. Fix that, or list the directory in copyFromIgnores."
              .formatted(e));
    }
  }

  private Set<Path> candidates(FormerSource source, boolean exists) throws IOException {
    Set<Path> found = new TreeSet<>();
    for (Path root : source.roots()) {
      addInside(root, DEPTH_INSIDE, found);
      addBeside(root.resolve("..").normalize(), true, found);
    }
    if (broker != null) {
      addBeside(broker.getDataDirectoryFile().toPath(), !exists, found);
      for (Path root : source.roots()) {
        if (isRollback(root)) {
          // Releases before 1.2 left no mark in the scheduler directory that they copied.
          found.remove(real(broker.getBrokerDataDirectory().toPath().resolve("scheduler")));
        }
      }
    }
    Optional<FormerDirectory> scheduler = scheduler(broker);
    if (scheduler.isPresent()) {
      Path path = real(scheduler.get().path());
      if (exists) {
        found.remove(path);
      } else {
        found.add(path);
      }
    }
    for (Path covered : source.covered()) {
      found.remove(real(covered));
    }
    return found;
  }

  /** Whether {@code root} has a rollback's layout, and the store from before it was migrated. */
  private boolean isRollback(Path root) throws IOException {
    if (real(broker.getSchedulerDirectoryFile().toPath()).equals(real(root.resolve("scheduler")))) {
      for (Path other : children(broker.getDataDirectoryFile().toPath())) {
        if (!real(other).equals(real(root)) && wasMigrated(other)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Those of {@code directories} that may hold messages and are not ignored. */
  List<Path> relevant(Collection<Path> directories) throws IOException {
    List<Path> unread = new ArrayList<>();
    for (Path directory : directories) {
      if (!FormerDirectory.hasBlankJournals(directory) && !isIgnored(real(directory))) {
        unread.add(directory);
      }
    }
    return unread;
  }

  /** Names the {@link #relevant} ones, with the remedy. */
  Optional<String> describe(Collection<Path> directories) throws IOException {
    List<Path> unread = relevant(directories);
    if (unread.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        ("The migration has not read the journals in %s. Put the old broker's whole kahaDB or"
                + " mKahaDB element into copyFrom, and keep its brokerName and schedulerDirectory."
                + " If they are outdated or another broker's, list their directories in"
                + " copyFromIgnores.")
            .formatted(named(unread)));
  }

  static String named(List<Path> paths) {
    return PlainText.of(paths.stream().limit(MAX_NAMED).toList().toString())
        + (paths.size() > MAX_NAMED ? " and " + (paths.size() - MAX_NAMED) + " more" : "");
  }

  private boolean isIgnored(Path directory) throws IOException {
    for (Path each : ignored) {
      if (directory.startsWith(real(each))) {
        return true;
      }
    }
    return false;
  }

  private void addInside(Path directory, int depth, Set<Path> found) throws IOException {
    // tmpDB.data marks the store of non-persistent messages.
    if (Files.isReadable(directory) && !Files.exists(directory.resolve("tmpDB.data"))) {
      found.add(real(directory));
    }
    if (depth > 0) {
      for (Path child : children(directory)) {
        addInside(child, depth - 1, found);
      }
    }
  }

  /** A broker's default directories are one level down, under its name. */
  private void addBeside(Path parent, boolean withStores, Set<Path> found) throws IOException {
    for (Path sibling : children(parent)) {
      for (String name : List.of("", "scheduler", "KahaDB", "mKahaDB")) {
        Path directory = sibling.resolve(name);
        if ((withStores || Files.exists(directory.resolve("scheduleDB.data")))
            && !wasMigrated(directory)) {
          addInside(directory, Files.exists(directory.resolve("txStore")) ? 1 : 0, found);
        }
      }
    }
  }

  private static boolean wasMigrated(Path directory) throws IOException {
    return JournalBlocker.isBlocked(directory)
        || (Files.isReadable(directory.resolve(FormerSource.COPIED))
            && new FormerDirectory(directory).target().isPresent());
  }

  /**
   * None if the broker's user cannot list them. A file system's snapshots are hidden directories.
   */
  private List<Path> children(Path directory) {
    return Stream.ofNullable(directory.toFile().listFiles())
        .flatMap(Stream::of)
        .filter(child ->
            !child.getName().startsWith(".") && !WITHOUT_MESSAGES.contains(child.getName()))
        .map(File::toPath)
        .filter(child -> !mayHang(child.toAbsolutePath().normalize()))
        .filter(Files::isDirectory)
        .toList();
  }

  /** Compares only names. Any directory on the way to the archive can be its mount point. */
  private boolean mayHang(Path path) {
    return ignored.contains(path) || archive.filter(own -> own.startsWith(path)).isPresent();
  }

  private static Path real(Path path) throws IOException {
    return Files.exists(path) ? path.toRealPath() : path.toAbsolutePath().normalize();
  }
}
