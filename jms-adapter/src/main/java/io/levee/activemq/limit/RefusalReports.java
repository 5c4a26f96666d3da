package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.Request;
import io.levee.store.StoreException;
import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.ProducerAck;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.state.ProducerState;
import org.slf4j.Logger;

/**
 * Reports refused sends and acknowledgements to the client as JMS exceptions.
 *
 * <p>The broker treats an {@link IOException} from an asynchronous command as a broken transport
 * and drops the connection. A {@code failover:} client would then resend the command for ever.
 */
public final class RefusalReports {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);
  private static final ScopedValue<Message> SENDING = ScopedValue.newInstance();

  private final Broker broker;
  private final StoreQuotas quotas;

  /**
   * With store quotas, a send that flow control fails is an everyday event, and is treated like a
   * refusal by the store. The broker alone would keep it in the producer's window, and confirm it
   * to an MQTT client.
   */
  public RefusalReports(Broker broker, StoreQuotas quotas) {
    this.broker = broker;
    this.quotas = quotas;
  }

  public void send(ProducerBrokerExchange producer, Message message, Request send)
      throws Exception {
    try {
      send.runWith(SENDING, message);
    } catch (Exception e) {
      if (Refusals.find(e).isPresent()) {
        releaseWindow(producer, message);
        disconnectIfMqtt(producer.getConnectionContext(), e);
      } else if (e instanceof ResourceAllocationException && quotas.isInstalled()) {
        releaseWindow(producer, message);
        reportLimit(producer.getConnectionContext(), e);
      }
      throw failed(producer.getConnectionContext(), message, message.getTransactionId(), e);
    } catch (OutOfMemoryError e) {
      if (!SENDING.isBound()) { // the broker only passes it on to a client that waits for the reply
        LOG.error(
            "The broker ran out of heap during the send of {} to {}. Raise its -Xmx, or lower memoryUsage.",
            message.getMessageId(),
            message.getDestination(),
            e);
      }
      throw e;
    }
  }

  /** Call before the reply to a send that flow control has failed, if the broker has quotas. */
  public static void reportLimit(ConnectionContext context, Exception failure) {
    if (Protocols.isMqtt(context)) {
      disconnect(context, failure);
    }
  }

  /**
   * Called by the store with each failed send. When flow control defers an asynchronous send, the
   * broker runs it later, outside the filter chain, and only logs a failure.
   */
  public static void reportIfDeferred(
      ConnectionContext context, Message message, Exception failure) {
    if (SENDING.isBound()) {
      return;
    }
    if (isSuppressed(failure)) {
      // The broker would report the send as failed, although it may have been stored.
      disconnect(context, failure);
    } else if (message.isResponseRequired()) {
      disconnectIfMqtt(context, failure);
    } else if (report(context, failure)) {
      context
          .getConnection()
          .dispatchAsync(new ProducerAck(message.getProducerId(), message.getSize()));
    }
  }

  private static boolean isSuppressed(Throwable failure) {
    return failure != null
        && (failure instanceof SuppressReplyException || isSuppressed(failure.getCause()));
  }

  private static void disconnect(ConnectionContext context, Exception failure) {
    if (context != null && context.getConnection() instanceof TransportConnection client) {
      client.serviceException(new IOException(failure.getMessage(), failure));
    }
  }

  /**
   * MQTT 3.1 has no negative acknowledgement, and the broker confirms a publish that failed. Only a
   * closed connection tells the publisher that it still owns the message.
   */
  private static void disconnectIfMqtt(ConnectionContext context, Exception failure) {
    if (context != null && Protocols.isMqtt(context)) {
      Refusals.find(failure).ifPresent(refusal -> disconnect(context, refusal));
    }
  }

  /**
   * Sends a refusal to the client's exception listener.
   *
   * @return false if {@code failure} is not a refusal, or if there is no client
   */
  public static boolean report(ConnectionContext context, Throwable failure) {
    Optional<StoreException> refusal = Refusals.find(failure);
    if (refusal.isPresent()
        && context != null
        && context.getConnection() instanceof TransportConnection client) {
      client.serviceException(Refusals.toJms(refusal.get()));
      return true;
    }
    return false;
  }

  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack, Request request)
      throws Exception {
    try {
      request.run();
    } catch (Exception e) {
      throw failed(consumer.getConnectionContext(), ack, ack.getTransactionId(), e);
    }
  }

  /** A producer with {@code producerWindowSize} would block once refused messages fill it. */
  private static void releaseWindow(ProducerBrokerExchange producer, Message message) {
    if (!message.isResponseRequired() && hasWindow(producer)) {
      ProducerId id = producer.getProducerState().getInfo().getProducerId();
      producer
          .getConnectionContext()
          .getConnection()
          .dispatchAsync(new ProducerAck(id, message.getSize()));
    }
  }

  public static boolean hasWindow(ProducerBrokerExchange producer) {
    ProducerState state = producer.getProducerState();
    return state != null && state.getInfo().getWindowSize() > 0;
  }

  /**
   * Returns the exception to throw, and marks the transaction for rollback unless the client waits
   * for the reply. Such a client decides itself whether to commit; any other may commit before it
   * learns of the failure. In a local transaction, failures outside the store follow the broker's
   * {@code rollbackOnlyOnAsyncException}.
   */
  private Exception failed(
      ConnectionContext context, Command command, TransactionId id, Exception failure) {
    Optional<Exception> refusal = Refusals.find(failure).map(Refusals::toJms);
    if (id != null
        && !(command.isResponseRequired() && Protocols.blocksForReplies(context))
        && (id.isXATransaction()
            || refusal.isPresent()
            || failure instanceof IOException
            || broker.getBrokerService().isRollbackOnlyOnAsyncException())) {
      BrokerTransactions.find(broker, context, id).ifPresent(open -> open.setRollbackOnly(failure));
    }
    return refusal.orElse(failure);
  }
}
