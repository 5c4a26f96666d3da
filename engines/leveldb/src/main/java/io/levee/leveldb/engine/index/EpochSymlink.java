package io.levee.leveldb.engine.index;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.jni.AsciiAlias;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The path by which LevelDB reaches the store during one {@link Epoch}. It passes through a
 * symbolic link to the epoch's mark, so it stops resolving when the next epoch begins:
 *
 * <pre>
 *   levee.names.7 -> levee.epoch.7           store/levee.names.7/..  is the store
 *   levee.names.7 -> levee.former.7/names    store/levee.names.7/..  is a scratch directory
 * </pre>
 *
 * <p>LevelDB retries a failed flush forever, which blocks writes and close. The next owner
 * therefore redirects the old link to a scratch directory, where the flush succeeds harmlessly.
 * Writes are confirmed through the mark and not the link, so they stay fenced.
 */
public final class EpochSymlink {

  private static final Pattern LINK = Pattern.compile("levee\\.names\\.(\\d{1,18})");
  private static final Pattern ASIDE = Pattern.compile("levee\\.former\\.(\\d{1,18})");
  private static final String LINK_PREFIX = "levee.names.";
  private static final String ASIDE_PREFIX = "levee.former.";
  private static final String UNFINISHED = "levee.names.new";

  private final Epoch epoch;
  private final Path name; // null on a network mount, where the epoch's own directory fences
  private final Path aside;
  private AsciiAlias alias; // null unless file() needed one

  private EpochSymlink(Epoch epoch, Path name, Path aside) {
    this.epoch = epoch;
    this.name = name;
    this.aside = aside;
  }

  /** The name for {@code epoch}, which has just begun. */
  public static EpochSymlink of(Epoch epoch) throws IOException {
    if (epoch.isOnNetwork()) {
      return new EpochSymlink(epoch, null, null);
    }
    Path mark = epoch.mark();
    String number = mark.getFileName().toString().substring(Epoch.PREFIX.length());
    Path link = mark.resolveSibling(LINK_PREFIX + number);
    Path aside = mark.resolveSibling(ASIDE_PREFIX + number);
    try {
      boolean linked = FileSystemSupport.trySymbolicLink(link, mark.getFileName());
      return new EpochSymlink(epoch, linked ? link : mark, aside);
    } catch (FileAlreadyExistsException e) {
      return new EpochSymlink(epoch, mark, aside); // a copy of the store has left that name
    }
  }

  /**
   * Redirects the links of former epochs to scratch directories, and deletes those that were
   * redirected before. A former owner that is closing may delete the same files concurrently.
   */
  public static void redirectFormerLinks(Path directory) throws IOException {
    for (Map.Entry<Long, Path> each : NumberedFiles.in(directory, LINK).entrySet()) {
      Path link = each.getValue();
      Path aside = directory.resolve(ASIDE_PREFIX + each.getKey());
      // A copy that follows links makes directories of them.
      if (Files.exists(aside) || !Files.isSymbolicLink(link) || !redirect(link, aside)) {
        deleteAll(link);
      }
    }
    for (Map.Entry<Long, Path> aside : NumberedFiles.in(directory, ASIDE).entrySet()) {
      if (!Files.exists(directory.resolve(LINK_PREFIX + aside.getKey()), NOFOLLOW_LINKS)) {
        deleteIfPossible(aside.getValue());
      }
    }
  }

  /** Returns false if no link can be made, or its owner is deleting it concurrently. */
  private static boolean redirect(Path link, Path aside) throws IOException {
    Path unfinished = link.resolveSibling(UNFINISHED);
    try {
      Path place = Files.createDirectories(aside.resolve("names"));
      Files.deleteIfExists(unfinished);
      if (!FileSystemSupport.trySymbolicLink(unfinished, link.getParent().relativize(place))) {
        return false;
      }
      Files.move(unfinished, link, ATOMIC_MOVE);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Leftovers are harmless, and the next opening deletes them. */
  private static void deleteIfPossible(Path aside) {
    try {
      deleteAll(aside);
    } catch (IOException e) {
      return;
    }
  }

  private static void deleteAll(Path path) throws IOException {
    for (Path each : entries(path)) {
      deleteAll(each);
    }
    try {
      Files.deleteIfExists(path);
    } catch (DirectoryNotEmptyException e) {
      deleteAll(path); // LevelDB created a table meanwhile
    }
  }

  private static List<Path> entries(Path path) throws IOException {
    if (!Files.isDirectory(path, NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (Stream<Path> found = Files.list(path)) {
      return found.toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /** The store's directory by way of the link. */
  public Path fencedPath() {
    return name == null ? epoch.fencedPath() : name.resolve("..");
  }

  /** The directory to open the index in. It is valid until {@link #release}. */
  File file(IndexType type) throws IOException {
    if (alias == null && AsciiAlias.isNeeded(fencedPath(), type)) {
      alias = AsciiAlias.of(epoch.mark().getParent());
    }
    return new UnresolvedFile(nativePath());
  }

  /** The message of {@code e}, with this epoch's indirect paths replaced by {@code directory}. */
  String plainMessage(Exception e, Path directory) {
    return String.valueOf(e.getMessage())
        .replace(epoch.fencedPath().toString(), directory.toString())
        .replace(nativePath().toString(), directory.toString());
  }

  /** An alias replaces only the store's directory, so the path still passes through the link. */
  private Path nativePath() {
    if (alias == null) {
      return fencedPath();
    }
    return name == null
        ? alias.path().resolve(epoch.files().getFileName())
        : alias.path().resolve(name.getFileName()).resolve("..");
  }

  /** Removes the link and the alias once LevelDB is closed. The next opening deletes leftovers. */
  public void release() {
    try {
      if (alias != null) {
        alias.close();
      }
      if (name == null) {
        return;
      }
      if (Files.isSymbolicLink(name)) {
        Files.deleteIfExists(name);
      }
    } catch (IOException e) {
      return;
    }
    deleteIfPossible(aside);
  }

  /** Keeps leveldbjni from canonicalising the path, which would bypass the link. */
  private static final class UnresolvedFile extends File {
    private static final long serialVersionUID = 1L;

    UnresolvedFile(Path path) {
      super(path.toString());
    }

    @Override
    public String getCanonicalPath() {
      return getPath();
    }
  }
}
