package io.levee.activemq.failover;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.schema.MessageKey;
import io.levee.activemq.transaction.OverlappingAcks;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.transaction.Synchronization;
import org.slf4j.Logger;

/**
 * Takes from a queue what its client acknowledges, and nothing that lies between.
 *
 * <p>A client acknowledges what it received in a transaction by the first message, the last, and
 * their count. The broker takes all that it handed out from the one to the other, and does not
 * count. When the client has connected again over {@code failover:}, it keeps what it had received,
 * and the broker has handed that out once more among messages that were with other consumers. These
 * would be lost. So after a reconnect, acknowledgements are translated ({@link ClientOrder}) until
 * both have the same order again; an ambiguous one is refused.
 */
public final class AcknowledgedRanges {

  private static final Logger LOG = PlainLogger.of(AcknowledgedRanges.class);

  private final Broker broker;
  private final Clients clients;
  private final OverlappingAcks next;

  public AcknowledgedRanges(Broker broker, Clients clients, OverlappingAcks next) {
    this.broker = broker;
    this.clients = clients;
    this.next = next;
  }

  public void dispatching(MessageDispatch dispatch) {
    ReconnectedConsumer tracked = clients.consumer(dispatch.getConsumerId());
    ClientOrder order = tracked == null ? null : tracked.order;
    if (order != null && dispatch.getMessage() != null) {
      order.dispatched(
          new MessageKey(dispatch.getDestination(), dispatch.getMessage().getMessageId()));
    }
  }

  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    ReconnectedConsumer tracked = clients.consumer(ack.getConsumerId());
    ClientOrder order = tracked == null ? null : tracked.order;
    if (order == null || ack.isRedeliveredAck()) {
      next.acknowledge(consumer, ack);
    } else if (ack.isDeliveredAck()) {
      if (ack.getFirstMessageId() == null) { // only so does a client tell that it had this one
        order.keptByClient(ClientOrder.lastOf(ack));
      }
      next.acknowledge(consumer, ack);
    } else if (ack.isIndividualAck() || (ack.isStandardAck() && !ack.isInTransaction())) {
      tracked.order = null; // such a client keeps nothing over a lost connection
      next.acknowledge(consumer, ack);
    } else {
      take(consumer, ack, tracked, order);
    }
  }

  private void take(
      ConsumerBrokerExchange consumer,
      MessageAck ack,
      ReconnectedConsumer tracked,
      ClientOrder order)
      throws Exception {
    List<MessageKey> meant = order.meantBy(ack);
    if (ack.getMessageCount() == 1 && (meant.isEmpty() || !ack.isInTransaction())) {
      next.acknowledge(consumer, ack);
      order.settled(ack, meant, List.of(meant));
      acknowledgeDeferred(consumer, order);
      return;
    }
    requireClear(ack, meant);
    List<List<MessageKey>> ranges = order.rangesOf(meant);
    for (List<MessageKey> range : ranges) {
      next.acknowledge(consumer, ClientOrder.narrow(ack, range));
    }
    whenCommitted(
        consumer.getConnectionContext(),
        ack,
        () -> {
          order.settled(ack, meant, ranges);
          acknowledgeDeferred(consumer, order);
          // An XA client is checked for good: an old copy can still turn up inside a range.
          boolean local = ack.isInTransaction() && ack.getTransactionId().isLocalTransaction();
          if (local && meant.size() > 1 && order.matchesBroker()) {
            tracked.order = null;
          }
        });
  }

  private void whenCommitted(ConnectionContext context, MessageAck ack, Runnable action)
      throws Exception {
    if (!ack.isInTransaction()) {
      action.run();
      return;
    }
    BrokerTransactions.get(broker, context, ack.getTransactionId())
        .addSynchronization(
            new Synchronization() {
              @Override
              public void afterCommit() {
                action.run();
              }
            });
  }

  /** A failure must not fail the commit, which has happened. */
  private void acknowledgeDeferred(ConsumerBrokerExchange consumer, ClientOrder order) {
    for (Optional<MessageAck> ack = order.nextDeferred();
        ack.isPresent();
        ack = order.nextDeferred()) {
      // An XA commit may run on another connection's thread, and the broker mutates the context.
      ConsumerBrokerExchange exchange = new ConsumerBrokerExchange();
      exchange.setConnectionContext(consumer.getConnectionContext().copy());
      try {
        next.acknowledge(exchange, ack.get());
      } catch (Exception e) {
        LOG.warn(
            "Cannot acknowledge {} in {}; it will be redelivered",
            ack.get().getLastMessageId(),
            ack.get().getDestination(),
            e);
        return;
      }
    }
  }

  /**
   * The broker rolls back a transaction of which it refused a part. A client that gives messages up
   * forgets them; so it has to connect again, and is handed what it did not mean.
   */
  private static void requireClear(MessageAck ack, List<MessageKey> messages) throws Exception {
    if (messages.isEmpty()) {
      String unclear = "The acknowledged range is ambiguous after a reconnect: " + ack;
      throw ack.isPoisonAck() ? new IOException(unclear) : new JMSException(unclear);
    }
  }
}
