package io.levee.activemq.schema;

import io.levee.store.Bytes;
import io.levee.store.MessageIdentity;
import java.util.Optional;

/**
 * What is stored of a scheduled message.
 *
 * @param bytes what the listeners are handed
 * @param sent which message of its producer it is: so the broker knows it when a client that got no
 *     answer sends it again; empty for what is no message
 */
public record JobPayload(Bytes bytes, Optional<MessageIdentity> sent) {}
