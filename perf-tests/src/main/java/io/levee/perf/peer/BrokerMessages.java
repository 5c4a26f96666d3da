package io.levee.perf.peer;

import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.util.ByteSequence;

/** One producer's messages, as a broker passes them to its store. Not thread-safe. */
final class BrokerMessages {

  private final ActiveMQDestination destination;
  private final Payload payload;
  private final ProducerId producer;
  private long sequence;

  BrokerMessages(ActiveMQDestination destination, Payload payload, ProducerId producer) {
    this.destination = destination;
    this.payload = payload;
    this.producer = producer;
  }

  /** Returns the next message, whose sender waits for a reply. */
  Message next() {
    sequence++;
    ActiveMQBytesMessage message = new ActiveMQBytesMessage();
    message.setMessageId(new MessageId(producer, sequence));
    message.setProducerId(producer);
    message.setDestination(destination);
    message.setPersistent(true);
    message.setResponseRequired(true);
    message.setPriority((byte) jakarta.jms.Message.DEFAULT_PRIORITY);
    message.setTimestamp(sequence);
    message.setContent(new ByteSequence(payload.body(sequence)));
    return message;
  }
}
