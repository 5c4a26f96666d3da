package io.levee.activemq.migration;

import io.levee.activemq.host.FormerStoreMembers;
import io.levee.activemq.migration.FormerStore.FormerTopic;
import io.levee.activemq.schema.ScheduledPayload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerServiceAware;
import org.apache.activemq.broker.LockableServiceSupport;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.store.TransactionStore;
import org.apache.activemq.store.kahadb.FilteredKahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter;
import org.apache.activemq.util.ByteSequence;

/** Reads KahaDB or mKahaDB through its adapter. */
final class KahaDbReader implements FormerStore {

  private final PersistenceAdapter adapter;
  private final TransactionStore transactions;
  private final boolean locks;
  private UnaryOperator<ByteSequence> presentFormat = UnaryOperator.identity();

  private KahaDbReader(PersistenceAdapter adapter) throws IOException {
    this.adapter = adapter;
    this.transactions = adapter.createTransactionStore();
    this.locks = adapter instanceof LockableServiceSupport lockable && lockable.isUseLock();
    useLock(false);
  }

  private void useLock(boolean use) {
    if (locks) {
      ((LockableServiceSupport) adapter).setUseLock(use);
    }
  }

  /**
   * Opens the store of {@code adapter}, whose lock the caller has.
   *
   * @param broker the one that the store was of, or null
   * @throws IOException when it cannot be opened, or has transactions in doubt
   */
  static KahaDbReader open(PersistenceAdapter adapter, BrokerService broker) throws Exception {
    if (broker != null) {
      if (adapter instanceof BrokerServiceAware aware) {
        aware.setBrokerService(broker);
      }
      adapter.setBrokerName(broker.getBrokerName());
      adapter.setUsageManager(broker.getSystemUsage());
    }
    KahaDbReader opened = new KahaDbReader(adapter);
    try {
      opened.start(broker);
      opened.requireNothingInDoubt();
      return opened;
    } catch (Exception e) {
      opened.close();
      throw e;
    }
  }

  /**
   * KahaDB sets the broker to the version of OpenWire that it was made with. In that the broker has
   * written its scheduled messages, too; without KahaDB it would not be able to read them.
   */
  private void start(BrokerService broker) throws Exception {
    if (broker == null) {
      adapter.start();
      return;
    }
    int present = broker.getStoreOpenWireVersion();
    try {
      adapter.start();
      int before = broker.getStoreOpenWireVersion();
      presentFormat = payload -> ScheduledPayload.rewritten(payload, before, present);
    } finally {
      broker.setStoreOpenWireVersion(present);
    }
  }

  @Override
  public ByteSequence inPresentFormat(ByteSequence scheduled) {
    return presentFormat.apply(scheduled);
  }

  private void requireNothingInDoubt() throws Exception {
    List<String> inDoubt = new ArrayList<>();
    transactions.start();
    transactions.recover((id, added, acknowledged) -> inDoubt.add(id.toString()));
    FormerStore.requireNoneInDoubt(inDoubt);
  }

  @Override
  public Set<ActiveMQDestination> destinations() {
    return adapter.getDestinations();
  }

  @Override
  public Set<Path> bypassed() throws Exception {
    Set<Path> bypassed = new TreeSet<>();
    if (adapter instanceof MultiKahaDBPersistenceAdapter multi) {
      for (PersistenceAdapter store : List.copyOf(multi.getAdapters())) {
        for (ActiveMQDestination name : store.getDestinations()) {
          boolean chosen =
              FormerStoreMembers.filters(multi).chooseValue(name)
                      instanceof FilteredKahaDBPersistenceAdapter filter
                  && store.equals(filter.getPersistenceAdapter());
          // A wildcard subscription moves between stores, but each of its topics has it too.
          if (!chosen
              && !name.isTemporary()
              && !(name.isTopic() && name.isPattern())
              && hasContents(store, name)) {
            bypassed.add(store.getDirectory().toPath());
          }
        }
      }
    }
    return bypassed;
  }

  private static boolean hasContents(PersistenceAdapter store, ActiveMQDestination name)
      throws Exception {
    if (name instanceof ActiveMQTopic topic) {
      return store.createTopicMessageStore(topic).getAllSubscriptions().length > 0;
    }
    MessageStore queue = store.createQueueMessageStore((ActiveMQQueue) name);
    queue.start(); // loads the count
    return queue.getMessageCount() > 0;
  }

  @Override
  public void readQueue(ActiveMQQueue queue, Taker taker) throws Exception {
    MessageStore store = adapter.createQueueMessageStore(queue);
    store.start();
    store.recover(new CopyListener(taker));
  }

  @Override
  public FormerTopic topic(ActiveMQTopic topic) throws Exception {
    TopicMessageStore store = adapter.createTopicMessageStore(topic);
    store.start(); // loads the counts
    return new KahaDbTopic(store);
  }

  @Override
  public JobSchedulerStore newJobSchedulerStore() throws IOException {
    return adapter.createJobSchedulerStore();
  }

  @Override
  public void close() throws IOException {
    try {
      try {
        transactions.stop();
      } finally {
        adapter.stop();
      }
    } catch (Exception e) {
      throw new IOException("Cannot stop " + adapter + ": " + e.getMessage(), e);
    } finally {
      useLock(true);
    }
  }

  @Override
  public String toString() {
    return adapter.toString();
  }

  /** Reads a topic through KahaDB's started store. */
  private record KahaDbTopic(TopicMessageStore store) implements FormerTopic {

    @Override
    public List<SubscriptionInfo> subscriptions() throws IOException {
      return List.of(store.getAllSubscriptions());
    }

    @Override
    public void readAll(Taker taker) throws Exception {
      store.recover(new CopyListener(taker));
    }

    @Override
    public void readPending(SubscriptionInfo subscription, Taker taker) throws Exception {
      store.recoverSubscription(
          subscription.getClientId(), subscription.getSubscriptionName(), new CopyListener(taker));
    }

    /**
     * KahaDB would dispatch to a subscription with {@code noLocal} what its own connection has
     * sent, which only the count leaves out. If others' messages are pending too, it gets its own
     * with them, as from KahaDB.
     */
    @Override
    public Optional<MessageId> firstPending(SubscriptionInfo subscription) throws Exception {
      if (subscription.isNoLocal() && pendingCount(subscription) == 0) {
        return Optional.empty();
      }
      List<MessageId> first = new ArrayList<>();
      store.recoverNextMessages(
          subscription.getClientId(),
          subscription.getSubscriptionName(),
          1,
          new CopyListener(message -> first.add(message.getMessageId())));
      store.resetBatching(subscription.getClientId(), subscription.getSubscriptionName());
      return first.stream().findFirst();
    }

    @Override
    public int pendingCount(SubscriptionInfo subscription) throws IOException {
      return store.getMessageCount(subscription.getClientId(), subscription.getSubscriptionName());
    }
  }

  /** Takes every message of a store. */
  private record CopyListener(Taker taker) implements MessageRecoveryListener {

    @Override
    public boolean recoverMessage(Message message) throws Exception {
      taker.take(message);
      return true;
    }

    @Override
    public boolean recoverMessageReference(MessageId id) {
      throw new UnsupportedOperationException(
          "Cannot copy a message reference without its message: " + id);
    }

    @Override
    public boolean hasSpace() {
      return true;
    }

    @Override
    public boolean isDuplicate(MessageId id) {
      return false;
    }
  }
}
