package io.levee.activemq.logtopic;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.deadletter.DeadLetter;
import io.levee.activemq.destination.DeadLetterSends;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.destination.TopicStoreAdapter;
import io.levee.activemq.limit.InternalSend;
import io.levee.activemq.limit.RefusalReports;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.activemq.schema.MessageCopies;
import io.levee.leveldb.heap.OomSafeFuture;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicInfo.ReaderInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.store.ListenableFuture;
import org.apache.activemq.store.ProxyTopicMessageStore;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.util.ByteSequence;

/**
 * The log of the broker's topics in the adapter's store. The topic {@code news} of the broker is
 * {@code topic://news} there. The value of a message is its content, and the rest of it a header.
 * Messages are in the order of their commits. For any thread.
 */
public final class StoredTopicLog {

  private static final String JMS_HEADER = "jms";

  private final AppendLimits limits;
  private final StoreHandle handle;
  private final StagedAppends staged;
  private final LogPolicies policies;

  public StoredTopicLog(StoreHandle handle, LogPolicies policies) {
    this.limits = new AppendLimits(handle);
    this.handle = handle;
    this.staged = new StagedAppends(handle, limits);
    this.policies = policies;
  }

  /** Whether the messages of a topic are kept. */
  boolean keeps(ActiveMQDestination topic) {
    return topic.isTopic()
        && !topic.isTemporary()
        && !AdvisorySupport.isAdvisoryTopic(topic)
        && policies.covers(topic);
  }

  /** The topics that have a log, also those that the broker has removed. */
  List<ActiveMQDestination> topics() throws IOException {
    return handle.call(store -> store.topics().list()).stream()
        .map(TopicInfo::name)
        .filter(name -> name.startsWith(ActiveMQDestination.TOPIC_QUALIFIED_PREFIX))
        .map(name -> ActiveMQDestination.createDestination(name, ActiveMQDestination.TOPIC_TYPE))
        .filter(this::keeps)
        .toList();
  }

  /** Makes the log of a topic ready; one that is there is kept as the topic's policy says now. */
  void open(ActiveMQDestination topic) throws IOException {
    TopicOptions options = policies.options(topic);
    handle.run(store -> {
      Optional<TopicInfo> there = store.topics().find(name(topic));
      if (there.isEmpty()) {
        store.topics().create(name(topic), options);
      } else if (!there.get().options().equals(options)) {
        store.topics().alter(name(topic), options);
      }
    });
  }

  static String name(ActiveMQDestination topic) {
    return topic.getQualifiedName();
  }

