package io.levee.activemq.logtopic;

import io.levee.activemq.schema.MessageCopies;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicPage;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.transaction.Transaction;

/** The messages of topics, in the order of their commits. For any thread. */
public interface MessageLog {

  /** Whether the messages of a topic are kept. */
  boolean keeps(ActiveMQDestination topic);

  /** The topics that have a log, also those that the broker has removed. */
  List<ActiveMQDestination> topics() throws IOException;

  /** Makes the log of a topic ready; one that is there is kept as the topic's policy says now. */
  void open(ActiveMQDestination topic) throws IOException;

  /**
   * Appends a message to the log of its destination: when its transaction is committed, or now when
   * it has none. One that is there already, because its sender had no answer, is left out.
   *
   * @return done when the message can be read; for one of a transaction at once. It fails with an
   *     {@link IOException}, and what depends on it must be quick
   */
  CompletableFuture<Void> append(Message message) throws IOException;

  /**
   * Appends a message when {@code transaction} commits.
   *
   * @param published called if messages become readable after the store's commit instead of with it
   */
  default void appendAtCommit(Message message, Transaction transaction, Runnable published)
      throws IOException {
    append(message).join();
  }

  /**
   * A view of {@code store} that appends a non-transacted message in the commit that stores it for
   * durable subscriptions.
   *
   * @param appended receives those messages; the caller appends all others
   */
  default TopicMessageStore appendingOnAdd(TopicMessageStore store, Consumer<Message> appended) {
    return store;
  }

  /** Completes the transactions that the previous run committed. Called before clients connect. */
  default void recover() throws IOException {}

  /** Publishes committed messages that are not readable yet; false if there was nothing to try. */
  default boolean publishPending() {
    return false;
  }

  /** What the producer is told of a failed append; empty if its connection should be closed. */
  default Optional<JMSException> asRefusal(Throwable failure) {
    return Optional.empty();
  }

  /**
   * Tells the producer why its append was refused, if flow control had deferred the send. The
   * broker drops the exception of such a send.
   */
  default void reportIfDeferred(ConnectionContext context, Message message, Exception failure) {}

  /** Returns the next messages, oldest first. Empty at the end of the log. */
  TopicPage read(ActiveMQDestination topic, Seek after, int limit) throws IOException;

  /** The position up to which a consumer has come, if it is stored. */
  OptionalLong savedPosition(ActiveMQDestination topic, String consumer) throws IOException;

  /** Stores how far a consumer has come. That survives the death of the broker's process. */
  void savePosition(ActiveMQDestination topic, String consumer, long position) throws IOException;

  /** Forgets how far a consumer has come, if that is stored. */
  void forgetPosition(ActiveMQDestination topic, String consumer) throws IOException;

  /** The consumers whose position is stored. */
  List<String> savedConsumers(ActiveMQDestination topic) throws IOException;

  /** The message as it was sent, a new object each time. */
  Message restore(StoredTopicMessage stored) throws IOException;

  /** A retry for one subscription is not logged again, because every reader would see it. */
  static boolean takes(Message message) throws IOException {
    return MessageCopies.recipient(message).isEmpty();
  }
}
