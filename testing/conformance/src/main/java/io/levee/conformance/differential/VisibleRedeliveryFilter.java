package io.levee.conformance.differential;

import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.TransactionId;

/**
 * Corrects a fault of the reference broker. A reconnected XA client hides a redelivery from the
 * application, and can acknowledge it with another branch. It cannot under a new producer name.
 */
final class VisibleRedeliveryFilter extends BrokerPluginSupport {

  /** Static, because a client outlives its broker. */
  private static final Set<ConnectionId> XA_CLIENTS = ConcurrentHashMap.newKeySet();

  private final Set<ConnectionId> usingXa = ConcurrentHashMap.newKeySet();
  private final Map<ConsumerId, String> marks = new ConcurrentHashMap<>();

  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    if (id.isXATransaction()) {
      usingXa.add(context.getConnectionId());
    }
    super.beginTransaction(context, id);
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    if (info.getConnectionId() != null && usingXa.remove(info.getConnectionId())) {
      XA_CLIENTS.add(info.getConnectionId());
    }
    super.removeConnection(context, info, error);
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (context.isReconnect()
        && XA_CLIENTS.contains(context.getConnectionId())
        && (info.getDestination().isQueue() || info.isDurable())) {
      marks.put(info.getConsumerId(), "|" + UUID.randomUUID());
    }
    return super.addConsumer(context, info);
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    super.preProcessDispatch(dispatch);
    String mark = marks.get(dispatch.getConsumerId());
    if (mark != null && dispatch.getMessage() != null) {
      Message copy = RememberedDeliveryFilter.wholeCopy(dispatch.getMessage());
      copy.setMessageId(marked(copy.getMessageId(), mark));
      dispatch.setMessage(copy);
    }
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    if (marks.containsKey(ack.getConsumerId())) {
      ack.setLastMessageId(marked(ack.getLastMessageId(), ""));
      if (ack.getFirstMessageId() != null) {
        ack.setFirstMessageId(marked(ack.getFirstMessageId(), ""));
      }
    }
    super.acknowledge(consumer, ack);
  }

  /** Replaces the mark of {@code id}, and keeps its text. */
  private static MessageId marked(MessageId id, String mark) {
    ProducerId producer = new ProducerId(id.getProducerId());
    producer.setConnectionId(producer.getConnectionId().replaceFirst("\\|.*", "") + mark);
    MessageId changed = new MessageId(producer, id.getProducerSequenceId());
    changed.setBrokerSequenceId(id.getBrokerSequenceId());
    changed.setTextView(id.toString());
    return changed;
  }
}
