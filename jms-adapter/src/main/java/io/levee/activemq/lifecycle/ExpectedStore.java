package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.migration.StoreCopy;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.files.ArchivedBrokers;
import io.levee.leveldb.engine.StoreRecords;
import io.levee.leveldb.engine.directory.Epoch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.util.IOHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a broker that finds no store may create one, and records that it has one. */
public final class ExpectedStore {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** A hanging archive must not stop the broker. */
  private static final long ARCHIVE_SECONDS = 20;

  private final StartSettings settings;
  private final BrokerService broker;
  private final StoreRecords records;
  private final boolean wipes;

  /** {@code broker} may be null. {@code wipes} is its {@code deleteAllMessagesOnStartup}. */
  public ExpectedStore(StartSettings settings, BrokerService broker, boolean wipes) {
    this.settings = settings;
    this.broker = broker;
    this.records = recordsOf(broker, settings.storeDirectory());
    this.wipes = wipes;
  }

  private static StoreRecords recordsOf(BrokerService broker, Path store) {
    if (broker == null) {
      return StoreRecords.none(store);
    }
    Path data = absolute(broker.getDataDirectoryFile());
    // All embedded brokers share the default directory.
    boolean own =
        !data.equals(absolute(new File(IOHelper.getDefaultDataDirectory())))
            && !data.startsWith(store.normalize().getParent());
    return StoreRecords.ofBroker(
        store, own ? Optional.of(absolute(broker.getBrokerDataDirectory())) : Optional.empty());
  }

  private static Path absolute(File file) {
    return file.toPath().toAbsolutePath().normalize();
  }

  /** Whether there is neither a store, nor the remains of one that the broker was replacing. */
  public boolean isMissing() {
    return isMissing(settings.storeDirectory(), wipes);
  }

  static boolean isMissing(Path store, boolean wipes) {
    String[] files = store.toFile().list((parent, name) -> isTraceOfStore(name, wipes));
    // What cannot be listed fails when it is opened, with its own cause.
    return (files == null ? Files.notExists(store) : files.length == 0)
        && !MigrationNotes.wasRestarting(store);
  }

  private static boolean isTraceOfStore(String name, boolean wipes) {
    return name.startsWith(Epoch.PREFIX)
        ? wipes
        : !name.matches("levee\\..*|\\..*|lost|lost\\+found|LOCK|LOG.*|OPTIONS-.*");
  }

  /**
   * Throws if the store is missing and must not be created, or is not the recorded one. Writes
   * nothing.
   */
  public void require() throws IOException {
    Optional<String> reason = whyExpected();
    if (reason.isPresent()) {
      throw new IOException(
          ("There is no store in %s, but %s. Nothing was changed. Check the directory, and that its"
                  + " disk is mounted, or restore the store. For a deliberate new start with an empty"
                  + " store, set createIfMissing=true for that one start (levee.create-if-missing,"
                  + " --create-if-missing).")
              .formatted(settings.storeDirectory(), reason.get()));
    }
  }

  /**
   * The options of a node. It may always copy its peers' store, so it decides when it knows them.
   */
  public StoreOptions nodeOptions() throws IOException {
    Optional<String> reason = whyExpected();
    reason.ifPresent(why ->
        LOG.warn(
            "There is no store in {}, but {}. This node will not found an empty cluster.",
            settings.storeDirectory(),
            why));
    return settings.options().withCreateIfMissing(reason.isEmpty());
  }

  /** Records the store if there is one. */
  public void remember() {
    if (!isMissing()) {
      records.write();
    }
  }

  private Optional<String> whyExpected() throws IOException {
    if (!isMissing()) {
      records.requireNotBeneathMount();
      String owner = OtherBroker.lastIn(settings.storeDirectory().getParent());
      if (!owner.isEmpty() && !owner.equals(settings.brokerName())) {
        records.requireNoOtherStore(owner);
      }
      return Optional.empty();
    }
    if (settings.createIfMissing().orElse(wipes)) {
      return Optional.empty();
    }
    Optional<String> reason = records.lostMount();
    if (reason.isEmpty() && settings.createIfMissing().isPresent()) {
      reason = Optional.of("createIfMissing is false");
    }
    if (reason.isEmpty()) {
      reason = earlierStore();
      // After going back, the source has the messages. The migration refuses an outdated source.
      if (reason.isPresent()
          && settings.copyFrom().isPresent()
          && StoreCopy.isUsable(settings.copyFrom().get(), broker)) {
        return Optional.empty();
      }
    }
    // The other broker of a new pair may have created the store meanwhile.
    return reason.filter(why -> isMissing());
  }

  private Optional<String> earlierStore() throws IOException {
    Optional<String> recorded = records.earlierStore();
    return recorded.isEmpty() && settings.options().archive().isPresent() && wasArchived()
        ? Optional.of(
            "the archive in %s shows that broker '%s' had one"
                .formatted(archive(), settings.brokerName()))
        : recorded;
  }

  private Path archive() {
    return settings.options().archive().orElseThrow().directory();
  }

  private boolean wasArchived() throws IOException {
    FutureTask<Boolean> search =
        new FutureTask<>(() -> ArchivedBrokers.includes(archive(), settings.brokerName()));
    Thread.ofPlatform().daemon().name("levee-archive-search").start(search);
    try {
      return search.get(ARCHIVE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "There is no store in {}, and the archive in {} cannot tell whether there was one: {}."
              + " The broker starts. Set createIfMissing=false to refuse such a start.",
          settings.storeDirectory(),
          archive(),
          e instanceof TimeoutException
              ? "its disk does not respond"
              : String.valueOf(e.getCause()));
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted while reading the archive in " + archive(), e);
    }
  }
}
