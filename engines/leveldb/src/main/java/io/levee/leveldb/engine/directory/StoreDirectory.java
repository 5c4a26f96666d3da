package io.levee.leveldb.engine.directory;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The directory of one store, and the files that it may contain:
 *
 * <pre>
 *   FORMAT-2                                     names the storage format
 *   FORMAT-2-ROCKSDB                             marks a RocksDB index
 *   segment-n  levee.tail  levee.spare.n         the commit log
 *   CURRENT  MANIFEST-n  n.log  n.sst            the index
 *   n.mirror  n.values                           format 1 only, until they are migrated
 *   LOCK  LOG  LOG.old  n.dbtmp  lost            the index's, without data
 *   OPTIONS-n  LOG.old.n                         RocksDB's, without data
 *   levee.creating                               a store is being created here
 *   levee.closed                                 the files' lengths at a clean close
 *   levee.lock  levee.ballast  levee.native/     Levee's, without data
 *   levee.epoch.n  levee.names.n  levee.former.n fencing; see Epoch and EpochSymlink
 *   owner-n/                                     on a network mount, the log and the index of a
 *                                                store that is open or was killed; see OwnerDirectory
 *   lost+found  .*                               the file system's
 * </pre>
 *
 * <p>LevelDB creates a database wherever it finds no {@code CURRENT}, and deletes any tables there.
 * So this class, and not LevelDB, decides whether to create a store.
 */
public final class StoreDirectory {

  /** The file that records where the commit log ends. */
  public static final String TAIL = "levee.tail";

  /** The subdirectory in which a restore or a copy builds the store. */
  public static final String INCOMPLETE_COPY = "incomplete-copy";

  /** The subdirectory in which a repair builds the store. */
  public static final String INCOMPLETE_REPAIR = "REPAIR-INCOMPLETE";

  /**
   * Format 1 does not know this name, so it refuses the directory before it changes anything. The
   * file is written once, because an archive tells the store from its copies by that inode.
   */
  public static final String FORMAT = "FORMAT-2";

  /** Releases without RocksDB refuse a directory with this name in the same way. */
  private static final String ROCKSDB = FORMAT + "-ROCKSDB";

  /** The names of a backup's pieces. */
  public static final Pattern PIECE_NAME = Pattern.compile("[0-9a-f]{64}-[0-9a-f]{8}");

  private static final Pattern ROCKSDB_NOTES =
      Pattern.compile("OPTIONS-\\d+(?:\\.dbtmp)?|LOG\\.old\\.\\d+");
  private static final Pattern OTHER_FORMAT = Pattern.compile("FORMAT-\\d+");
  private static final Pattern DATA =
      Pattern.compile(
          "CURRENT|MANIFEST-\\d+|\\d+\\.(?:log|mirror|sst|ldb|values)|segment-\\d+|"
              + FORMAT
              + "|"
              + ROCKSDB);
  private static final Pattern WITHOUT_DATA =
      Pattern.compile(
          "LOCK|LOG|LOG\\.old|\\d+\\.dbtmp|lost|levee\\..*|lost\\+found|\\..*|"
              + ROCKSDB_NOTES.pattern()
              + "|"
              + OwnerDirectory.NAME.pattern());
  private static final Pattern OWN_MARKS =
      Pattern.compile("FORMAT-\\d+|LOCK|levee\\.(?:lock|epoch\\.\\d+)");
  private static final String CREATING = "levee.creating";
  private static final String REPAIRING = "repair-in-progress";

  private final Path path;

  /** Empty until the store is locked, because its owner may be moving the files. */
  private final Optional<Path> files;

  private StoreDirectory(Path path) {
    this(path, Optional.empty());
  }

  private StoreDirectory(Path path, Optional<Path> files) {
    this.path = path;
    this.files = files;
  }

  /**
   * Returns the directory at {@code path}. Creates it and its parents if they are missing, and
   * closes it to other users unless it holds a store.
   */
  public static StoreDirectory at(Path path) throws IOException {
    refuseFile(path);
    refuseBackup(path);
    Files.createDirectories(path);
    StoreDirectory directory =
        new StoreDirectory(path.toRealPath()).withoutPendingWork().withoutForeignFiles();
    if (!holdsStore(path)) {
      PrivateFiles.requirePrivate(path);
    }
    return directory;
  }

