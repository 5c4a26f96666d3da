package io.levee.perf.sample;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.TopicStoreAdapter;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.redelivery.DeliveryLedgers;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.ScheduledPayload;
import io.levee.activemq.transaction.InDoubt;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.openwire.OpenWireFormat;

/**
 * Writes the directory that a broker would leave with a backlog, but in large buffered transactions
 * and without a broker.
 *
 * <p>Of every ten messages, eight go to the queues {@code orders.0}, {@code orders.1} and so on in
 * turn, one to the topic {@code events}, and one to {@code ActiveMQ.DLQ} as a dead letter of {@code
 * orders.0}. The topic has two durable subscriptions of the client {@code sample}: {@code audit}
 * has acknowledged nothing, and {@code billing} the older half.
 */
public final class SampleStore {

  /**
   * What to write.
   *
   * @param messages in all destinations together, without the scheduled ones
   * @param jobs scheduled messages for {@code orders.0}, due in a year
   * @param batch messages per transaction
   */
  public record Shape(long messages, int bodyBytes, int queues, int jobs, int batch) {}

  private static final String CLIENT = "sample";
  private static final ActiveMQQueue FIRST_QUEUE = new ActiveMQQueue("orders.0");
  private static final ActiveMQQueue DLQ = new ActiveMQQueue("ActiveMQ.DLQ");
  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("events");
  private static final int MAX_BATCH_BYTES = 4 << 20;

  private record Route(MessageSource source, DestinationStore target) {}

  private final Shape shape;
  private final MessageStore store;
  private final BrokerStores stores;
  private StoreTransaction transaction;
  private int producers;

  private SampleStore(Shape shape, MessageStore store, BrokerStores stores) {
    this.shape = shape;
    this.store = store;
    this.stores = stores;
    this.transaction = store.begin();
  }

  /**
   * Writes a store into {@code directory}, which is the adapter's {@code directory} property.
   *
   * @param written receives the number of messages written so far
   */
  public static void write(Path directory, Shape shape, LongConsumer written) throws Exception {
    Path place = directory.resolve(BrokerLayout.STORE);
    if (Files.exists(place)) {
      throw new IOException(directory + " already holds a store. Choose a new directory.");
    }
    Files.createDirectories(place);
    StoreOptions options = StoreOptions.DEFAULT;
    MessageStore store = LevelDbMessageStore.open(place, options);
    TransactionLimits limits =
        new TransactionLimits(
            options.maxBodyBytes(), options.maxTransactionBytes(), false, () -> 0);
    // A failure also reaches the caller as an exception, so the gate has no listener to tell.
    StoreGate gate = new StoreGate(store, failure -> {});
    try (BrokerStores stores =
        new BrokerStores(gate, DeliveryLedgers.load(gate), InDoubt.KEEP, limits, -1)) {
      SampleStore sample = new SampleStore(shape, store, stores);
      sample.writeMessages(written);
      sample.writeJobs(directory);
      stores.flush();
    }
  }

  private void writeMessages(LongConsumer written) throws Exception {
    List<Route> queues = new ArrayList<>();
    for (int number = 0; number < shape.queues(); number++) {
      ActiveMQQueue queue = new ActiveMQQueue("orders." + number);
      queues.add(new Route(source(queue), stores.queue(queue)));
    }
    TopicStoreAdapter topic = stores.topic(TOPIC);
    subscribe(topic, "audit");
    subscribe(topic, "billing");
    Route events = new Route(source(TOPIC), topic);
    Route deadLetters = new Route(source(DLQ), stores.queue(DLQ));

    long queued = 0;
    for (long number = 0; number < shape.messages(); number++) {
      Route route =
          switch ((int) (number % 10)) {
            case 8 -> events;
            case 9 -> deadLetters;
            default -> queues.get((int) (queued++ % queues.size()));
          };
      ActiveMQMessage message = route.source().next();
      if (DLQ.equals(message.getDestination())) {
        message.setOriginalDestination(FIRST_QUEUE);
        message.setProperty(
            ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY,
            "java.lang.Throwable: Delivery[7] exceeds redelivery policy limit");
      }
      transaction.enqueue(route.target().storeDestination(), route.target().toStored(message));
      if (commitIfFull()) {
        written.accept(number + 1);
      }
    }
    commit();
    acknowledgeOlderHalf(topic, "billing");
    written.accept(shape.messages());
  }

  private MessageSource source(ActiveMQDestination destination) {
    return new MessageSource(producers++, destination, shape.bodyBytes());
  }

  private static void subscribe(TopicStoreAdapter topic, String name) throws IOException {
    SubscriptionInfo subscription = new SubscriptionInfo(CLIENT, name);
    subscription.setDestination(TOPIC);
    subscription.setSubscribedDestination(TOPIC);
    topic.addSubscription(subscription, false);
  }

  private void acknowledgeOlderHalf(TopicStoreAdapter topic, String name) {
    Bytes subscription = JmsSubscriptions.name(CLIENT, name);
    long last = store.find(topic.storeDestination()).orElseThrow().lastSequence();
    for (long sequence = 1; sequence <= last / 2; sequence++) {
      transaction.settle(topic.storeDestination(), subscription, sequence);
      commitIfFull();
    }
    commit();
  }

  private void writeJobs(Path directory) throws Exception {
    StoredJobSchedulers schedulers =
        new StoredJobSchedulers(stores.gate(), directory::toFile, ScheduledPayload::anything);
    JobScheduler scheduler = schedulers.getJobScheduler("JMS");
    OpenWireFormat format = new OpenWireFormat();
    format.setVersion(CommandTypes.PROTOCOL_STORE_VERSION);
    MessageSource source = source(FIRST_QUEUE);
    long delay = Duration.ofDays(365).toMillis();
    for (int job = 0; job < shape.jobs(); job++) {
      ActiveMQMessage message = source.next();
      message.setProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, delay);
      scheduler.schedule(message.getMessageId().toString(), format.marshal(message), delay);
    }
    schedulers.stop();
  }

  private boolean commitIfFull() {
    int size = transaction.size();
    boolean full = size >= shape.batch() || (long) size * shape.bodyBytes() >= MAX_BATCH_BYTES;
    if (full) {
      commit();
    }
    return full;
  }

  private void commit() {
    transaction.commit(CommitDurability.BUFFERED);
    transaction = store.begin();
  }
}
