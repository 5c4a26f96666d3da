package io.levee.activemq.schema;

import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.MessageId;

/**
 * Identifies one copy of a message. The id alone does not: composite destinations and virtual
 * topics put the same id into several queues. Ids are compared by producer and sequence, never by
 * their text, which an AMQP application chooses.
 */
public record MessageKey(ActiveMQDestination destination, MessageId id) {}