  /** Returns the directory at {@code path}, which must hold a store. Changes nothing. */
  public static StoreDirectory existing(Path path) throws IOException {
    refuseFile(path);
    refuseBackup(path);
    StoreDirectory directory = Files.exists(path) ? new StoreDirectory(path.toRealPath()) : null;
    if (directory == null
        || directory.withoutPendingWork().isUnfinished()
        || directory.names(DATA).isEmpty()) {
      throw new EngineException(
          Code.DIRECTORY, "there is no Levee store in " + path + "; check the path");
    }
    return directory.withoutForeignFiles();
  }

  /**
   * Whether {@code path} holds a store of any format, even a damaged or unfinished one. Copies of a
   * few store files in a directory of other files do not count.
   */
  public static boolean holdsStore(Path path) throws IOException {
    if (!Files.isDirectory(path) || !Files.isReadable(path)) {
      return hasIndex(path) && Files.exists(path.resolve(DirectoryLock.FILE));
    }
    boolean data = false;
    boolean marked = false;
    boolean foreign = false;
    boolean owned = false;
    for (String name : TargetChecks.entries(path)) {
      if (List.of(INCOMPLETE_COPY, INCOMPLETE_REPAIR, REPAIRING, ImportMarker.FILE, CREATING)
          .contains(name)) {
        data = true;
      } else if (DATA.matcher(name).matches() && Files.isRegularFile(path.resolve(name))) {
        data |= !name.endsWith(".log"); // other programs number their logs too
      } else {
        foreign |= !WITHOUT_DATA.matcher(name).matches();
      }
      owned |= isOwnerDirectory(name);
      marked |= OWN_MARKS.matcher(name).matches();
    }
    return (data && (marked || !foreign)) || (marked && owned);
  }

  /** Whether {@code path} holds a backup, even an incomplete one, and no store. */
  public static boolean holdsBackup(Path path) throws IOException {
    return hasBackupFiles(path) && !holdsStore(path);
  }

  /**
   * Whether {@code path} has a backup's manifest, a piece, or the files of a backup that has just
   * begun.
   */
  public static boolean hasBackupFiles(Path path) throws IOException {
    Path pieces = path.resolve("pieces");
    if (Files.exists(path.resolve("backup.manifest"))) {
      return true;
    }
    return Files.isDirectory(pieces)
        && (Files.exists(path.resolve(DirectoryLock.FILE))
            || DurableFiles.list(pieces).stream()
                .anyMatch(file -> PIECE_NAME.matcher(file.getFileName().toString()).matches()));
  }

  /** Refuses a backup or an archive where a store is needed. */
  public static void refuseBackup(Path path) throws IOException {
    ArchiveDirectory.refuseAsStore(path);
    if (holdsBackup(path)) {
      throw new EngineException(
          Code.DIRECTORY,
          "%1$s is a backup, not a store. Run 'levee restore %1$s NEWDIR' to make a store from it."
              .formatted(path));
    }
  }

  /** Whether a store creates files of this name. */
  public static boolean isStoreFile(String name) {
    return DATA.matcher(name).matches()
        || (WITHOUT_DATA.matcher(name).matches()
            && !name.startsWith(".")
            && !name.equals("lost+found"));
  }

