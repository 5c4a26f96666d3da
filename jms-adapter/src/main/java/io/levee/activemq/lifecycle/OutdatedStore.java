package io.levee.activemq.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.migration.UnusedCopy;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker from a store whose messages have gone back to KahaDB, by a rollback or because the
 * broker returned to the source of an unused copy. A second migration sets such a store aside.
 */
public final class OutdatedStore {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private OutdatedStore() {}

  /** Call before the store is opened, with its lock. {@code broker} may be null. */
  public static void refuseOrSetAside(StartSettings settings, BrokerService broker, boolean wipes)
      throws IOException {
    Path store = settings.storeDirectory();
    Optional<PersistenceAdapter> former = settings.copyFrom();
    UnusedCopy unused = new UnusedCopy(store);
    Path rolledBack = store.resolveSibling(BrokerLayout.ROLLED_BACK_FILE);
    if (Files.exists(rolledBack)) {
      if (former.isEmpty() || !isTheRollback(former.get(), rolledBack)) {
        refuseIfRolledBack(store);
      }
      setAside(store);
      unused.end();
      Files.delete(rolledBack);
      DurableFiles.sync(store.getParent());
    } else if (wipes || (former.isEmpty() && !settings.retireCopyFrom().orElse(true))) {
      unused.end();
    } else if (former.isEmpty()) {
      unused.retireSource(broker);
    } else if (unused.isOutdatedBy(former.get(), broker)) {
      setAside(store);
    }
  }

  /** A trial export is outdated while the rollback's own KahaDB is still where it was written. */
  private static boolean isTheRollback(PersistenceAdapter former, Path marker) throws IOException {
    File written = new File(target(marker));
    return UnusedCopy.isRollback(former)
        && (!written.exists()
            || Files.isSameFile(written.toPath(), former.getDirectory().toPath()));
  }

  private static String target(Path marker) throws IOException {
    return new String(Files.readAllBytes(marker), UTF_8).strip();
  }

  static void refuseIfRolledBack(Path store) throws IOException {
    Path marker = store.resolveSibling(BrokerLayout.ROLLED_BACK_FILE);
    if (Files.exists(marker)) {
      throw new IOException(
          ("The store in %s was rolled back to the KahaDB in %s, and would deliver its messages"
                  + " again. Nothing was changed. To migrate again, put that KahaDB into copyFrom."
                  + " If no broker has used it, you can instead delete it and the file %s.")
              .formatted(store, target(marker), marker));
    }
  }

  private static void setAside(Path store) throws IOException {
    if (ExpectedStore.isMissing(store, false)) {
      return;
    }
    Path aside = store;
    for (int number = 1; Files.exists(aside); number++) {
      aside = store.resolveSibling(BrokerLayout.STORE + ".outdated." + number);
    }
    try {
      Files.move(store, aside, ATOMIC_MOVE);
    } catch (IOException e) {
      throw new IOException(
          "Cannot rename the outdated store in %s: %s. Move its files away to migrate again."
              .formatted(store, e),
          e);
    }
    DurableFiles.sync(store.getParent());
    LOG.warn(
        "Migrating again, because the broker has gone back to the store in copyFrom. The outdated"
            + " store is now {}. Delete it once you have checked the queues.",
        aside);
  }
}
