package io.levee.activemq.destination;

import io.levee.activemq.host.GuardedTopic;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.SubscriptionRecovery;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.NoSubscriptionRecoveryPolicy;
import org.apache.activemq.broker.region.policy.RetainedMessageSubscriptionRecoveryPolicy;
import org.apache.activemq.broker.region.policy.StrictOrderDispatchPolicy;
import org.apache.activemq.broker.region.policy.SubscriptionRecoveryPolicy;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.InlineListenableFuture;
import org.apache.activemq.store.ListenableFuture;

/**
 * Holds back a topic's dispatch until the {@link DispatchOrder} allows it, so that subscribers get
 * only stored messages. The first step of a dispatch, outside the topic's send lock, is a call to
 * the subscription recovery policy, which this class decorates. {@link SubscriptionRetries} takes
 * over the dispatch at the same point.
 */
final class DispatchBarrier implements SubscriptionRecoveryPolicy {

  /** A topic adds and dispatches a message on one thread. */
  private static final ThreadLocal<DispatchOrder.Send> NEXT = new ThreadLocal<>();

  private final SubscriptionRecoveryPolicy next;

  private DispatchBarrier(SubscriptionRecoveryPolicy next) {
    this.next = next;
  }

  /**
   * Decorates the policy of the message's topic if necessary. Call under the topic's lock.
   *
   * @return false if the message must be stored at once
   */
  static boolean prepare(ConnectionContext context, Message message) {
    if (!message.isInTransaction()
        && context != null
        && message.getRegionDestination() instanceof Topic topic
        && !context.isInTransaction()
        && allowsIt(topic)
        && passesThrough(message)) {
      return install(topic);
    }
    return false;
  }

  /** Returns false if the topic has no policy that can be decorated. */
  static boolean install(Topic topic) {
    if (topic.getSubscriptionRecoveryPolicy()
        instanceof RetainedMessageSubscriptionRecoveryPolicy outer) {
      SubscriptionRecoveryPolicy policy = outer.getWrapped();
      if (!(policy instanceof DispatchBarrier)) {
        outer.setWrapped(
            new DispatchBarrier(policy == null ? new NoSubscriptionRecoveryPolicy() : policy));
      }
      return true;
    }
    return false;
  }

  /** A subclass may dispatch differently, and strict order allows no exception to the order. */
  private static boolean allowsIt(Topic topic) {
    return topic.getClass() == GuardedTopic.class
        && !(topic.getDispatchPolicy() instanceof StrictOrderDispatchPolicy);
  }

  /** The outer policy keeps a retained message first, and stops at unreadable properties. */
  private static boolean passesThrough(Message message) {
    try {
      return message.getProperty(RetainedMessageSubscriptionRecoveryPolicy.RETAIN_PROPERTY) == null;
    } catch (IOException | RuntimeException e) {
      return false; // the topic meets the same error at the dispatch, and reports it
    }
  }

  /**
   * Makes the dispatch of {@code send} wait for its turn.
   *
   * @param dispatched what the topic would get after the dispatch
   * @return what it gets instead, which waits if the policy was replaced meanwhile
   */
  static ListenableFuture<Object> hold(
      DispatchOrder.Send send, ListenableFuture<Object> dispatched) {
    NEXT.set(send);
    return new InlineListenableFuture() {
      @Override
      public Object get() throws InterruptedException, ExecutionException {
        NEXT.set(null);
        try {
          send.awaitTurn();
        } catch (IOException e) {
          throw new ExecutionException(e);
        }
        send.end();
        return dispatched.get();
      }
    };
  }

  private static void awaitTurn(MessageReference message) throws IOException {
    DispatchOrder.Send send = NEXT.get();
    if (send != null && send.message().getMessageId().equals(message.getMessageId())) {
      NEXT.set(null);
      send.awaitTurn();
    }
  }

  @Override
  public boolean add(ConnectionContext context, MessageReference message) throws Exception {
    try {
      awaitTurn(message);
    } catch (IOException | RuntimeException e) {
      // The topic has counted the message, and now aborts its dispatch.
      ((Topic) message.getRegionDestination()).getDestinationStatistics().getEnqueues().decrement();
      throw e;
    }
    return !SubscriptionRetries.dispatch(message.getMessage()) && next.add(context, message);
  }

  @Override
  public void recover(ConnectionContext context, Topic topic, SubscriptionRecovery subscription)
      throws Exception {
    next.recover(context, topic, subscription);
  }

  @Override
  public Message[] browse(ActiveMQDestination destination) throws Exception {
    return next.browse(destination);
  }

  @Override
  public SubscriptionRecoveryPolicy copy() {
    return next.copy();
  }

  @Override
  public void setBroker(Broker broker) {
    next.setBroker(broker);
  }

  @Override
  public void start() throws Exception {
    next.start();
  }

  @Override
  public void stop() throws Exception {
    next.stop();
  }
}
