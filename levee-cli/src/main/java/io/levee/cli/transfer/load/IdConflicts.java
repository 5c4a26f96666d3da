package io.levee.cli.transfer.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.admin.OfflineJobs;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.RawProperties;
import io.levee.cli.console.Plural;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.cli.transfer.format.ContentDigest;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;

/**
 * Decides about a record whose id is taken. Equal content is a duplicate, and other content is
 * refused. But a store or an archive can hold different messages with one id, so those of an export
 * are all stored. So are the copies of one message that were meant for different queues.
 */
final class IdConflicts {

  /** Computes a {@link ContentDigest}, which few records need. */
  interface Digest {
    Bytes get() throws IOException;
  }

  private final LoadContext context;
  private final LevelDbMessageStore store;
  private final long delayedMark;

  /** The last sequence of each destination before the import added to it. */
  private final Map<Destination, Long> marks = new HashMap<>();

  private boolean exported;
  private long renamed;

  IdConflicts(LoadContext context) {
    this.context = context;
    this.store = context.store();
    this.delayedMark = store.delayedJobs().mark();
  }

  /** Sets whether the following records come from an export. */
  void from(boolean export) {
    exported = export;
  }

  /**
   * Returns whether a message must be stored under another identity. Earlier records with its
   * identity must have been committed.
   */
  boolean needsNewId(Destination destination, MessageIdentity identity, Digest content)
      throws IOException {
    long mark =
        marks.computeIfAbsent(destination, name -> store.find(name).orElseThrow().lastSequence());
    Optional<StoredMessage> message = store.locate(destination, identity).flatMap(store::read);
    Optional<DelayedJob> job =
        message.isEmpty() && destination.kind() == Destination.Kind.QUEUE
            ? store.delays().findJob(destination, identity)
            : Optional.empty();
    if (message.isEmpty() && job.isEmpty()) {
      return false;
    }
    Bytes stored =
        message.isPresent()
            ? digest(message.get().header(), RawBody.of(store, message.get()))
            : digest(job.get().header(), RawBody.of(store.delays(), destination, job.get()));
    if (stored.equals(content.get())) {
      return false;
    }
    requireOneExport(
        message.isPresent()
            ? message.get().position().sequence() > mark
            : job.get().key().number() > delayedMark,
        "message for %s with the id %s:%d"
            .formatted(destination, identity.producer().toUtf8(), identity.sequence()));
    renamed++;
    return true;
  }

  /**
   * Returns whether {@code destination} holds the id of {@code imported} for another copy. Copies
   * can meet under one id in the dead letters of KahaDB, or if a filter merges two queues.
   */
  boolean holdsOtherCopy(Destination destination, ActiveMQMessage imported) throws IOException {
    if (imported.getOriginalDestination() == null) {
      return false;
    }
    Optional<StoredMessage> stored =
        store
            .locate(destination, JmsMessages.identity(imported.getMessageId()))
            .flatMap(store::read);
    Optional<JmsMessage> held =
        stored.isEmpty()
            ? Optional.empty()
            : context.codec().decode(stored.get().header(), RawBody.of(store, stored.get()));
    return held.isPresent() && isOtherCopy(held.get().headers(), imported);
  }

  /** Counts a copy that has got {@code identity}, unless it is a duplicate under that too. */
  void countCopy(Destination destination, MessageIdentity identity) {
    renamed += store.locate(destination, identity).isEmpty() ? 1 : 0;
  }

  /** Is the same in every import, so that a repeat of this copy is still a duplicate. */
  static MessageId idOfCopy(ActiveMQMessage copy) throws IOException {
    MessageId id = copy.getMessageId();
    ProducerId producer = new ProducerId(id.getProducerId());
    String name =
        "%s %s %d"
            .formatted(
                producer.getConnectionId(),
                copy.getOriginalDestination(),
                MessageCopies.isFannedOut(copy) ? id.getBrokerSequenceId() : 0);
    producer.setConnectionId("ID:levee-import-" + UUID.nameUUIDFromBytes(name.getBytes(UTF_8)));
    return new MessageId(producer, id.getProducerSequenceId());
  }

  private static boolean isOtherCopy(ActiveMQMessage held, ActiveMQMessage imported)
      throws IOException {
    if (held.getOriginalDestination() == null || hasFailed(held) != hasFailed(imported)) {
      return false; // one is the other before its retry
    }
    // Each queue of a fan-out numbers its own copy.
    return !held.getOriginalDestination().equals(imported.getOriginalDestination())
        || (MessageCopies.isFannedOut(imported)
            && held.getMessageId().getBrokerSequenceId()
                != imported.getMessageId().getBrokerSequenceId());
  }

  private static boolean hasFailed(ActiveMQMessage message) throws IOException {
    return RawProperties.get(message, ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY) != null;
  }

  /** The digest of a stored header and body. */
  Bytes digest(Bytes header, RawBody body) throws IOException {
    Optional<JmsMessage> jms = context.codec().decode(header, body);
    return jms.isPresent() ? ContentDigest.of(jms.get()) : ContentDigest.of(header, body);
  }

  /**
   * Returns whether a scheduler has this job already. It can hold several with one id.
   *
   * @param mark the scheduler's mark from before the import
   */
  boolean isDuplicate(OfflineJobs.Job job, OfflineJobs scheduler, long mark) throws IOException {
    Map<Long, OfflineJobs.Job> stored = scheduler.withId(job.id());
    for (OfflineJobs.Job other : stored.values()) {
      if (content(other).equals(content(job))) {
        return true;
      }
    }
    if (!stored.isEmpty()) {
      requireOneExport(
          stored.keySet().stream().allMatch(number -> number > mark),
          "job with the id " + job.id());
    }
    return false;
  }

  /** The due time and the remaining repeats change as a job fires. */
  private List<Object> content(OfflineJobs.Job job) throws IOException {
    Optional<JmsMessage> message = context.codec().decodeJob(job.payload());
    return List.of(
        job.cron(),
        job.periodMillis(),
        message.map(jms -> jms.headers().getDestination()),
        message.isPresent() ? ContentDigest.of(message.get()) : job.payload());
  }

  private void requireOneExport(boolean otherIsImported, String what) {
    if (!otherIsImported || !exported) {
      throw new IllegalArgumentException(
          "%s has a different %s. To import both, change or remove the id of this one."
              .formatted(otherIsImported ? "An earlier line" : "The store", what));
    }
  }

  void finish() {
    if (renamed > 0) {
      context
          .totals()
          .warn(
              "The input has different messages, or copies of one, with one id. Stored %s with a new id, or with none."
                  .formatted(Plural.of(renamed, "message")));
    }
  }
}
