package io.levee.activemq;

import io.levee.activemq.host.BadProperty;
import io.levee.activemq.host.PropertyText;
import io.levee.store.Bytes;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.TopicOptions;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.DestinationMapEntry;
import org.apache.activemq.filter.PropertyExpression;

/**
 * Selects topics for a {@link TopicLogPlugin} and sets their retention. {@code topic} is a name or
 * a wildcard, as in the broker's {@code policyEntry}, and the most specific matching policy
 * applies. A message is removed at the first limit that it reaches. Without limits, all messages
 * are kept.
 */
public final class TopicLogPolicy extends DestinationMapEntry<TopicLogPolicy> {

  /** Clients that lost their connection send again what was not answered. */
  private static final long SENT_AGAIN_MILLIS = TimeUnit.MINUTES.toMillis(10);

  private TopicOptions options = TopicOptions.KEEP_ALL.deduplicatingMillis(SENT_AGAIN_MILLIS);
  private Compaction compaction = Compaction.DEFAULT;
  private Optional<PropertyExpression> key = Optional.empty();

  /** Creates a policy without limits. Configure it before the broker starts. */
  public TopicLogPolicy() {}

  /** Sets the name or wildcard, with or without {@code topic://}. */
  @Override
  public void setTopic(String name) {
    setDestination(ActiveMQDestination.createDestination(name, ActiveMQDestination.TOPIC_TYPE));
  }

  /** Sets how long a message is kept after it was sent. */
  public void setRetainMillis(long millis) {
    options = BadProperty.check("retainMillis", () -> options.retainingMillis(millis));
  }

  /**
   * Sets the maximum size of each topic, in bytes or with a unit, as in {@code 512mb} or {@code
   * 2gb}. A message or transaction that exceeds it by itself is refused.
   */
  public void setRetainBytes(String size) {
    long bytes = PropertyText.bytes("retainBytes", size);
    options = BadProperty.check("retainBytes", () -> options.retainingBytes(bytes));
  }

  /**
   * Sets the maximum number of messages in each topic. A transaction that sends more is refused.
   */
  public void setRetainMessages(long messages) {
    options = BadProperty.check("retainMessages", () -> options.retainingMessages(messages));
  }

  /**
   * Turns on compaction, which keeps only the newest message for each value of {@code property}. A
   * header can be named as in a selector, such as {@code JMSCorrelationID}. A message without the
   * property is kept. One without a body is a tombstone: it deletes its key, and is itself
   * {@linkplain #setTombstoneMillis removed later}.
   */
  public void setCompactBy(String property) {
    key = Optional.of(new PropertyExpression(property));
  }

  /**
   * Sets how old a message must be before compaction removes the one that it replaces. The default
   * is 0.
   */
  public void setCompactLagMillis(long millis) {
    compaction = BadProperty.check("compactLagMillis", () -> compaction.laggingMillis(millis));
  }

  /**
   * Sets how long a tombstone is kept after the message that it replaced was removed. The default
   * is one day.
   */
  public void setTombstoneMillis(long millis) {
    compaction =
        BadProperty.check("tombstoneMillis", () -> compaction.keepingTombstonesMillis(millis));
  }

  void requireTopic() {
    if (destination == null || !destination.isTopic()) {
      throw BadProperty.of(
          "A TopicLogPolicy needs a topic, such as news or news.>, but its destination is "
              + destination);
    }
  }

  TopicOptions options() {
    return key.isPresent() ? options.compacting(compaction) : options;
  }

  /** What a message is about, where only the newest one of each key is kept. */
  Optional<Bytes> key(Message message) throws IOException {
    if (key.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.ofNullable(key.get().evaluate(message)).map(value -> Bytes.utf8("" + value));
    } catch (JMSException e) {
      throw new IOException("Cannot read the compactBy property " + key.get() + " of a message", e);
    }
  }

  // For DurationBeanInfo.

  void retainMillisFromXml(Object value) {
    setRetainMillis(PropertyText.millis("retainMillis", value));
  }

  void compactLagMillisFromXml(Object value) {
    setCompactLagMillis(PropertyText.millis("compactLagMillis", value));
  }

  void tombstoneMillisFromXml(Object value) {
    setTombstoneMillis(PropertyText.millis("tombstoneMillis", value));
  }
}
