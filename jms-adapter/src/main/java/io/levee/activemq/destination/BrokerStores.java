package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.limit.InternalSend;
import io.levee.activemq.limit.Refusals;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.transaction.InDoubt;
import io.levee.activemq.transaction.TransactionStoreAdapter;
import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.MessageStore;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.ProducerId;
import org.slf4j.Logger;

/**
 * The broker's view of one opening of the store: a store for each destination, the same however
 * often it is asked for, and the figures of the whole.
 */
public final class BrokerStores implements AutoCloseable {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);
  private static final String FOREIGN =
      " was created in the store by another program, not by a broker. Give that program"
          + " its own store, or use another name.";

  private final StoreSession session;

  private final Map<Destination, DestinationStore> stores = new HashMap<>();
  private final Set<Destination> foreign = new HashSet<>();

  public BrokerStores(
      StoreGate gate,
      DeliveryRecords deliveries,
      InDoubt inDoubt,
      TransactionLimits limits,
      long earlyBodyBytes) {
    this(StoreSession.over(gate, deliveries, inDoubt, limits, earlyBodyBytes, false));
  }

  private BrokerStores(StoreSession session) {
    this.session = session;
  }

  /** The stores of a cluster's leader, which dispatch a message only once it is stored. */
  public static BrokerStores replicated(
      StoreGate gate, DeliveryRecords deliveries, TransactionLimits limits) {
    return new BrokerStores(StoreSession.over(gate, deliveries, InDoubt.KEEP, limits, -1, true));
  }

  public synchronized QueueStoreAdapter queue(ActiveMQQueue queue) throws IOException {
    Destination storeDestination = Destination.queue(queue.getPhysicalName());
    QueueStoreAdapter known = (QueueStoreAdapter) stores.get(storeDestination);
    if (known != null && !known.isRemoved()) {
      return known;
    }
    DestinationInfo declared = declare(storeDestination, BrokerDestinations.QUEUE_OPTIONS);
    QueueStoreAdapter created = new QueueStoreAdapter(queue, declared, session);
    stores.put(storeDestination, created);
    return created;
  }

  public synchronized TopicStoreAdapter topic(ActiveMQTopic topic) throws IOException {
    Destination storeDestination = Destination.topic(topic.getPhysicalName());
    TopicStoreAdapter known = (TopicStoreAdapter) stores.get(storeDestination);
    if (known != null && !known.isRemoved()) {
      return known;
    }
    DestinationInfo declared = declare(storeDestination, BrokerDestinations.TOPIC_OPTIONS);
    TopicStoreAdapter created =
        new TopicStoreAdapter(topic, declared, session, () -> find(storeDestination));
    stores.put(storeDestination, created);
    return created;
  }

  /** The store of a destination that the broker has opened. */
  public synchronized Optional<DestinationStore> find(Destination storeDestination) {
    return Optional.ofNullable(stores.get(storeDestination));
  }

  /**
   * Writes nothing for a destination that is there, so that a broker starts on a full disk too; and
   * syncs nothing for a new one. Most topics never store anything, and a destination that a power
   * cut takes was empty: the broker makes it again when somebody uses it.
   *
   * <p>When that is refused, so is the message that this thread has for the destination. The broker
   * only logs that of a scheduled message, and goes on as if it had been sent.
   */
  private DestinationInfo declare(Destination storeDestination, DestinationOptions options)
      throws IOException {
    try {
      return declareWhenNew(storeDestination, options);
    } catch (IOException | RuntimeException e) {
      FiredJob.current().ifPresent(job -> job.refused(e));
      throw e;
    }
  }

  private DestinationInfo declareWhenNew(Destination storeDestination, DestinationOptions options)
      throws IOException {
    Optional<DestinationInfo> there = session.gate().call(store -> store.find(storeDestination));
    if (there.isEmpty()) {
      return session
          .gate()
          .call(store ->
              InternalSend.isGivingUp() && store instanceof LevelDbMessageStore own
                  ? AdapterHooks.declareInReserve(own, storeDestination, options)
                  : store.declare(storeDestination, options, CommitDurability.BUFFERED));
    }
    if (!there.get().options().equals(options)) {
      throw Refusals.of(Code.OPTIONS_DIFFER, storeDestination + FOREIGN);
    }
    return there.get();
  }

  /** Removes a destination with all that is stored for it, if it is there. */
  public synchronized void remove(Destination storeDestination) throws IOException {
    DestinationStore known = stores.get(storeDestination);
    if (known == null) {
      session.gate().call(store -> store.remove(storeDestination));
    } else {
      known.remove();
      stores.remove(storeDestination);
      session.unread().remove(known.id());
      session.deliveries().remove(known.id());
    }
  }

  /**
   * Removes all messages and keeps the destinations and subscriptions. Those that a branch in doubt
   * needs stay as they are, and are named when all others are purged.
   */
  public synchronized void purgeAll() throws IOException {
    List<IOException> refusals = new ArrayList<>();
    for (DestinationInfo info : session.gate().call(MessageStore::destinations)) {
      try {
        session.gate().call(store -> store.purge(info.destination()));
      } catch (IOException e) {
        refusals.add(e);
      }
    }
    if (!refusals.isEmpty()) {
      IOException first = refusals.get(0);
      refusals.stream().skip(1).forEach(first::addSuppressed);
      throw first;
    }
  }

  /** Everything stored that the broker has to know when it starts. */
  public synchronized Set<ActiveMQDestination> destinations() throws IOException {
    Set<ActiveMQDestination> known = new HashSet<>();
    for (DestinationInfo info : session.gate().call(MessageStore::destinations)) {
      String name = info.destination().name();
      switch (info.destination().kind()) {
        case QUEUE ->
            addIfOwn(info, BrokerDestinations.QUEUE_OPTIONS, new ActiveMQQueue(name), known);
        case TOPIC ->
            addIfOwn(info, BrokerDestinations.TOPIC_OPTIONS, new ActiveMQTopic(name), known);
        case DEAD_LETTER_CHANNEL -> {
          // Made by applications on the store itself; the broker's own are queues.
        }
      }
    }
    return known;
  }

  /** One that is not would keep the whole broker from starting. */
  private void addIfOwn(
      DestinationInfo info,
      DestinationOptions own,
      ActiveMQDestination name,
      Set<ActiveMQDestination> known) {
    if (info.options().equals(own)) {
      known.add(name);
    } else if (foreign.add(info.destination())) {
      LOG.warn("{}{} The broker ignores this destination.", info.destination(), FOREIGN);
    }
  }

  public boolean isReplicated() {
    return session.replicated();
  }

  public StoreGate gate() {
    return session.gate();
  }

  public BrokerSequence sequence() {
    return session.sequence();
  }

  public JmsMessages messages() {
    return session.messages();
  }

  public TransactionStoreAdapter transactions() {
    return session.transactions();
  }

  /**
   * The last sequence of a producer that was stored; or -1. What is being stored counts: whoever
   * asks has lost a connection, and what came over it may be on its way.
   */
  public long lastProducerSequence(ProducerId id) throws IOException {
    session.sends().await(id);
    return session
        .gate()
        .call(store -> store.lastProducerSequence(JmsMessages.producer(id)))
        .orElse(-1);
  }

  /** Waits until the pipelined commits of a producer have succeeded or failed. */
  public void awaitPipelined(ProducerId id) {
    if (isReplicated()) {
      session.sends().await(id);
    }
  }

  /** Waits until all is written that queues and topics have handed over. */
  private void awaitAll() throws IOException {
    for (DestinationStore each : opened()) {
      each.read(store -> each);
    }
  }

  private void retryPostponed() throws IOException {
    for (DestinationStore each : opened()) {
      each.acks().retryPostponed();
    }
  }

  private synchronized List<DestinationStore> opened() {
    return List.copyOf(stores.values());
  }

  public void flush() throws IOException {
    retryPostponed();
    session.gate().run(MessageStore::flush);
  }

  @Override
  public void close() {
    try {
      retryPostponed();
    } catch (IOException e) {
      LOG.debug("Cannot write postponed acknowledgements; their messages will be redelivered", e);
    }
    try {
      awaitAll(); // an acknowledgement may wait for its message to be stored
    } catch (IOException e) {
      LOG.debug("Closing the store with writes still pending", e);
    }
    session.deliveries().close();
    session.memory().close();
    session.gate().close();
  }
}
