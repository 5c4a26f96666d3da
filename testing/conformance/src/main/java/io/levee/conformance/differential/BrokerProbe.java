package io.levee.conformance.differential;

import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.store.MessageStore;

/**
 * A plug-in that tracks which clients are connected and which were sent a message, and awaits dead
 * letters.
 */
final class BrokerProbe extends BrokerPluginSupport {

  private record DeadLetter(MessageStore source, Destination target, long enqueues) {}

  private final AtomicReference<DeadLetter> lastDeadLetter = new AtomicReference<>();
  private final Set<String> connected = ConcurrentHashMap.newKeySet();
  private final Set<String> dispatchedTo = ConcurrentHashMap.newKeySet();

  @Override
  public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
    super.addConnection(context, info);
    connected.add(info.getClientId());
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    super.removeConnection(context, info, error);
    connected.remove(info.getClientId());
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    dispatchedTo.add(dispatch.getConsumerId().getConnectionId());
    super.preProcessDispatch(dispatch);
  }

  /** A virtual topic fans out in this order, which is otherwise that of identity hashes. */
  @Override
  public Set<Destination> getDestinations(ActiveMQDestination pattern) {
    Set<Destination> sorted = new TreeSet<>(Comparator.comparing(Destination::getName));
    sorted.addAll(super.getDestinations(pattern));
    return sorted;
  }

  /** Levee commits dead letters later, and keeps their order only for each source. */
  @Override
  public boolean sendToDeadLetterQueue(
      ConnectionContext context, MessageReference message, Subscription consumer, Throwable cause) {
    try {
      awaitDeadLetter();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
    boolean sent = super.sendToDeadLetterQueue(context, message, consumer, cause);
    Destination source = (Destination) message.getRegionDestination();
    boolean batched = message instanceof QueueMessageReference || consumer != null;
    if (sent && batched && source.getMessageStore() != null) {
      ActiveMQDestination name =
          source.getDeadLetterStrategy().getDeadLetterQueueFor(message.getMessage(), consumer);
      Destination target = getDestinationMap().get(name);
      lastDeadLetter.set(new DeadLetter(source.getMessageStore(), target, enqueues(target)));
    }
    return sent;
  }

  /** Waits until the last dead letter is in its queue. */
  void awaitDeadLetter() throws Exception {
    DeadLetter last = lastDeadLetter.getAndSet(null);
    if (last != null) {
      last.source().getMessageCount(); // submits the commit
      Destination target = last.target();
      while (target instanceof DestinationFilter filter) {
        target = filter.getNext();
      }
      Field sends = Queue.class.getDeclaredField("pendingSends");
      sends.setAccessible(true);
      AtomicInteger pending = (AtomicInteger) sends.get(target);
      // An open transaction can have a pending send too.
      Await.until(() -> pending.get() == 0 || enqueues(last.target()) > last.enqueues());
      target.wakeup(); // the thread that has added the message may be slower
    }
  }

  private static long enqueues(Destination queue) {
    return queue.getDestinationStatistics().getEnqueues().getCount();
  }

  boolean isConnected(String clientId) {
    return connected.contains(clientId);
  }

  /** Returns whether the connection was sent a message since the last call. */
  boolean pollDispatched(String connectionId) {
    return dispatchedTo.remove(connectionId);
  }
}