  /**
   * Appends a message to the log of its destination: when its transaction is committed, or now when
   * it has none. One that is there already, because its sender had no answer, is left out.
   *
   * @return done when the message can be read; for one of a transaction at once. It fails with an
   *     {@link IOException}, and what depends on it must be quick
   */
  CompletableFuture<Void> append(Message message) throws IOException {
    TransactionId transaction = message.getTransactionId();
    if (transaction == null) {
      return appendNow(message);
    }
    TopicMessage logged = logged(message);
    handle
        .transactions()
        .perform(
            transaction,
            null,
            tx -> tx.join(more -> more.append(name(message.getDestination()), logged)));
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Appends a message when {@code transaction} commits.
   *
   * @param published called if messages become readable after the store's commit instead of with it
   */
  void appendAtCommit(Message message, Transaction transaction, Runnable published)
      throws IOException {
    // A pool thread that has sent a job's copy may go on with a client's while the job commits.
    Optional<FiredJob> job =
        InternalSend.job().filter(fired -> fired.isSentIn(transaction.getTransactionId()));
    if (job.isPresent()) {
      appendScheduled(job.get(), message, transaction, published);
    } else {
      staged.append(transaction, name(message.getDestination()), logged(message), published);
    }
  }

  /** A repeating job's message gets a new id at each attempt, so its key shows no duplicate. */
  private void appendScheduled(
      FiredJob job, Message message, Transaction transaction, Runnable published)
      throws IOException {
    synchronized (job) {
      if (job.wasStoredIn(FiredJob.LOG_TOPIC)) {
        return;
      }
      job.requireRoom();
      staged.append(transaction, name(message.getDestination()), logged(message), published);
      Consumer<StoreTransaction> note = tx -> job.noteStoredIn(FiredJob.LOG_TOPIC, tx);
      handle.transactions().perform(transaction.getTransactionId(), null, tx -> tx.join(note));
      job.storedIn(FiredJob.LOG_TOPIC);
    }
  }

  /**
   * A view of {@code store} that appends a non-transacted message in the commit that stores it for
   * durable subscriptions.
   *
   * @param appended receives those messages; the caller appends all others
   */
  TopicMessageStore appendingOnAdd(TopicMessageStore store, Consumer<Message> appended) {
    TopicStoreAdapter topic = (TopicStoreAdapter) store;
    return new ProxyTopicMessageStore(store) {
      @Override
      public ListenableFuture<Object> asyncAddTopicMessage(
          ConnectionContext context, Message message, boolean canOptimize) throws IOException {
        if (message.isInTransaction() || MessageCopies.recipient(message).isPresent()) {
          return super.asyncAddTopicMessage(context, message, canOptimize);
        }
        TopicMessage entry;
        try {
          entry = logged(message);
        } catch (IOException e) {
          RefusalReports.reportIfDeferred(context, message, e);
          throw e;
        }
        AtomicBoolean joined = new AtomicBoolean();
        ListenableFuture<Object> send =
            topic.addForDispatch(
                context,
                message,
                tx -> {
                  tx.join(more -> more.append(name(message.getDestination()), entry));
                  joined.set(true);
                });
        if (joined.get()) {
          appended.accept(message);
        }
        return send;
      }
    };
  }

  /** Completes the transactions that the previous run committed. Called before clients connect. */
  void recover() throws IOException {
    staged.recover();
  }

  /** Publishes committed messages that are not readable yet; false if there was nothing to try. */
  boolean publishPending() {
    return staged.retry();
  }

  private CompletableFuture<Void> appendNow(Message message) throws IOException {
    List<TopicMessage> logged = List.of(logged(message));
    boolean confirmed = message.isPersistent() && message.isResponseRequired();
    CommitDurability durability = DestinationStore.durability(confirmed);
    StoreGate gate = handle.gate();
    Optional<DeadLetterSends> sends =
        DeadLetter.current().map(DeadLetter::sends).filter(DeadLetterSends::isOpen);
    if (sends.isPresent() && message.isPersistent()) { // an advisory is no dead letter
      gate.run(store -> {
        StoreTransaction replacement = store.begin();
        replacement.append(name(message.getDestination()), logged);
        sends.get().write(replacement);
        replacement.commit(CommitDurability.BUFFERED);
      });
      sends.get().ended(null);
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Appended> append =
        gate.call(store ->
            store.topics().get(name(message.getDestination())).appendAsync(logged, durability));
    return OomSafeFuture.compose(
        append,
        (appended, failure) ->
            failure == null
                ? CompletableFuture.completedFuture(null)
                : OomSafeFuture.composeAsync(
                    append.defaultExecutor(), () -> failed(gate, failure)));
  }

  /** Through the gate, so that the broker hears of a store that has failed. */
  private static CompletableFuture<Void> failed(StoreGate gate, Throwable failure) {
    return CompletableFuture.failedFuture(
        failure instanceof StoreException refusal ? gate.translated(refusal) : failure);
  }

  /** What the log keeps of a message. */
  private TopicMessage logged(Message message) throws IOException {
    limits.require(message);
    Bytes header = handle.messages().header(message); // before the content, which it marshals
    ByteSequence content = message.getContent();
    Bytes value =
        content == null
            ? Bytes.EMPTY
            : Bytes.copyOf(content.getData(), content.getOffset(), content.getLength());
    TopicMessage logged =
        TopicMessage.of(value).withHeader(JMS_HEADER, header).withEventAt(message.getTimestamp());
    // A dead letter is never a resend, but each subscription that gives a message up sends one.
    if (!InternalSend.isGivingUp()) {
      logged = logged.withDeduplicationKey(deduplicationKey(message));
    }
    return policies.key(message).map(logged::withKey).orElse(logged);
  }

  /**
   * Equal only for a message and its resend. AMQP applications choose the text of an id, so the key
   * is the producer and its sequence. Copies that are forwarded through different destinations
   * share both. Their origin is hashed because a key's length is limited.
   */
  private static Bytes deduplicationKey(Message message) {
    String id = message.getMessageId().toProducerKey();
    ActiveMQDestination origin = message.getOriginalDestination();
    return Bytes.utf8(
        origin == null
            ? id
            : id + "@" + UUID.nameUUIDFromBytes(Bytes.utf8(name(origin)).toArray()));
  }

  /** Returns the next messages, oldest first. Empty at the end of the log. */
  TopicPage read(ActiveMQDestination topic, Seek after, int limit) throws IOException {
    return handle.call(store -> store.topics().get(name(topic)).read(after, limit));
  }

  /** The position up to which a consumer has come, if it is stored. */
  OptionalLong savedPosition(ActiveMQDestination topic, String consumer) throws IOException {
    return readers(topic).stream()
        .filter(reader -> reader.name().equals(consumer))
        .mapToLong(ReaderInfo::position)
        .findFirst();
  }

  /** Stores how far a consumer has come. That survives the death of the broker's process. */
  void savePosition(ActiveMQDestination topic, String consumer, long position) throws IOException {
    handle.run(store -> {
      StoreTransaction move = store.begin();
      move.seek(name(topic), consumer, Seek.after(position));
      move.commit(CommitDurability.BUFFERED);
    });
  }

  /** Forgets how far a consumer has come, if that is stored. */
  void forgetPosition(ActiveMQDestination topic, String consumer) throws IOException {
    handle.run(store -> store.topics().get(name(topic)).reader(consumer).remove());
  }

  /** The consumers whose position is stored. */
  List<String> savedConsumers(ActiveMQDestination topic) throws IOException {
    return readers(topic).stream().map(ReaderInfo::name).toList();
  }

  private List<ReaderInfo> readers(ActiveMQDestination topic) throws IOException {
    return handle.call(store -> store.topics().get(name(topic)).info().readers());
  }

  /** The message as it was sent, a new object each time. */
  Message restore(StoredTopicMessage stored) throws IOException {
    Bytes header = stored.message().headers().get(JMS_HEADER);
    if (header == null) {
      throw new IOException(
          "Cannot replay the message at position "
              + stored.position()
              + ": it was not appended by a broker");
    }
    return handle
        .messages()
        .unmarshal(header, new ByteArrayInputStream(stored.message().value().toArray()));
  }

  /** A retry for one subscription is not logged again, because every reader would see it. */
  static boolean takes(Message message) throws IOException {
    return MessageCopies.recipient(message).isEmpty();
  }
}
