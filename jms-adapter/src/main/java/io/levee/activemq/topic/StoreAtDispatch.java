package io.levee.activemq.topic;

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
 * Commits a topic's synchronous send as the first step of its dispatch. The topic calls its store
 * under a lock, where each producer would need a sync of its own. The dispatch runs outside that
 * lock, so producers share a group commit, and subscribers still get only synced messages.
 *
 * <p>That first step is a call to the subscription recovery policy, which this class decorates.
 */
final class StoreAtDispatch implements SubscriptionRecoveryPolicy {

  /** Stores a message and returns when it is durable. */
  interface Commit {
    void run() throws IOException;
  }

  private record Deferred(Message message, Commit commit) {}

  /** A topic adds and dispatches a message on one thread. */
  private static final ThreadLocal<Deferred> DEFERRED = new ThreadLocal<>();

  private final SubscriptionRecoveryPolicy next;

  private StoreAtDispatch(SubscriptionRecoveryPolicy next) {
    this.next = next;
  }

  /**
   * Decorates the policy of the message's topic if necessary. Call under the topic's lock.
   *
   * @return false if the message must be stored at once
   */
  static boolean prepare(ConnectionContext context, Message message) {
    if (message.isResponseRequired()
        && !message.isInTransaction()
        && message.getRegionDestination() instanceof Topic topic
        && !context.isInTransaction()
        && allowsIt(topic)
        && topic.getSubscriptionRecoveryPolicy()
            instanceof RetainedMessageSubscriptionRecoveryPolicy outer
        && passesThrough(message)) {
      SubscriptionRecoveryPolicy policy = outer.getWrapped();
      if (!(policy instanceof StoreAtDispatch)) {
        outer.setWrapped(
            new StoreAtDispatch(policy == null ? new NoSubscriptionRecoveryPolicy() : policy));
      }
      return true;
    }
    return false;
  }

  /**
   * A subclass may dispatch differently, and strict order needs the commits in the lock's order.
   */
  private static boolean allowsIt(Topic topic) {
    return topic.getClass() == Topic.class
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
   * Leaves {@code commit} to the dispatch of {@code message}.
   *
   * @param dispatched what the topic would get after the dispatch
   * @return what it gets instead, which commits if the policy was replaced meanwhile
   */
  static ListenableFuture<Object> defer(
      Message message, Commit commit, ListenableFuture<Object> dispatched) {
    DEFERRED.set(new Deferred(message, commit));
    return new InlineListenableFuture() {
      @Override
      public Object get() throws InterruptedException, ExecutionException {
        try {
          commitIfDeferred(message);
        } catch (IOException e) {
          throw new ExecutionException(e);
        }
        return dispatched.get();
      }
    };
  }

  private static void commitIfDeferred(MessageReference message) throws IOException {
    Deferred deferred = DEFERRED.get();
    if (deferred != null && deferred.message.getMessageId().equals(message.getMessageId())) {
      DEFERRED.set(null);
      deferred.commit.run();
    }
  }

  @Override
  public boolean add(ConnectionContext context, MessageReference message) throws Exception {
    try {
      commitIfDeferred(message);
    } catch (IOException | RuntimeException e) {
      // The topic has counted the message, and now aborts its dispatch.
      ((Topic) message.getRegionDestination()).getDestinationStatistics().getEnqueues().decrement();
      throw e;
    }
    return next.add(context, message);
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
