package io.levee.activemq.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes KahaDB refuse a directory, without changing the contents of its files.
 *
 * <p>KahaDB opens its highest journal for writing before it reads or writes anything else, unless
 * that journal's size is 0. So the highest possible journal becomes a marker that has a size and
 * cannot be opened. That is the first of these that works, and it appears in one step, by a rename:
 *
 * <ol>
 *   <li>a symbolic link to a directory whose name is the reason, which KahaDB's error then shows
 *   <li>a directory
 *   <li>a read-only file, for Windows and SMB, where a directory has no size
 * </ol>
 *
 * <p>The journals are then renamed, so that a copy of the store that lacks the marker delivers
 * nothing either. No marker works where directories have no size and root may write to any file.
 * There a directory takes the name of the first journal, which KahaDB then cannot create.
 *
 * <p>Renaming the directory would let a broker create an empty one, and an unusable lock file would
 * make it wait forever.
 */
final class JournalBlocker {

  /** The markers to try, best first, before the read-only file. */
  enum Marker {
    SYMBOLIC_LINK,
    DIRECTORY
  }

  static final String LINK = "db-" + Integer.MAX_VALUE + ".log";
  static final String SET_ASIDE = ".retired";
  static final String NOTICE = "RETIRED-messages-moved-to-Levee-see-README-inside";

  /** In the notice of a directory that had no store when it was blocked. */
  static final String UNUSED = "never-used";

  static final String README = "README.txt";
  static final String UNFINISHED = "RETIRED-unfinished";
  private static final byte[] FILE_CONTENT = ("See " + NOTICE + "\n").getBytes(UTF_8);

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private JournalBlocker() {}

  /** Blocks {@code directory}, which may be missing, and each store of its mKahaDB. */
  static void block(FormerDirectory directory, Path target) throws IOException {
    block(directory, target, List.of(Marker.values()));
  }

  static void block(FormerDirectory directory, Path target, List<Marker> markers)
      throws IOException {
    for (Path store : directory.outsideStores()) {
      // With its own notice, as it may be on another disk.
      block(new FormerDirectory(store), target, markers);
    }
    Path root = Files.createDirectories(directory.path()).toRealPath();
    Path notice = Files.createDirectories(root.resolve(NOTICE));
    String readme =
        """
        This broker's messages are in the Levee store in %s.
        KahaDB refuses to start here, because it would deliver old messages again, or none at all.

        Most likely conf/activemq.xml was replaced, for example by an upgrade of ActiveMQ.
        Put back the configuration with Levee's persistenceAdapter.

        To use KahaDB again, see "Roll back to KahaDB" and "Undo the retirement" in levee/docs/rollback.md.
        """
            .formatted(target);
    DurableFiles.sync(Files.writeString(notice.resolve(README), readme));
    DurableFiles.sync(notice);
    DurableFiles.sync(root);
    if (root.getParent() != null) {
      DurableFiles.sync(root.getParent());
    }
    for (Path store : directory.stores()) {
      if (!store.equals(directory.path())) {
        mark(store.toRealPath(), notice, markers);
      }
    }
    mark(root, notice, markers); // last, so that it stands for all
  }

  /** Whether {@code directory} has a marker, even one that a copy has made ineffective. */
  static boolean isBlocked(Path directory) {
    Path journal = directory.resolve(LINK);
    return Files.isDirectory(journal) || journal.toFile().length() == FILE_CONTENT.length;
  }

  /**
   * Blocks the other directories that are retired with a source. In {@code data/kahadb}, ActiveMQ's
   * own {@code activemq.xml} would start an empty broker. The scheduler's would fire its old jobs
   * again after a rollback.
   *
   * <p>One that holds another store is not blocked. {@code broker} may be null.
   */
  static void blockOthers(BrokerService broker, Path storeDirectory) {
    if (broker == null) {
      return;
    }
    try {
      blockScheduler(broker, storeDirectory);
      blockDefault(
          broker.getDataDirectoryFile().toPath().toAbsolutePath().resolve("kahadb"),
          storeDirectory);
    } catch (IOException e) { // where a marker cannot be written, KahaDB cannot write either
      LOG.warn("Cannot retire the scheduler's or the default KahaDB directory: {}", e.toString());
    }
  }

