package io.levee.load;

import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;

/**
 * The work of one seed. Steps run in sequence, and the items of a step run concurrently. A
 * message's id is its index in {@code messages}.
 */
record Scenario(
    long seed, int backlogPercent, int scanMillis, List<Message> messages, List<List<Work>> steps) {

  /** The limit of an item that processes all messages. */
  static final int ALL = Integer.MAX_VALUE;

  static final int HEAP_MB = 96;

  /** The two values of {@code scanMillis}, the broker's {@code expireMessagesPeriod}. */
  static final int SHORT_SCAN = 1_000;

  static final int STOCK_SCAN = 30_000;

  BitSet select(Predicate<Message> filter) {
    BitSet ids = new BitSet();
    messages.stream().filter(filter).forEach(message -> ids.set(message.id()));
    return ids;
  }

  <T extends Work> Stream<T> all(Class<T> type) {
    return steps.stream().flatMap(List::stream).filter(type::isInstance).map(type::cast);
  }

  /** {@code producer} is the first id of the message's fill. Group 0 means no group. */
  record Message(
      int id, int producer, int size, boolean persistent, int priority, int group, int kind) {}

  /** A queue or topic. Its name is such as {@code queue0} or {@code prioritized.topic1}. */
  record Destination(String name) {
    boolean isTopic() {
      return name.contains("topic");
    }

    boolean isPrioritized() {
      return name.startsWith("prioritized.");
    }

    /** Whether its first consumer cannot take the head, and gets nothing from KahaDB. */
    boolean isBlocked() {
      return name.contains("blocked");
    }

    ActiveMQDestination jms() {
      return isTopic() ? new ActiveMQTopic(name) : new ActiveMQQueue(name);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /** Selects a range of the property {@code kind}. */
  record Selector(int from, int to) {
    static final Selector NONE = new Selector(0, 9);

    boolean matches(Message message) {
      return message.kind() >= from && message.kind() <= to;
    }

    /** Returns null for {@link #NONE}. */
    String jms() {
      return equals(NONE) ? null : "kind BETWEEN " + from + " AND " + to;
    }

    @Override
    public String toString() {
      return equals(NONE) ? "none" : "kind " + from + ".." + to;
    }
  }

  /** A queue, or a subscription to a topic. Only a subscription has a selector of its own. */
  record Source(Destination destination, int number, boolean durable, Selector selector) {
    static Source queue(Destination queue) {
      return new Source(queue, 0, true, Selector.NONE);
    }

    @Override
    public String toString() {
      return destination
          + (!destination.isTopic() ? "" : (durable ? "/durable" : "/plain") + number);
    }
  }

  enum Ack {
    AUTO,
    CLIENT,
    TRANSACTED
  }

  enum Operation {
    COPY,
    MOVE,
    REMOVE,
    COPY_BY_ID,
    MOVE_BY_ID,
    REMOVE_BY_ID,
    GET_BY_ID,
    RETRY
  }

  sealed interface Work {}

  /** Creates a durable subscription, and leaves it offline. */
  record Subscribe(Source source) implements Work {}

  /** Sends the ids from {@code first} on. With a batch of 0 it uses no transactions. */
  record Fill(Destination to, int first, int count, int batch, String content) implements Work {}

  /** Opens a consumer that holds its prefetch until a {@link Consume} resumes it. */
  record Stall(Consume consumer) implements Work {}

  record Consume(
      Source source,
      Selector selector,
      Ack ack,
      int batch,
      int prefetch,
      int limit,
      boolean slow,
      boolean resumes)
      implements Work {

    Consume resumed(int newLimit) {
      return new Consume(source, selector, ack, batch, prefetch, newLimit, slow, true);
    }
  }

  record Browse(Source queue, Selector selector) implements Work {}

  /** A JMX operation. One by id picks the message at {@code percentile} of the backlog. */
  record Manage(Source queue, Operation operation, Selector selector, int maximum, int percentile)
      implements Work {}

  record Restart(boolean kill) implements Work {}

  /** Waits for the broker's expiry scan, which pages messages in. */
  record Pause() implements Work {}

  /**
   * The last step. If the sources still owe persistent messages, it kills and restarts the broker
   * and drains them one at a time. A message that does not arrive even then is lost.
   */
  record Audit(List<Source> sources) implements Work {}
}
