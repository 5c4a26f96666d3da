package io.levee.activemq.failover;

import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.TransactionId;

/**
 * Lists the steps for the consumers of a client that has reconnected. Other clients pass through.
 * They run above the plug-ins, so that they never see a {@link DeliveryAlias}. A step only marks a
 * transaction as refused; the filter below the plug-ins rolls it back.
 */
public final class Reconnects {

  private final Broker next;
  private final Clients clients;
  private final StaleMessages stale;
  private final SilentConsumers silent;

  public Reconnects(Broker next, Clients clients) {
    this.next = next;
    this.clients = clients;
    stale = new StaleMessages(next);
    silent = new SilentConsumers(clients);
  }

  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Client client = clients.reconnected(context);
    if (client == null || !Clients.getsRedeliveries(info)) {
      return next.addConsumer(context, info);
    }
    ReconnectedConsumer consumer = new ReconnectedConsumer(client, info);
    client.consumers.put(consumer.id, consumer); // first, because the broker dispatches at once
    try {
      Subscription subscription = next.addConsumer(context, info);
      silent.added(consumer, subscription);
      return subscription;
    } catch (Exception e) {
      client.consumers.remove(consumer.id);
      throw e;
    }
  }

  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    ReconnectedConsumer consumer = clients.consumer(info.getConsumerId());
    if (consumer == null) {
      next.removeConsumer(context, info);
      return;
    }
    silent.removing(consumer);
    try {
      next.removeConsumer(context, info);
    } finally {
      consumer.client.consumers.remove(consumer.id);
    }
  }

  public void applyAlias(MessageDispatch dispatch) {
    ReconnectedConsumer consumer = clients.consumer(dispatch.getConsumerId());
    if (consumer != null && dispatch.getMessage() != null) {
      stale.applyAlias(consumer, dispatch);
    }
  }

  public void acknowledge(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    ReconnectedConsumer consumer = clients.consumer(ack.getConsumerId());
    if (consumer == null) {
      next.acknowledge(exchange, ack);
      return;
    }
    silent.acknowledging(consumer, ack);
    stale.acknowledge(consumer, exchange, ack);
  }

  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    next.beginTransaction(context, id);
    TransactionPart branch = branch(context, id);
    if (branch != null) {
      silent.begun(branch);
    }
  }

  /** Call before a prepare or a commit. */
  public void check(ConnectionContext context, TransactionId id) {
    TransactionPart branch = branch(context, id);
    if (branch != null) {
      silent.check(context, branch);
    }
  }

  /** Null unless it is an open XA branch of a reconnected client. */
  private TransactionPart branch(ConnectionContext context, TransactionId id) {
    Client client = id.isXATransaction() ? clients.reconnected(context) : null;
    return client == null ? null : client.part(id);
  }
}
