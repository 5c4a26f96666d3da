package io.levee.store.topic;

import java.util.Objects;

/**
 * A message that a topic will have. Its {@linkplain TopicMessage#identity identity} is taken at
 * once; whether it is a {@linkplain TopicMessage#deduplicationKey repetition} is found out when it
 * is due. It has no number of its producer: those go up from message to message as the topic has
 * them, and this one comes behind others that are sent later.
 *
 * @param append when, and what it is cancelled by
 * @param message the message
 */
public record DelayedMessage(DelayedAppend append, TopicMessage message) {

  public DelayedMessage {
    Objects.requireNonNull(append, "append");
    if (message.producerSequence().isPresent()) {
      throw new IllegalArgumentException(
          "A delayed message cannot have a producer sequence. Give it an identity instead.");
    }
  }
}
