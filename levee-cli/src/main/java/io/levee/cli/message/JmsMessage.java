package io.levee.cli.message;

import io.levee.activemq.schema.AmqpEncoding;
import io.levee.activemq.schema.MessageCorrection;
import io.levee.store.Bytes;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.util.ByteSequence;

/** A broker's message. Its content is held apart, so that it can be streamed. */
public record JmsMessage(ActiveMQMessage headers, Optional<RawBody> content) {

  /** Takes the content out of {@code message}. */
  public static JmsMessage split(ActiveMQMessage message) {
    Optional<RawBody> content =
        Optional.ofNullable(message.getContent())
            .map(bytes ->
                RawBody.of(Bytes.copyOf(bytes.getData(), bytes.getOffset(), bytes.getLength())));
    message.setContent(null);
    return new JmsMessage(message, content);
  }

  /** Where it was sent: each part of a composite destination. */
  public Stream<ActiveMQDestination> destinations() {
    return Stream.ofNullable(headers.getDestination())
        .flatMap(to -> to.isComposite() ? Stream.of(to.getCompositeDestinations()) : Stream.of(to));
  }

  /** Gives the headers what only the content of a raw AMQP message has. Returns this. */
  public JmsMessage withAmqpHeaders() throws IOException {
    if (AmqpEncoding.isRaw(headers)) {
      AmqpEncoding.copyHeaders(join());
      headers.setContent(null);
    }
    return this;
  }

  /** The message to store after the last change of its headers, which can change its content. */
  public JmsMessage aligned() throws IOException {
    if (!MessageCorrection.hasProtocolNotes(headers)) {
      return this;
    }
    MessageCorrection.align(join());
    return split(headers);
  }

  /** Reads the content into the message. */
  public ActiveMQMessage join() throws IOException {
    headers.setContent(content.isPresent() ? new ByteSequence(content.get().readAll()) : null);
    return headers;
  }
}
