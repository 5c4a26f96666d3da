package io.levee.activemq.lifecycle;

import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.BranchInfo;
import io.levee.store.CollectionInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes all messages before a broker starts. Scheduled ones stay, as they do with ActiveMQ's own
 * stores; where there are none all files go, and so does a store that is damaged. One that does not
 * open for another reason stays, and the broker does not start.
 *
 * <p>A store with an archive is emptied by commits. A new store would begin a second history at
 * each start, and retention never deletes that of another store.
 */
final class StartClean {

  private static final Logger LOG = LoggerFactory.getLogger(StartClean.class);
  private static final int PAGE = 100;

  private StartClean() {}

  /** Deletes what is in {@code storeDirectory}; {@code opening} opens the store that is there. */
  static void run(Path storeDirectory, boolean archived, Callable<MessageStore> opening)
      throws Exception {
    boolean emptied =
        StoreDirectory.hasIndex(storeDirectory)
            && emptiedInPlace(storeDirectory, archived, opening);
    if (!emptied) {
      delete(storeDirectory);
    }
  }

  /** Follows a symbolic link, because the store may be on another disk. */
  private static void delete(Path storeDirectory) throws IOException {
    try {
      if (Files.isDirectory(storeDirectory)) {
        for (Path file : DurableFiles.list(storeDirectory)) {
          // A former owner would take a new epoch of the same number for its own.
          if (!file.getFileName().toString().startsWith(Epoch.PREFIX)) {
            DurableFiles.deleteTree(file);
          }
        }
      } else {
        Files.deleteIfExists(storeDirectory);
      }
    } catch (IOException e) {
      throw new IOException(
          "Cannot delete %s: %s".formatted(storeDirectory.toAbsolutePath(), e), e);
    }
  }

  private static boolean emptiedInPlace(
      Path storeDirectory, boolean archived, Callable<MessageStore> opening) throws Exception {
    boolean hasJobs = true;
    try (MessageStore store = opening.call()) {
      List<CollectionInfo> collections = store.collections().list();
      hasJobs = collections.stream().anyMatch(StoredJobSchedulers::holdsJobs);
      boolean keepsHistory = archived && !MigrationNotes.isIncomplete(store);
      if (!keepsHistory && !hasJobs) {
        return false;
      }
      endBranches(store);
      store.destinations().forEach(info -> store.remove(info.destination()));
      store.topics().list().forEach(info -> store.topics().drop(info.name()));
      return true;
    } catch (IOException | StoreException e) {
      Throwable refusal = e instanceof StoreException ? e : e.getCause();
      if (!hasJobs && refusal instanceof StoreException full && full.code() == Code.DISK_FULL) {
        LOG.warn("Deleting the store's files, so its archive ends here: {}", e.getMessage());
        return false;
      }
      if (!(refusal instanceof StoreException damage) || damage.code() != Code.CORRUPT) {
        throw new IOException(
            "Cannot delete the messages in "
                + storeDirectory.toAbsolutePath()
                + ": "
                + e.getMessage(),
            e);
      }
      LOG.warn("Deleting scheduled messages too, because the store is corrupt: {}", e.getMessage());
      return false;
    }
  }

  private static void endBranches(MessageStore store) {
    List<BranchInfo> branches = store.dtx().list(0, PAGE).items();
    while (!branches.isEmpty()) {
      for (BranchInfo branch : branches) {
        if (branch.state() == BranchInfo.State.PREPARED) {
          store.dtx().rollback(branch.id());
        } else {
          store.dtx().forget(branch.id());
        }
      }
      branches = store.dtx().list(0, PAGE).items();
    }
  }
}
