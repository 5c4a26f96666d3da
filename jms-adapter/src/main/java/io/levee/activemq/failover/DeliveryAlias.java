package io.levee.activemq.failover;

import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;

/**
 * Gives messages an internal id that is unique to one consumer on one connection. The client
 * matches messages by producer and sequence number, and shows the application the id's text, which
 * stays the same.
 */
public final class DeliveryAlias {

  /** Before this version of OpenWire, an id has no text of its own. */
  public static final int FIRST_VERSION = 10;

  private final String suffix = "~" + Long.toHexString(ThreadLocalRandom.current().nextLong());

  /** A copy of {@code message} under its alias. The original is shared with the store. */
  public Message apply(Message message) {
    MessageId id = message.getMessageId();
    Message copy = message.copy();
    copy.setMessageId(withConnection(id, id.getProducerId().getConnectionId() + suffix));
    return copy;
  }

  /** The id that {@code alias} stands for; empty if it is not of this alias. */
  public Optional<MessageId> resolve(MessageId alias) {
    String connection = alias.getProducerId().getConnectionId();
    return connection.endsWith(suffix)
        ? Optional.of(
            withConnection(alias, connection.substring(0, connection.length() - suffix.length())))
        : Optional.empty();
  }

  private static MessageId withConnection(MessageId id, String connection) {
    ProducerId producer = new ProducerId(id.getProducerId());
    producer.setConnectionId(connection);
    MessageId changed = new MessageId(producer, id.getProducerSequenceId());
    changed.setBrokerSequenceId(id.getBrokerSequenceId());
    changed.setTextView(id.toString());
    return changed;
  }
}
