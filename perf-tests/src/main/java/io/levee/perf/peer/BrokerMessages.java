package io.levee.perf.peer;

import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.util.ByteSequence;

/** One producer's messages, as a broker passes them to its store. Not thread-safe. */
public final class BrokerMessages {

  private final ActiveMQDestination destination;
  private final Payload payload;
  private final ProducerId producer;
  private long sequence;

  /** Uses the first producer's id. */
  public BrokerMessages(ActiveMQDestination destination, Payload payload) {
    this(destination, payload, new ProducerId(Payload.producerName(0)));
  }

  BrokerMessages(ActiveMQDestination destination, Payload payload, ProducerId producer) {
    this.destination = destination;
    this.payload = payload;
    this.producer = producer;
  }

  /** Returns the next message; {@code sync} if its sender waits for a reply. */
  public Message next(boolean sync) {
    sequence++;
    ActiveMQBytesMessage message = new ActiveMQBytesMessage();
    message.setMessageId(new MessageId(producer, sequence));
    message.setProducerId(producer);
    message.setDestination(destination);
    message.setPersistent(true);
    message.setResponseRequired(sync);
    message.setPriority((byte) jakarta.jms.Message.DEFAULT_PRIORITY);
    message.setTimestamp(sequence);
    message.setContent(new ByteSequence(payload.body(sequence)));
    return message;
  }
}
