package io.levee.activemq.host;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFactory;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.broker.region.cursors.AbstractPendingMessageCursor;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.StoreDurableSubscriberCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.IndexListener.MessageContext;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transport.TransportServer;
import org.apache.activemq.util.LongSequenceGenerator;

/**
 * The private and protected members of ActiveMQ that the adapter uses. The accessors work only if
 * {@link #requireAll} succeeds.
 */
public final class PrivateMembers {

  private static final MemberLookup LOOKUP = new MemberLookup();

  private static final VarHandle MESSAGE_CONTEXT =
      LOOKUP.nestedField(Queue.class, "CursorAddSync", "messageContext", MessageContext.class);
  private static final VarHandle DISPATCHED =
      LOOKUP.field(PrefetchSubscription.class, "dispatched", List.class);
  private static final VarHandle DISPATCH_LOCK =
      LOOKUP.field(PrefetchSubscription.class, "dispatchLock", Object.class);
  private static final VarHandle BUFFERED =
      LOOKUP.field(AbstractStoreCursor.class, "batchList", PendingList.class);
  private static final VarHandle LAST =
      LOOKUP.field(AbstractPendingMessageCursor.class, "last", MessageReference.class);
  private static final VarHandle TOPICS =
      LOOKUP.field(StoreDurableSubscriberCursor.class, "topics", Map.class);
  private static final VarHandle DESTINATION_FACTORY =
      LOOKUP.field(BrokerService.class, "destinationFactory", DestinationFactory.class);
  private static final VarHandle SEQUENCE_GENERATOR =
      LOOKUP.field(RegionBroker.class, "sequenceGenerator", LongSequenceGenerator.class);
  private static final VarHandle CLEANUP_TIMER =
      LOOKUP.field(TopicRegion.class, "cleanupTimer", Timer.class);
  private static final VarHandle CLEANUP_TASK =
      LOOKUP.field(TopicRegion.class, "cleanupTask", TimerTask.class);
  private static final VarHandle SERVER =
      LOOKUP.field(TransportConnector.class, "server", TransportServer.class);

  /** Null before ActiveMQ 6.3, where a send locks the topic's monitor. */
  private static final VarHandle TOPIC_SEND_LOCK =
      new MemberLookup().field(Topic.class, "sendLock", ReentrantLock.class);

  private PrivateMembers() {}

  /** Throws unless the ActiveMQ on the class path has every member. */
  public static void requireAll() throws IOException {
    LOOKUP.requireAll(CursorMembers.LOOKUP, SelectorGuard.LOOKUP);
    BranchOwners.requireAll();
  }

  /** Sleeps for up to {@code millis}, and without a topic's lock if the thread has it. */
  @SuppressWarnings("WaitNotInLoop") // the caller polls
  public static void sleepUnlocked(Destination destination, long millis)
      throws InterruptedException {
    if (TOPIC_SEND_LOCK != null
        && destination instanceof Topic topic
        && TOPIC_SEND_LOCK.get(topic) instanceof ReentrantLock lock
        && lock.isHeldByCurrentThread()) {
      lock.unlock();
      try {
        Thread.sleep(millis);
      } finally {
        lock.lock();
      }
    } else if (Thread.holdsLock(destination)) {
      destination.wait(millis);
    } else {
      Thread.sleep(millis);
    }
  }

  /** The messages that a cursor has in memory. Without its monitor, only the size may be read. */
  public static PendingList buffered(AbstractStoreCursor cursor) {
    return (PendingList) BUFFERED.get(cursor);
  }

  /**
   * Clears a cursor's reference to the last message that it has returned, if that is {@code done}.
   * It would keep that message on the heap, uncounted, until it returns another. Takes no lock.
   */
  public static void forgetLast(PendingMessageCursor cursor, Predicate<MessageReference> done) {
    if (cursor instanceof AbstractPendingMessageCursor owner
        && LAST.getVolatile(owner) instanceof MessageReference last
        && done.test(last)) {
      LAST.compareAndSet(owner, last, (MessageReference) null);
    }
  }

  /** Returns the message of {@code step} if that is a transacted send to a queue. */
  public static Optional<Message> sentMessage(Synchronization step) {
    return MESSAGE_CONTEXT.coordinateTypes().get(0).isInstance(step)
        ? Optional.of(((MessageContext) MESSAGE_CONTEXT.get(step)).message)
        : Optional.empty();
  }

  /** Returns a copy of the unacknowledged messages. Mirroring them would slow every dispatch. */
  public static List<MessageReference> dispatched(PrefetchSubscription subscription) {
    return withDispatched(subscription, List::copyOf);
  }

  /** Applies {@code step} to the subscription's own list of them, under its lock. */
  @SuppressWarnings("unchecked")
  public static <T> T withDispatched(
      PrefetchSubscription subscription, Function<List<MessageReference>, T> step) {
    Object lock = DISPATCH_LOCK.get(subscription);
    synchronized (lock) {
      return step.apply((List<MessageReference>) DISPATCHED.get(subscription));
    }
  }

  /** The subscription's cursor for persistent messages of {@code topic}, if it has one now. */
  public static Optional<PendingMessageCursor> persistent(
      PrefetchSubscription subscription, Topic topic) {
    if (subscription.getPending() instanceof StoreDurableSubscriberCursor all) {
      synchronized (all) {
        return Optional.ofNullable((PendingMessageCursor) ((Map<?, ?>) TOPICS.get(all)).get(topic));
      }
    }
    return Optional.of(subscription.getPending());
  }

  /** Returns null if none is set. May be called before {@link #requireAll}. */
  public static DestinationFactory destinationFactory(BrokerService broker) {
    return DESTINATION_FACTORY == null
        ? null
        : (DestinationFactory) DESTINATION_FACTORY.get(broker);
  }

  /**
   * Raises the broker's sequence numbers to {@code start}. The broker asks the adapter for its
   * start only once, and {@code getBroker()} makes it ask before the store is open.
   */
  public static void raiseSequence(RegionBroker broker, long start) {
    LongSequenceGenerator generator = (LongSequenceGenerator) SEQUENCE_GENERATOR.get(broker);
    if (generator.getLastSequenceId() < start) {
      generator.setLastSequenceId(start);
    }
  }

  /** Replaces the task that removes offline durable subscriptions, if the broker has one. */
  public static void replaceCleanup(TopicRegion topics, TimerTask task, long periodMillis) {
    if (CLEANUP_TIMER.get(topics) instanceof Timer timer) {
      ((TimerTask) CLEANUP_TASK.getAndSet(topics, task)).cancel();
      timer.schedule(task, periodMillis, periodMillis);
    }
  }

  /** Returns null if the connector is not bound. {@link TransportConnector#getServer} binds it. */
  public static TransportServer boundServer(TransportConnector connector) {
    return AcceptHook.unwrap((TransportServer) SERVER.get(connector));
  }

  static void replaceServer(
      TransportConnector connector, TransportServer from, TransportServer to) {
    SERVER.compareAndSet(connector, from, to);
  }
}
