package io.levee.perf.peer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.DataStructure;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.util.ByteSequence;

/**
 * The least that a durable store costs a broker. On top of the memory store, it adds one synced
 * append for each persistent send outside a transaction, each prepare and each commit. It has no
 * index and no recovery, so it is a limit to compare with and not a store.
 */
final class BareJournal extends BrokerFilter {

  private final JournalRing journal;
  private final Map<TransactionId, ByteArrayOutputStream> transactions = new ConcurrentHashMap<>();

  /** A format is synchronized, and the connections' threads would queue for a shared one. */
  private static final ThreadLocal<OpenWireFormat> FORMAT =
      ThreadLocal.withInitial(OpenWireFormat::new);

  /** Closes {@code journal} when the broker stops. */
  BareJournal(Broker next, JournalRing journal) {
    super(next);
    this.journal = journal;
  }

  @Override
  public void send(ProducerBrokerExchange exchange, Message message) throws Exception {
    if (message.isPersistent() && message.isInTransaction()) {
      add(message.getTransactionId(), message);
    } else if (message.isPersistent()) {
      journal.append(FORMAT.get().marshal(message));
    }
    super.send(exchange, message);
  }

  /** A store need not sync an acknowledgement outside a transaction, so that one is free. */
  @Override
  public void acknowledge(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    if (ack.isInTransaction() && (ack.isStandardAck() || ack.isIndividualAck())) {
      add(ack.getTransactionId(), ack);
    }
    super.acknowledge(exchange, ack);
  }

  private void add(TransactionId id, DataStructure command) throws IOException {
    ByteSequence bytes = FORMAT.get().marshal(command);
    transactions
        .computeIfAbsent(id, _ -> new ByteArrayOutputStream(bytes.length))
        .write(bytes.data, bytes.offset, bytes.length);
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    appendTransaction(id);
    return super.prepareTransaction(context, id);
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    if (onePhase) {
      appendTransaction(id);
    } else {
      journal.append(FORMAT.get().marshal(id));
    }
    super.commitTransaction(context, id, onePhase);
  }

  private void appendTransaction(TransactionId id) throws IOException {
    ByteArrayOutputStream commands = transactions.remove(id);
    if (commands != null) {
      journal.append(new ByteSequence(commands.toByteArray()));
    }
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    transactions.remove(id);
    super.rollbackTransaction(context, id);
  }

  /** The memory store keeps the messages of a deleted queue in memoryUsage, unless it is purged. */
  @Override
  public void removeDestinationInfo(ConnectionContext context, DestinationInfo info)
      throws Exception {
    ActiveMQDestination name = info.getDestination();
    if (getDestinationMap(name).get(name) instanceof Queue queue) {
      queue.purge();
    }
    super.removeDestinationInfo(context, info);
  }

  @Override
  public void stop() throws Exception {
    try (journal) {
      super.stop();
    }
  }
}
