package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.queue.QueueStoreAdapter;
import io.levee.activemq.registry.BrokerStores;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.util.IOHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies all that a broker's former store has into a new store, before the broker uses that: the
 * queues, the durable subscriptions with what they wait for, and the scheduled messages.
 *
 * <p>The new store notes in the collection {@value #NOTES} that it is being copied to, and then the
 * checksum of what it has. What a copy has left that was cut off is deleted, and the next one
 * begins anew. The former store is marked as copied, and nobody else can open it until this is
 * closed.
 */
public final class StoreCopy implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  public static final String NOTES = "activemq.copy";
  private static final Bytes STATE = Bytes.utf8("state");
  private static final Bytes BEGUN = Bytes.utf8("begun");
  private static final String SCHEDULER = "JMS"; // the broker has this one only

  private static final Set<String> SOURCES =
      Set.of(
          "org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter",
          "org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter");

  private final BrokerStores stores;
  private final StoredJobSchedulers jobs;
  private final BrokerService broker;
  private final CopyBatch batch;
  private final CopyProgress progress;
  private FormerLock lock;

  /**
   * A copy into {@code stores} and {@code jobs}.
   *
   * @param broker the one that both stores are of, or null
   * @param givenUp whether it is to end
   */
  public StoreCopy(
      BrokerStores stores, StoredJobSchedulers jobs, BrokerService broker, BooleanSupplier givenUp)
      throws IOException {
    this.stores = stores;
    this.jobs = jobs;
    this.broker = broker;
    this.batch = new CopyBatch(stores.gate());
    this.progress = new CopyProgress(givenUp);
  }

  /**
   * Opens the store in {@code place}. What a copy has left there that was cut off is deleted.
   *
   * @param again whether it will be copied to again; otherwise such a store is refused
   */
  public static MessageStore openWhole(Path place, Callable<MessageStore> opening, boolean again)
      throws Exception {
    Path partial = partialOf(place);
    if (!Files.exists(partial)) {
      MessageStore store = opening.call();
      if (!isIncomplete(store)) {
        return store;
      }
      store.close();
    }
    if (!again) {
      throw new IOException(
          "The store in %s holds an incomplete migration. Set copyFrom again, or delete that directory and %s."
              .formatted(place, partial));
    }
    LOG.info("The migration into {} was interrupted and restarts from the beginning", place);
    if (!Files.exists(partial)) {
      Files.move(place, partial); // in one step: a half deleted store does not open
    }
    return openEmpty(place, partial, opening);
  }

  /** What was cut off is told by the directory of its remains, until the new store says so. */
  private static MessageStore openEmpty(Path place, Path partial, Callable<MessageStore> opening)
      throws Exception {
    IOHelper.deleteChildren(partial.toFile()); // the note needs room
    Files.createDirectories(place);
    MessageStore empty = opening.call();
    try {
      note(empty, BEGUN);
      if (!IOHelper.deleteFile(partial.toFile())) {
        throw new IOException("Cannot delete " + partial);
      }
      return empty;
    } catch (Exception e) {
      empty.close();
      throw e;
    }
  }

  private static Path partialOf(Path place) {
    return place.resolveSibling(place.getFileName() + ".partial");
  }

  /**
   * Refuses a source other than KahaDB. It would look empty, because it has no journal files.
   * Compares names, because KahaDB's jar may be missing.
   */
  public static void requireSupported(PersistenceAdapter former) throws IOException {
    for (Class<?> type = former.getClass(); type != null; type = type.getSuperclass()) {
      if (SOURCES.contains(type.getName())) {
        return;
      }
    }
    throw new IOException(
        ("copyFrom takes a KahaDB or mKahaDB store, not %s. Nothing was changed. Remove copyFrom,"
                + " and forward the old store's queues from a second broker.")
            .formatted(former.getClass().getName()));
  }

  /** Whether a broker was discarding an earlier attempt at {@code place}, which may be missing. */
  public static boolean wasRestarting(Path place) {
    Path absolute = place.toAbsolutePath().normalize();
    return absolute.endsWith("store") && Files.exists(partialOf(absolute));
  }

  /** Whether a migration into {@code store}, which is in {@code place}, has begun but not ended. */
  public static boolean isIncomplete(Path place, MessageStore store) {
    return wasRestarting(place) || isIncomplete(store);
  }

  /** Whether {@code store} holds only part of a migration. */
  public static boolean isIncomplete(MessageStore store) {
    return state(store).equals(Optional.of(BEGUN));
  }

  private static Optional<Bytes> state(MessageStore store) {
    return store.collections().find(NOTES).isEmpty()
        ? Optional.empty()
        : store.collections().get(NOTES, STATE);
  }

  private static void note(MessageStore store, Bytes state) {
    store.collections().declare(NOTES);
    StoreTransaction transaction = store.begin();
    transaction.put(NOTES, STATE, state);
    transaction.commit(CommitDurability.SYNC);
  }

  /**
   * Copies what {@code former} has, unless that was done before or there is nothing.
   *
   * @param withMessages whether more than the scheduled messages is wanted
   */
  public void run(PersistenceAdapter former, Path place, boolean withMessages) throws Exception {
    FormerDirectory directory =
        new FormerDirectory(former.getDirectory().toPath().toAbsolutePath());
    Optional<Bytes> state = stores.gate().ask(StoreCopy::state);
    boolean begun = state.equals(Optional.of(BEGUN));
    if (directory.isUsed()) {
      String checksum =
          state.isEmpty() || begun
              ? copyNow(former, directory, withMessages)
              : keep(former, directory, state.get().toUtf8());
      mark(directory, checksum, place);
    } else if (begun) {
      throw new IOException(
          "Cannot restart the interrupted migration: %s is missing. Check that its disk is mounted."
              .formatted(former));
    } else {
      LOG.info("Skipping the migration: {} has no data", former);
    }
  }

  private String keep(PersistenceAdapter former, FormerDirectory directory, String checksum)
      throws IOException {
    requireStill(checksum, directory, former);
    keepClosed(former);
    LOG.info("Skipping the migration: {} was already copied into this store", former);
    return checksum;
  }

  private String copyNow(PersistenceAdapter former, FormerDirectory directory, boolean withMessages)
      throws Exception {
    copyInto(former, directory, withMessages);
    String checksum = directory.checksum();
    stores.gate().tell(store -> note(store, Bytes.utf8(checksum)));
    return checksum;
  }

  private void copyInto(PersistenceAdapter former, FormerDirectory directory, boolean withMessages)
      throws Exception {
    if (withMessages || directory.target().isEmpty()) {
      requireFirst(directory, former);
      copyAll(former, withMessages);
    } else {
      keepClosed(former);
      LOG.info(
          "Skipping the migration of {}: it was copied before, and deleteAllMessagesOnStartup is set",
          former);
    }
  }

  /** The copy is whole all the same. */
  private static void mark(FormerDirectory directory, String checksum, Path place) {
    try {
      if (!directory.isMarked(checksum)) {
        directory.mark(checksum, place);
      }
    } catch (IOException e) {
      LOG.warn("Cannot mark {} as copied: {}", directory.path(), e.toString());
    }
  }

  private void copyAll(PersistenceAdapter former, boolean withMessages) throws Exception {
    LOG.info("Starting the migration from {}", former);
    try {
      lock = FormerLock.take(former);
      stores.gate().tell(store -> note(store, BEGUN));
      try (FormerStore open = FormerStore.open(former, broker)) {
        if (withMessages) {
          copyMessages(open);
        }
        copyJobs(open);
      }
    } catch (Exception e) {
      throw new IOException("The migration from " + former + " failed: " + e.getMessage(), e);
    }
    stores.flush();
    LOG.info("Copied {} from {}. Keep that store if you may need to roll back.", progress, former);
  }

  private void keepClosed(PersistenceAdapter former) {
    try {
      lock = FormerLock.take(former);
    } catch (Exception e) {
      LOG.warn(
          "Cannot lock {}, which was already copied. Another broker may be delivering its messages again: {}",
          former,
          e.toString());
    }
  }

  /** Gives the former store free. */
  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }

  private static void requireStill(
      String checksum, FormerDirectory directory, PersistenceAdapter former) throws IOException {
    if (!directory.isStill(checksum)) {
      throw new IOException(
          "%s has changed since the migration, or is a different store. Remove copyFrom to keep the messages of the Levee store, or move the Levee store away to migrate again."
              .formatted(former));
    }
  }

  private void requireFirst(FormerDirectory directory, PersistenceAdapter former)
      throws IOException {
    Optional<String> target = directory.target();
    if (target.isPresent()) {
      throw new IOException(
          "%s was already copied to %s; a second copy would deliver its messages again. An active and a standby broker must share one directory. To copy it again, delete the file %s beside its journals. Otherwise remove copyFrom."
              .formatted(former, target.get(), FormerDirectory.COPIED));
    }
    if (stores.gate().ask(StoreCopy::isUsed)) {
      throw new IOException(
          "Cannot copy %s: the Levee store has already held messages, subscriptions or scheduled messages. Remove copyFrom, or delete the Levee store if nothing in it is needed."
              .formatted(former));
    }
  }

  /** Whether anything would be lost with it, as when a copy into it is cut off. */
  private static boolean isUsed(MessageStore store) {
    return store.collections().list().stream().anyMatch(StoredJobSchedulers::holdsJobs)
        || store.destinations().stream().anyMatch(info -> isUsed(store, info))
        || store.topics().list().stream().anyMatch(topic -> topic.last() > 0)
        || !store.dtx().list(0, 1).items().isEmpty();
  }

  private static boolean isUsed(MessageStore store, DestinationInfo info) {
    return info.lastSequence() > 0
        || (info.destination().kind() == Destination.Kind.TOPIC
            && !store.subscriptions().list(info.destination()).isEmpty());
  }

  private void copyMessages(FormerStore former) throws Exception {
    for (ActiveMQDestination destination : former.destinations()) {
      if (destination instanceof ActiveMQQueue queue && !queue.isTemporary()) {
        copy(former, queue);
      } else if (destination instanceof ActiveMQTopic topic && !topic.isTemporary()) {
        new TopicCopy(former.topic(topic), stores.topic(topic), batch, progress).run();
      }
    }
  }

  private void copy(FormerStore former, ActiveMQQueue queue) throws Exception {
    QueueStoreAdapter to = stores.queue(queue);
    to.setPrioritizedMessages(isPrioritized(queue));
    former
        .queue(queue)
        .recover(
            new CopyListener(
                message -> {
                  batch.copy(message, to);
                  progress.message();
                }));
    batch.commit();
  }

  /** As the broker will have it, for messages lie apart by their priority then. */
  private boolean isPrioritized(ActiveMQQueue queue) {
    if (broker == null || broker.getDestinationPolicy() == null) {
      return false;
    }
    PolicyEntry policy = broker.getDestinationPolicy().getEntryFor(queue);
    return policy != null && policy.isPrioritizedMessages();
  }

  private void copyJobs(FormerStore former) throws Exception {
    File directory = broker == null ? null : broker.getSchedulerDirectoryFile();
    if (directory == null || !new FormerDirectory(directory.toPath()).isUsed()) {
      return;
    }
    JobSchedulerStore from = former.newJobSchedulerStore();
    from.setDirectory(directory);
    from.start();
    try {
      long copied = jobs.copy(SCHEDULER, from, former::inPresentFormat);
      progress.jobs(copied);
      if (copied > 0 && !broker.isSchedulerSupport()) {
        LOG.warn(
            "The {} scheduled messages from {} are stored, but will not be sent while schedulerSupport is off."
                + " Set schedulerSupport=\"true\" on the broker element.",
            copied,
            directory);
      }
    } finally {
      from.stop();
    }
  }
}
