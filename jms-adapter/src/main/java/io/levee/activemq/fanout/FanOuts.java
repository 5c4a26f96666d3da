package io.levee.activemq.fanout;

import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.limit.DestinationSettings;
import io.levee.activemq.limit.StoreQuotas;
import io.levee.activemq.scheduler.JobBatch;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.store.CommitDurability;
import java.io.IOException;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.virtual.CompositeDestinationFilter;
import org.apache.activemq.broker.region.virtual.MirroredQueue;
import org.apache.activemq.broker.region.virtual.VirtualTopicInterceptor;
import org.apache.activemq.broker.scheduler.SchedulerBroker;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;

/** Runs a send that goes to several destinations as a {@link FanOut}. */
public final class FanOuts {

  /** Below this, only its retention limit makes a log topic refuse a message for its size. */
  private static final long LARGE_BYTES = 2 << 20;

  private final Broker next;
  private final BrokerService broker;
  private final StoreHandle store;
  private final StalledQueues stalled = new StalledQueues();
  private final BlockedSends blocked;
  private volatile long asyncFromBytes = Long.MAX_VALUE;

  public FanOuts(Broker next, StoreHandle store) {
    this.next = next;
    this.broker = next.getBrokerService();
    this.store = store;
    this.blocked = new BlockedSends(next, this, store.quotas());
  }

  /**
   * Includes the asynchronous sends that are large enough for a log topic to refuse. Others are
   * left to the broker: they are never confirmed, and a commit each would halve their throughput.
   *
   * @param retainBytes the smallest size limit of a log topic
   */
  public void guardLogTopics(long retainBytes) {
    asyncFromBytes = Math.min(retainBytes, LARGE_BYTES) / 2; // a message's size is an estimate
  }

  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (!isEligible(message) || !fansOut(producer.getConnectionContext(), message)) {
      next.send(producer, message);
    } else if (message.isResponseRequired()) {
      blocked.send(producer, message);
    } else if (!begin(message, FanOut.WhenFull.GIVE_UP, System.currentTimeMillis())
        .send(next, producer, message)) {
      next.send(producer, message); // only the destinations can throttle an asynchronous producer
    }
  }

  private boolean isEligible(Message message) {
    return !message.isInTransaction() && (message.isResponseRequired() || isLarge(message));
  }

  private boolean isLarge(Message message) {
    return asyncFromBytes != Long.MAX_VALUE && message.getSize() >= asyncFromBytes;
  }

  private boolean fansOut(ConnectionContext context, Message message) throws Exception {
    ActiveMQDestination name = message.getDestination();
    if (name.isComposite()) {
      return !isForScheduler(message);
    }
    Destination destination = next.getDestinationMap(name).get(name);
    if (destination == null && !name.isTemporary() && !isForScheduler(message)) {
      destination = context.getBroker().addDestination(context, name, false); // as the send would
    }
    return forwards(destination) && !isForScheduler(message);
  }

  private boolean isForScheduler(Message message) throws IOException {
    String management = ScheduledMessage.AMQ_SCHEDULER_MANAGEMENT_DESTINATION;
    String name = message.getDestination().getPhysicalName();
    return broker.isSchedulerSupport()
        && (JobBatch.isScheduled(message)
            || name.regionMatches(true, 0, management, 0, management.length()));
  }

  /** Only ActiveMQ's own interceptors are known to pass a transaction on with their copies. */
  public static boolean forwards(Destination destination) {
    return destination instanceof DestinationFilter filter
        && (filter instanceof VirtualTopicInterceptor
            || filter instanceof CompositeDestinationFilter
            || filter.getClass().getNestHost() == MirroredQueue.class
            || forwards(filter.getNext()));
  }

  /** Call before the first job is fired. */
  public void sendJobsOf(StoredJobSchedulers jobs) {
    if (next.getAdaptor(SchedulerBroker.class) instanceof SchedulerBroker scheduler) {
      JobSender.install(jobs, scheduler, this);
    }
  }

  /**
   * Returns the context for an event that a fan-out may cause. A rollback would lose its messages,
   * such as the advisory that a destination is full.
   */
  public static ConnectionContext outside(ConnectionContext context) {
    return context instanceof FanOut.FanOutContext inside ? inside.outside() : context;
  }

  StoreQuotas quotas() {
    return store.quotas();
  }

  /** Begins an attempt of a send that arrived, or was due, at {@code sinceMillis}. */
  FanOut begin(Message message, FanOut.WhenFull whenFull, long sinceMillis) throws IOException {
    FanOutTransaction transaction =
        new FanOutTransaction(
            store.transactions(), durability(message), hasTransactedSend(message));
    return new FanOut(broker, transaction, whenFull, stalled, sinceMillis);
  }

  /** Begins an attempt that shares the transaction of earlier ones. */
  FanOut join(FanOutTransaction transaction, Message message, long sinceMillis) {
    transaction.require(durability(message));
    return new FanOut(broker, transaction, FanOut.WhenFull.SEND_ALONE, stalled, sinceMillis);
  }

  private static CommitDurability durability(Message message) {
    return DestinationStore.durability(message.isPersistent() && message.isResponseRequired());
  }

  private boolean hasTransactedSend(Message message) {
    ActiveMQDestination name = message.getDestination();
    return message.isPersistent()
        && name.isTopic()
        && DestinationSettings.virtualTopics(broker)
            .anyMatch(topic -> topic.isTransactedSend() && DestinationSettings.covers(topic, name));
  }
}
