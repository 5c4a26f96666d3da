package io.levee.activemq.failover;

import io.levee.activemq.codec.MessageKey;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.transaction.Synchronization;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
public final class AcknowledgedRanges extends BrokerFilter {

  private static final Logger LOG = LoggerFactory.getLogger(AcknowledgedRanges.class);

  private final Map<ConsumerId, ClientOrder> orders = new ConcurrentHashMap<>();

  public AcknowledgedRanges(Broker next) {
    super(next);
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (context.isReconnect() && FailoverClients.getsRedeliveries(info)) {
      orders.put(info.getConsumerId(), new ClientOrder());
    }
    try {
      return super.addConsumer(context, info);
    } catch (Exception e) {
      orders.remove(info.getConsumerId());
      throw e;
    }
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    orders.remove(info.getConsumerId());
    super.removeConsumer(context, info);
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    ClientOrder order = orders.get(dispatch.getConsumerId());
    if (order != null && dispatch.getMessage() != null) {
      order.dispatched(
          new MessageKey(dispatch.getDestination(), dispatch.getMessage().getMessageId()));
    }
    super.preProcessDispatch(dispatch);
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    ClientOrder order = orders.get(ack.getConsumerId());
    if (order == null || ack.isRedeliveredAck()) {
      super.acknowledge(consumer, ack);
    } else if (ack.isDeliveredAck()) {
      if (ack.getFirstMessageId() == null) { // only so does a client tell that it had this one
        order.keptByClient(ClientOrder.lastOf(ack));
      }
      super.acknowledge(consumer, ack);
    } else if (ack.isIndividualAck() || (ack.isStandardAck() && !ack.isInTransaction())) {
      orders.remove(ack.getConsumerId()); // such a client keeps nothing over a lost connection
      super.acknowledge(consumer, ack);
    } else {
      take(consumer, ack, order);
    }
  }

  private void take(ConsumerBrokerExchange consumer, MessageAck ack, ClientOrder order)
      throws Exception {
    List<MessageKey> meant = order.meantBy(ack);
    if (ack.getMessageCount() == 1 && (meant.isEmpty() || !ack.isInTransaction())) {
      super.acknowledge(consumer, ack);
      order.settled(ack, meant, List.of(meant));
      acknowledgeDeferred(consumer, order);
      return;
    }
    requireClear(ack, meant);
    List<List<MessageKey>> ranges = order.rangesOf(meant);
    for (List<MessageKey> range : ranges) {
      super.acknowledge(consumer, ClientOrder.narrow(ack, range));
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
            orders.remove(ack.getConsumerId(), order);
          }
        });
  }

  private void whenCommitted(ConnectionContext context, MessageAck ack, Runnable action)
      throws Exception {
    if (!ack.isInTransaction()) {
      action.run();
      return;
    }
    ((TransactionBroker) getAdaptor(TransactionBroker.class))
        .getTransaction(context, ack.getTransactionId(), false)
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
        super.acknowledge(exchange, ack.get());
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
