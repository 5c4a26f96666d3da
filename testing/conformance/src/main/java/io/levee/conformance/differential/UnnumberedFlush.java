package io.levee.conformance.differential;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.command.FlushCommand;
import org.apache.activemq.command.Response;
import org.apache.activemq.transport.MutexTransport;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFilter;
import org.apache.activemq.transport.TransportListener;
import org.apache.activemq.util.JMSExceptionSupport;

/**
 * A round trip of a failover client that uses no command number. After a restart, Levee would take
 * the numbers of the test's own round trips for lost acknowledgements.
 */
final class UnnumberedFlush extends TransportFilter {

  private final Semaphore replies = new Semaphore(0);

  private UnnumberedFlush(Transport belowNumbering) {
    super(belowNumbering);
  }

  static UnnumberedFlush install(ActiveMQConnection connection) {
    Transport belowNumbering = connection.getTransport().narrow(MutexTransport.class);
    TransportListener numbering = belowNumbering.getTransportListener();
    UnnumberedFlush flush = new UnnumberedFlush(belowNumbering);
    flush.setTransportListener(numbering);
    return flush;
  }

  @Override
  public void onCommand(Object command) {
    if (command instanceof Response response && response.getCorrelationId() == 0) {
      replies.release();
    } else {
      super.onCommand(command);
    }
  }

  void roundTrip() throws JMSException {
    FlushCommand flush = new FlushCommand();
    flush.setResponseRequired(true);
    try {
      oneway(flush);
      if (!replies.tryAcquire(2, TimeUnit.MINUTES)) {
        throw new InterruptedIOException("The broker did not answer a flush");
      }
    } catch (IOException e) {
      throw JMSExceptionSupport.create(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw JMSExceptionSupport.create(e);
    }
  }
}