  private static void refuseFile(Path path) {
    PrivateFiles.requireReadable(path);
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw new EngineException(Code.DIRECTORY, path + " is not a directory");
    }
  }

  public Path path() {
    return path;
  }

  /** Returns this directory with the files where the owner of {@code epoch} keeps them. */
  public StoreDirectory ownedBy(Epoch epoch) {
    return new StoreDirectory(path, Optional.of(epoch.files()));
  }

  /** This store for a process that has locked it for reading. */
  public StoreDirectory forReading() throws IOException {
    return new StoreDirectory(path, Optional.of(filesForReading(path)));
  }

  /** As {@link #files}, for a process that has locked the store in {@code path} for reading. */
  public static Path filesForReading(Path path) throws IOException {
    return OwnerDirectory.locate(path);
  }

  /** The directory that holds the log and the index. Known only for a locked store. */
  public Path files() {
    return files.orElseThrow();
  }

  /** The entries of the store in {@code path} and of its owner directories. Needs no lock. */
  public static List<Path> entries(Path path) throws IOException {
    return new StoreDirectory(path).entries();
  }

  private List<Path> entries() throws IOException {
    List<Path> found = new ArrayList<>(DurableFiles.list(path));
    for (Path owner : files.isPresent() ? List.of(files()) : OwnerDirectory.in(path).values()) {
      if (!owner.equals(path)) {
        found.addAll(OwnerDirectory.entries(owner));
      }
    }
    return found;
  }

  /** Whether {@code path} is itself the directory of a store that has been created. */
  public static boolean hasIndex(Path path) {
    String[] owners = path.toFile().list((parent, name) -> isOwnerDirectory(name));
    return Files.exists(path.resolve("CURRENT"))
        || Files.exists(path.resolve(FORMAT))
        || (owners != null && owners.length > 0 && Files.exists(path.resolve(DirectoryLock.FILE)));
  }

  /** Whether a subdirectory of this name holds the log and the index on a network mount. */
  public static boolean isOwnerDirectory(String name) {
    return OwnerDirectory.NAME.matcher(name).matches();
  }

  static boolean isData(Path file) {
    return DATA.matcher(file.getFileName().toString()).matches();
  }

  /**
   * Whether a new store must be created here. First deletes the files of an interrupted creation,
   * which cannot hold an acknowledged commit.
   */
  public boolean isFresh() throws IOException {
    if (isUnfinished()) {
      removeUnfinishedCreation();
    }
    requireCurrentFile();
    return names(DATA).isEmpty();
  }

  /** Refuses data without the file {@code CURRENT}. */
  public void requireCurrentFile() throws IOException {
    List<String> data = names(DATA);
    if (!data.isEmpty() && !data.contains("CURRENT")) {
      throw new EngineException(
          Code.CORRUPT,
          files().resolve("CURRENT")
              + " is missing beside "
              + data.get(0)
              + "; put it back if you can");
    }
  }

  /** Whether the store here, which exists, still has storage format 1. */
  public boolean isFormat1() throws IOException {
    return !Files.exists(path.resolve(FORMAT)) && names(NumberedFiles.SEGMENT).isEmpty();
  }

  /** Durably marks the store as format 2 with an index of {@code type}. */
  public static void markFormat(Epoch epoch, IndexType type) throws IOException {
    Path fencedPath = epoch.fencedDirectory();
    epoch.confirm();
    if (type == IndexType.ROCKSDB) {
      mark(fencedPath.resolve(ROCKSDB), "This Levee store has a RocksDB index. Keep this file.\n");
    } else {
      for (Path file : DurableFiles.list(epoch.fencedPath())) {
        if (ROCKSDB_NOTES.matcher(file.getFileName().toString()).matches()) {
          Files.delete(file);
        }
      }
      if (Files.deleteIfExists(fencedPath.resolve(ROCKSDB))) {
        DurableFiles.sync(fencedPath);
      }
    }
    mark(
        fencedPath.resolve(FORMAT),
        "Levee storage format 2. Older releases cannot open this store.\n");
  }

  private static void mark(Path marker, String text) throws IOException {
    if (!Files.exists(marker)) {
      Files.writeString(marker, text);
      DurableFiles.sync(marker);
      DurableFiles.sync(marker.getParent());
    }
  }

  /**
   * The index that the store in {@code directory} is marked with. This works on a damaged store. An
   * opening goes by the manifest instead, and corrects the mark after an interrupted conversion.
   */
  public static IndexType recordedIndex(Path directory) {
    return Files.exists(directory.resolve(ROCKSDB)) ? IndexType.ROCKSDB : IndexType.LEVELDB;
  }

  /** Durably marks the store as being created. */
  public void beginCreation() throws IOException {
    Files.write(files().resolve(CREATING), new byte[0]);
    DurableFiles.sync(files());
  }

  /** Durably marks the store as created, and syncs its parent directories. */
  public void endCreation() throws IOException {
    for (Path parent = path.getParent(); parent != null; parent = parent.getParent()) {
      DurableFiles.syncIfPossible(parent);
    }
    Files.delete(files().resolve(CREATING));
    DurableFiles.sync(files());
  }

  /** Whether a creation was interrupted here. Throws if the directory holds data nevertheless. */
  private boolean isUnfinished() throws IOException {
    List<Path> entries = entries();
    Optional<Path> marker = entries.stream().filter(file -> file.endsWith(CREATING)).findAny();
    if (marker.isEmpty()) {
      return false;
    }
    for (Path file : entries) {
      String name = file.getFileName().toString();
      if (NumberedFiles.TABLE.matcher(name).matches()
          || NumberedFiles.SEGMENT.matcher(name).matches()
          || (NumberedFiles.LOG.matcher(name).matches() && holdsBytes(file))) {
        throw new EngineException(
            Code.CORRUPT,
            marker.get()
                + " marks this store as incomplete, but "
                + name
                + " holds data; delete the marker to keep the store");
      }
    }
    return true;
  }

  private void removeUnfinishedCreation() throws IOException {
    Files.deleteIfExists(files().resolve("levee.closed")); // before the files that it lists
    for (Path file : entries()) {
      if (isData(file)) {
        Files.delete(file);
      }
    }
  }

  /** Whether a file holds anything but the zeros that LevelDB reserves. */
  private static boolean holdsBytes(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] part = new byte[1 << 16];
      for (int read = in.read(part); read >= 0; read = in.read(part)) {
        for (int i = 0; i < read; i++) {
          if (part[i] != 0) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private StoreDirectory withoutPendingWork() {
    Path parent = path.getParent();
    if (parent != null
        && isOwnerDirectory(path.getFileName().toString())
        && Files.exists(parent.resolve(FORMAT))) { // it has no lock of its own
      throw new EngineException(
          Code.DIRECTORY, path + " is part of a store; use " + parent + " instead");
    }
    if (Files.exists(path.resolve(REPAIRING))) {
      throw new EngineException(
          Code.DIRECTORY,
          "a broker was interrupted while repairing the store in "
              + path
              + "; start the broker again to finish the repair");
    }
    if (Files.exists(path.resolve(INCOMPLETE_COPY))) {
      throw new EngineException(
          Code.DIRECTORY,
          ("%s holds %s: a restore or copy into it is running or was interrupted. If it was"
                  + " interrupted, delete the whole target directory and restore again")
              .formatted(path, INCOMPLETE_COPY));
    }
    if (Files.exists(path.resolve(INCOMPLETE_REPAIR))) {
      throw new EngineException(
          Code.DIRECTORY,
          ("%s holds %s: a repair into it is running or was interrupted. If it was interrupted,"
                  + " delete the whole target directory and repair the damaged store again")
              .formatted(path, INCOMPLETE_REPAIR));
    }
    return this;
  }

  private StoreDirectory withoutForeignFiles() throws IOException {
    for (Path file : DurableFiles.list(path)) {
      String name = file.getFileName().toString();
      if (OTHER_FORMAT.matcher(name).matches() && !name.equals(FORMAT)) {
        throw new EngineException(
            Code.DIRECTORY,
            path + " has storage " + name + "; open it with the release of Levee that wrote it");
      }
      if (name.equals(ImportMarker.FILE)) {
        ImportMarker.requireClaimed(path);
      } else if (!isData(file)
          && !WITHOUT_DATA.matcher(name).matches()
          && !FileSystemSupport.isDeletedWhileOpen(file)) {
        throw new EngineException(
            Code.DIRECTORY,
            path
                + " holds "
                + name
                + ", which is not a store file; give the store its own directory");
      }
    }
    return this;
  }

  private List<String> names(Pattern pattern) throws IOException {
    return entries().stream()
        .map(file -> file.getFileName().toString())
        .filter(pattern.asMatchPredicate())
        .sorted()
        .toList();
  }
}
