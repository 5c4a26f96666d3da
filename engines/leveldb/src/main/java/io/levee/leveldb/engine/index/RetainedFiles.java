package io.levee.leveldb.engine.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Hard links to the logs, tables and manifest of an open LevelDB index, kept by its {@link
 * ManifestGuard}. They hold the last state that is known to be synced, and every log since. If a
 * power cut takes the manifest back to before files that LevelDB has deleted, the next opening
 * falls back to that state. Not thread-safe.
 */
public final class RetainedFiles {

  public static final String DIRECTORY = "levee.retained";

  private static final String MANIFEST = "MANIFEST-";
  private static final String NEW_CURRENT = "levee.current";
  private static final Pattern INDEX_FILE =
      Pattern.compile("\\d{1,18}\\.(?:log|sst|ldb)|MANIFEST-\\d{1,18}");

  private final Path store;
  private final Path links;

  /** Sorted, so that older logs are released first and the remaining ones have no gap. */
  private final SortedSet<String> linked = new TreeSet<>();

  private RetainedFiles(Path store) {
    this.store = store;
    this.links = store.resolve(DIRECTORY);
  }

  /** Drops the links of an earlier opening. The index's own files must be complete. */
  static RetainedFiles startOver(Path store) throws IOException {
    RetainedFiles files = new RetainedFiles(store);
    files.releaseAll();
    return files;
  }

  Set<String> listIndexFiles() throws IOException {
    Set<String> names = new HashSet<>();
    for (Path file : DurableFiles.list(store)) {
      String name = file.getFileName().toString();
      if (linked.contains(name) || INDEX_FILE.matcher(name).matches()) {
        names.add(name);
      }
    }
    return names;
  }

  /** Links those of {@code names} that have no link yet. Returns false if one has been deleted. */
  boolean retain(Set<String> names) throws IOException {
    if (linked.containsAll(names)) {
      return true;
    }
    if (!Files.isDirectory(links)) {
      linked.clear(); // in case an operator has deleted them
      Files.createDirectory(links);
    }
    boolean all = true;
    for (String name : names) {
      all &= linked.contains(name) || link(name);
    }
    DurableFiles.sync(links);
    return all;
  }

