package io.levee.cli.client;

import io.levee.activemq.schema.MessageCorrection;
import jakarta.jms.JMSException;
import java.io.IOException;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.Message;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFilter;

/**
 * {@linkplain MessageCorrection#align Aligns} each message that is sent synchronously. Only the
 * transport sees it with the ID, the time and the expiration that the send has given it.
 */
@SuppressWarnings("serial") // never serialized
final class AligningConnections extends ActiveMQConnectionFactory {

  AligningConnections(String url) {
    super(url);
  }

  @Override
  protected Transport createTransport() throws JMSException {
    return new TransportFilter(super.createTransport()) {
      @Override
      public Object request(Object command) throws IOException {
        return next.request(aligned(command));
      }

      @Override
      public Object request(Object command, int timeout) throws IOException {
        return next.request(aligned(command), timeout);
      }
    };
  }

  private static Object aligned(Object command) throws IOException {
    if (command instanceof Message message) {
      MessageCorrection.align(message);
    }
    return command;
  }
}
