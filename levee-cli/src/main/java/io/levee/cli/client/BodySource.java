package io.levee.cli.client;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;

/** The bodies that one producer sends, in order. */
interface BodySource extends Closeable {

  /** Returns a message with the next body, or nothing after the last. */
  Optional<Message> next(Session session) throws IOException, JMSException;

  @Override
  default void close() throws IOException {}

  /** Random test bodies for the message numbers from {@code first} up to {@code end}. */
  static BodySource generated(int first, int end, int size) {
    PrimitiveIterator.OfInt numbers = IntStream.range(first, end).iterator();
    return session ->
        numbers.hasNext()
            ? Optional.of(bytesMessage(session, GeneratedBody.of(numbers.nextInt(), size)))
            : Optional.empty();
  }

  static Message bytesMessage(Session session, byte[] body) throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.writeBytes(body);
    return message;
  }
}
