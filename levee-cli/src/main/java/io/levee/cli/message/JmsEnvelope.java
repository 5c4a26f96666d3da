package io.levee.cli.message;

import java.util.Optional;
import org.apache.activemq.command.Message;

/**
 * A JMS message whose body has not been read.
 *
 * @param message its headers and properties; its own content must not be used
 * @param content its marshalled, possibly compressed body; empty if it has none
 */
public record JmsEnvelope(Message message, Optional<Payload> content) {}
