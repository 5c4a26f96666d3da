package io.levee.activemq;

import io.levee.activemq.config.ByteSize;
import io.levee.store.Bytes;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.TopicOptions;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.DestinationMapEntry;
import org.apache.activemq.filter.PropertyExpression;

/**
 * Which topics a {@link TopicLogPlugin} keeps, and for how long. {@code topic} is a name or has
 * wildcards, as in a {@code policyEntry} of the broker; of several that match a topic the closest
 * one counts. A message goes at whichever limit it reaches first; without one everything is kept.
 */
public final class TopicLogPolicy extends DestinationMapEntry<TopicLogPolicy> {

  /** Clients that lost their connection send again what was not answered. */
  private static final long SENT_AGAIN_MILLIS = TimeUnit.MINUTES.toMillis(10);

  private TopicOptions options = TopicOptions.KEEP_ALL.deduplicatingMillis(SENT_AGAIN_MILLIS);
  private Compaction compaction = Compaction.DEFAULT;
  private Optional<PropertyExpression> key = Optional.empty();

  /** A policy without limits, to be changed before the broker starts. */
  public TopicLogPolicy() {}

  /** How long a message is kept after it was sent. */
  public void setRetainMillis(long millis) {
    options = options.retainingMillis(millis);
  }

  /**
   * How much one topic keeps: a number of bytes, also written as {@code 512mb} or {@code 2gb}. A
   * message or a transaction that is larger by itself is refused to its sender.
   */
  public void setRetainBytes(String size) {
    options = options.retainingBytes(ByteSize.parse("retainBytes", size));
  }

  /** How many messages one topic keeps; a transaction that sends more is refused. */
  public void setRetainMessages(long messages) {
    options = options.retainingMessages(messages);
  }

  /**
   * Keeps the newest message of each key only: of those with the same value in that property. A
   * header may be named as in a selector, such as {@code JMSCorrelationID}. A message without it is
   * kept; one without a body says that there is nothing any more under its key, and goes later.
   */
  public void setCompactBy(String property) {
    key = Optional.of(new PropertyExpression(property));
  }

  /** How old a newer message is at least when the one before it goes; 0 unless set. */
  public void setCompactLagMillis(long millis) {
    compaction = compaction.laggingMillis(millis);
  }

  /** How long a message without a body stays after the one before it went; a day unless set. */
  public void setTombstoneMillis(long millis) {
    compaction = compaction.keepingTombstonesMillis(millis);
  }

  void requireTopic() {
    if (destination == null || !destination.isTopic()) {
      throw new IllegalArgumentException(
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
}
