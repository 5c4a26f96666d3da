package io.levee.activemq.migration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.util.ByteSequence;

/** The contents of a {@link FormerSource}, open while they are copied. */
interface FormerStore extends AutoCloseable {

  Collection<ActiveMQDestination> destinations() throws Exception;

  /**
   * The directories with messages that are not read, because their destination is looked up
   * elsewhere.
   */
  default Collection<Path> bypassed() throws Exception {
    return List.of();
  }

  /** Passes the messages of {@code queue} to {@code taker} in their order. */
  void readQueue(ActiveMQQueue queue, Taker taker) throws Exception;

  FormerTopic topic(ActiveMQTopic topic) throws Exception;

  /** A store of scheduled messages like the one that the broker had beside this one. */
  JobSchedulerStore newJobSchedulerStore() throws IOException;

  /** What the broker, as it is now, would have written for a message that it has scheduled. */
  ByteSequence inPresentFormat(ByteSequence scheduled);

  /** Throws if a broker that ignores the lock may have written to the store since it was opened. */
  default void requireUnchanged() throws IOException {}

  @Override
  void close() throws IOException;

  /** What a transaction has prepared is shown by no queue, and would be left behind. */
  static void requireNoneInDoubt(List<String> transactions) throws IOException {
    if (!transactions.isEmpty()) {
      throw new IOException(
          "It has %d in-doubt XA transactions, including %s. Start the broker on that store and commit or roll them back first."
              .formatted(transactions.size(), transactions.stream().limit(3).toList()));
    }
  }

  /**
   * A topic of a {@link FormerStore}. Pending messages may include some that a selector rejects.
   */
  interface FormerTopic {

    List<SubscriptionInfo> subscriptions() throws Exception;

    /** Whether {@link #subscriptions} have their true {@code noLocal} flag. */
    default boolean keepsNoLocal() {
      return true;
    }

    /** Passes every message to {@code taker}, oldest first. */
    void readAll(Taker taker) throws Exception;

    /** Passes the messages that are pending for {@code subscription}, oldest first. */
    void readPending(SubscriptionInfo subscription, Taker taker) throws Exception;

    Optional<MessageId> firstPending(SubscriptionInfo subscription) throws Exception;

    int pendingCount(SubscriptionInfo subscription) throws Exception;
  }

  /** Does something with a message. */
  interface Taker {
    void take(Message message) throws Exception;
  }
}