  /**
   * Blocks the unused {@code data/kahadb} of an installation, in which the {@code activemq.xml} of
   * an upgrade would start an empty broker. An embedded broker has no such configuration.
   */
  static void blockUnused(Path storeDirectory) {
    String data = System.getProperty("activemq.data", "");
    if (data.isEmpty() || System.getProperty("activemq.conf") == null) {
      return;
    }
    Path path = Path.of(data, "kahadb").toAbsolutePath();
    try {
      if (!isBlocked(path) && !holdsStore(path, storeDirectory)) {
        DurableFiles.sync(
            Files.writeString(Files.createDirectories(path.resolve(NOTICE)).resolve(UNUSED), ""));
        block(new FormerDirectory(path), storeDirectory);
      }
    } catch (IOException e) { // where a marker cannot be written, KahaDB cannot write either
      LOG.warn("Cannot block the default KahaDB directory: {}", e.toString());
    }
  }

  /** Whether {@code directory} is blocked because a store's messages are elsewhere. */
  static boolean isRetired(Path directory) throws IOException {
    return isBlocked(directory)
        && (Files.notExists(directory.resolve(NOTICE).resolve(UNUSED))
            || new FormerDirectory(directory).isUsed());
  }

  private static boolean holdsStore(Path path, Path storeDirectory) throws IOException {
    return new FormerDirectory(path).isUsed()
        || storeDirectory.normalize().startsWith(path.normalize());
  }

  private static void blockScheduler(BrokerService broker, Path storeDirectory) throws IOException {
    Optional<FormerDirectory> jobs = UnreadJournals.scheduler(broker);
    if (jobs.isPresent()
        && !isBlocked(jobs.get().path())
        && jobs.get().target().isPresent()
        // A jobSchedulerStore of the user's may go on using that directory.
        && (!broker.isSchedulerSupport()
            || broker.getJobSchedulerStore() instanceof StoredJobSchedulers)) {
      block(jobs.get(), storeDirectory);
    }
  }

  private static void blockDefault(Path path, Path storeDirectory) throws IOException {
    if (isBlocked(path)) {
      return;
    }
    if (holdsStore(path, storeDirectory)) {
      LOG.warn(
          "{} holds another store and is not retired. ActiveMQ's default configuration would start on it.",
          path);
    } else {
      block(new FormerDirectory(path), storeDirectory);
    }
  }

  private static void mark(Path store, Path notice, List<Marker> markers) throws IOException {
    Path journal = store.resolve(LINK);
    if (Files.exists(journal, NOFOLLOW_LINKS) && !isBlocked(store)) {
      throw new IOException("%s is in the way. Move it away.".formatted(journal));
    }
    if (!stopsKahaDb(journal)) {
      Path marker = prepare(store, notice, markers);
      delete(journal);
      Files.move(marker, journal, ATOMIC_MOVE);
      DurableFiles.sync(store); // without the marker, KahaDB would rebuild its index from nothing
    }
    setJournalsAside(store);
    DurableFiles.sync(store);
  }

  private static Path prepare(Path store, Path notice, List<Marker> markers) throws IOException {
    Path unfinished = store.resolve(UNFINISHED);
    delete(unfinished);
    for (Marker marker : markers) {
      if (create(marker, unfinished, notice) && stopsKahaDb(unfinished)) {
        return unfinished;
      }
      delete(unfinished);
    }
    DurableFiles.sync(Files.write(unfinished, FILE_CONTENT));
    if (unfinished.toFile().setReadOnly() && stopsKahaDb(unfinished)) {
      return unfinished;
    }
    delete(unfinished);
    setJournalsAside(store);
    Files.createDirectories(store.resolve("db-1.log"));
    DurableFiles.sync(store);
    return Files.createDirectory(unfinished); // for isBlocked; KahaDB skips it
  }

  private static boolean create(Marker marker, Path path, Path notice) throws IOException {
    return switch (marker) {
      case SYMBOLIC_LINK ->
          FileSystemSupport.trySymbolicLink(path, path.getParent().relativize(notice));
      case DIRECTORY -> Files.isDirectory(Files.createDirectory(path));
    };
  }

  private static void setJournalsAside(Path store) throws IOException {
    for (Path journal : FormerDirectory.journals(store)) {
      if (!journal.toString().endsWith(SET_ASIDE)) {
        Files.move(journal, journal.resolveSibling(journal.getFileName() + SET_ASIDE));
      }
    }
  }

  /** Makes the calls that KahaDB makes. */
  private static boolean stopsKahaDb(Path journal) throws IOException {
    if (journal.toFile().length() == 0) {
      return false;
    }
    try {
      new RandomAccessFile(journal.toFile(), "rw").close();
      return false;
    } catch (FileNotFoundException refused) {
      return true;
    }
  }

  /** Unlike {@link Files#delete}, a {@code File} deletes what is read-only on Windows. */
  private static void delete(Path marker) throws IOException {
    if (!marker.toFile().delete()) {
      DurableFiles.deleteTree(marker); // a copy that follows links makes a tree of one
    }
  }
}