  private boolean link(String name) throws IOException {
    try {
      if (!FileSystemSupport.tryHardLink(links.resolve(name), store.resolve(name))) {
        throw new IOException("the file system refuses a hard link to " + name);
      }
      return linked.add(name);
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  boolean areExactly(Set<String> names) {
    return linked.equals(names);
  }

  /** The file numbers of the links, apart from those called {@code names}. */
  Set<Long> numbersWithout(Set<String> names) {
    return linked.stream()
        .filter(name -> !names.contains(name))
        .map(RetainedFiles::number)
        .collect(Collectors.toSet());
  }

  private static long number(String name) {
    return name.startsWith(MANIFEST)
        ? Long.parseLong(name.substring(MANIFEST.length()))
        : Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  /** Puts back the missing files that the current manifest needs, and returns their names. */
  List<String> restoreNeeded() throws IOException {
    // Listed first: LevelDB deletes a file only after the manifest has dropped it.
    List<String> missing =
        linked.stream().filter(name -> !Files.exists(store.resolve(name))).toList();
    String current = Files.readString(store.resolve("CURRENT"), ISO_8859_1).strip();
    Path file = missing.contains(current) ? links.resolve(current) : store.resolve(current);
    Manifest manifest =
        readable(() -> Manifest.readFile(file))
            .orElseThrow(() -> new IOException(current + " is damaged"));
    List<String> restored = new ArrayList<>();
    for (String name : missing) {
      boolean needed =
          name.endsWith(".log")
              ? manifest.needsLog(number(name))
              : name.equals(current) || manifest.tables().containsKey(number(name));
      if (needed) {
        Files.createLink(store.resolve(name), links.resolve(name));
        DurableFiles.sync(store);
        restored.add(name);
      }
    }
    return restored;
  }

  void releaseAllBut(Set<String> names) throws IOException {
    for (String name : List.copyOf(linked)) {
      if (!names.contains(name)) {
        Files.deleteIfExists(links.resolve(name));
        linked.remove(name);
      }
    }
  }

  void releaseAll() throws IOException {
    DurableFiles.deleteTree(links);
    linked.clear();
  }

  /** Whether {@code store} has links, which means that it was not closed cleanly. */
  public static boolean exist(Path store) {
    return Files.isDirectory(store.resolve(DIRECTORY));
  }

  /** The files named {@code name} in {@code store}, and the retained ones that it no longer has. */
  public static SortedMap<Long, Path> with(Path store, Pattern name) throws IOException {
    SortedMap<Long, Path> files =
        exist(store) ? NumberedFiles.in(store.resolve(DIRECTORY), name) : new TreeMap<>();
    files.putAll(NumberedFiles.in(store, name));
    return files;
  }

  /** The retained tables and logs that are not just second names of the store's own. */
  static List<Path> copies(Path store) throws IOException {
    List<Path> copies = new ArrayList<>();
    for (Path file : exist(store) ? DurableFiles.list(store.resolve(DIRECTORY)) : List.<Path>of()) {
      Path own = store.resolve(file.getFileName());
      if (!NumberedFiles.MANIFEST.matcher(file.getFileName().toString()).matches()
          && !(Files.exists(own) && Files.isSameFile(own, file))) {
        copies.add(file);
      }
    }
    return copies;
  }

  /**
   * Returns the manifest to use if the current one is unreadable or needs a file that only the
   * links have. Changes no file.
   */
  static Optional<Manifest> fallback(Path store) throws IOException {
    if (!exist(store)) {
      return Optional.empty();
    }
    List<Manifest> candidates = new ArrayList<>();
    readable(() -> Manifest.read(store)).ifPresent(candidates::add);
    Set<Long> ownTables = NumberedFiles.in(store, NumberedFiles.TABLE).keySet();
    Set<Long> ownLogs = NumberedFiles.in(store, NumberedFiles.LOG).keySet();
    if (!candidates.isEmpty()
        && candidates.get(0).withoutAbandonedEdits(ownTables).hasFiles(ownTables, ownLogs)) {
      return Optional.empty();
    }
    for (Path file : NumberedFiles.in(store.resolve(DIRECTORY), NumberedFiles.MANIFEST).values()) {
      readable(() -> Manifest.readFile(file)).ifPresent(candidates::add);
    }
    Set<Long> tables = with(store, NumberedFiles.TABLE).keySet();
    Set<Long> logs = with(store, NumberedFiles.LOG).keySet();
    return candidates.stream()
        .flatMap(manifest -> manifest.oldestStateWith(tables, logs).stream())
        .findFirst();
  }

  private interface ManifestReader {
    Manifest read() throws IOException;
  }

  /** Validation reports the damage if there is no other manifest. */
  private static Optional<Manifest> readable(ManifestReader reader) throws IOException {
    try {
      return Optional.of(reader.read());
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.CORRUPT) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Puts back those of {@code files} that only the links have, and makes {@code manifest} current.
   */
  static void restore(Path store, List<Path> files, Path manifest) throws IOException {
    for (Path file : files) {
      Path own = store.resolve(file.getFileName());
      if (!Files.exists(own)) {
        Path link = store.resolve(DIRECTORY).resolve(file.getFileName());
        if (!FileSystemSupport.tryHardLink(own, link)) { // the store was copied to such a disk
          Files.move(link, own, ATOMIC_MOVE);
        }
      }
    }
    Path current = store.resolve(NEW_CURRENT);
    Files.writeString(current, manifest.getFileName() + "\n", ISO_8859_1);
    DurableFiles.sync(current);
    DurableFiles.sync(store);
    Files.move(current, store.resolve("CURRENT"), ATOMIC_MOVE);
    DurableFiles.sync(store);
  }
}
