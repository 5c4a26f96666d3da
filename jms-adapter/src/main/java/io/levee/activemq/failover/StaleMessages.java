package io.levee.activemq.failover;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.BrokerTransactions;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.transaction.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the messages that a client still holds from a lost connection out of its transactions.
 *
 * <p>An XA client must not recognize a redelivery. It would hide the message from the application
 * and acknowledge it with whichever branch comes next, or dead-letter it as a duplicate. So it gets
 * each message under a {@link DeliveryAlias}. It then drops its old copies itself, with one
 * rollback, and the broker can tell an acknowledgement of a copy that survived.
 *
 * <p>Such an acknowledgement fails only its transaction, with or without XA. The broker would also
 * report it to the exception listener, and a pool would close the connection under all its users.
 */
final class StaleMessages {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** By then a client with default settings has given up a copy by itself. */
  private static final int MAX_REFUSALS = RedeliveryPolicy.DEFAULT_MAXIMUM_REDELIVERIES + 1;

  private final Broker next;

  StaleMessages(Broker next) {
    this.next = next;
  }

  void applyAlias(ReconnectedConsumer consumer, MessageDispatch dispatch) {
    if (consumer.client.failover.usesAliases()) {
      dispatch.setMessage(consumer.alias.apply(dispatch.getMessage()));
    }
  }

  void acknowledge(ReconnectedConsumer consumer, ConsumerBrokerExchange exchange, MessageAck ack)
      throws Exception {
    Client client = consumer.client;
    boolean aliased = client.failover.usesAliases();
    if (!aliased && client.failover.supportsAliases() && mayHaveHiddenRedelivery(client, ack)) {
      throw disconnect(client, ack); // the next connection finds the fence
    }
    MessageId copy =
        ack.getFirstMessageId() != null ? ack.getFirstMessageId() : ack.getLastMessageId();
    boolean current = !aliased || resolve(consumer.alias, ack);
    TransactionPart part = client.part(ack.getTransactionId());
    if (part != null && (ack.isStandardAck() || ack.isIndividualAck())) {
      boolean applied = false;
      try {
        applied = current && apply(exchange, ack);
      } catch (JMSException e) {
        countRefusal(consumer, part, copy, ack);
        throw e;
      }
      if (applied) {
        consumer.refusals.remove(copy);
      } else {
        part.refuse(TransactionPart.LOST);
        countRefusal(consumer, part, copy, ack);
      }
    } else if (current) {
      if (ack.isRedeliveredAck() || (ack.isPoisonAck() && ack.getMessageCount() == 1)) {
        acknowledgeUnlessStale(exchange, ack);
      } else {
        next.acknowledge(exchange, ack);
      }
    } else if (ack.getMessageCount() > 1 && (ack.isPoisonAck() || ack.isStandardAck())) {
      throw disconnect(client, ack); // the client has forgotten the current messages of the range
    }
  }

  /** For a client whose first branch began on a lost connection, and never reached the broker. */
  private static boolean mayHaveHiddenRedelivery(Client client, MessageAck ack) {
    boolean recognized = ack.isDeliveredAck() && ack.getFirstMessageId() == null;
    return client.parts().stream()
        .filter(part -> part.id.isXATransaction() && part.mayBeReplay)
        .anyMatch(
            part -> recognized || (ack.isIndividualAck() && !client.failover.hasAllCommands(part)));
  }

  /** Puts the broker's ids into {@code ack}. Returns false if it names an old copy. */
  private static boolean resolve(DeliveryAlias alias, MessageAck ack) {
    Optional<MessageId> last = Optional.ofNullable(ack.getLastMessageId()).flatMap(alias::resolve);
    Optional<MessageId> first =
        Optional.ofNullable(ack.getFirstMessageId()).flatMap(alias::resolve);
    // The broker ignores the start of a receipt, which can be left over from an earlier branch.
    boolean needsFirst = ack.getFirstMessageId() != null && !ack.isDeliveredAck();
    if (last.isEmpty() || (needsFirst && first.isEmpty())) {
      return false;
    }
    ack.setLastMessageId(last.get());
    first.ifPresent(ack::setFirstMessageId);
    return true;
  }

  /** The broker ignores an individual or early acknowledgement that it cannot match. */
  private boolean apply(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    Optional<Transaction> transaction =
        BrokerTransactions.find(next, exchange.getConnectionContext(), ack.getTransactionId());
    int before = transaction.map(Transaction::size).orElse(0);
    return acknowledgeUnlessStale(exchange, ack)
        && transaction.filter(open -> open.size() > before).isPresent();
  }

  /** Returns false if it names a message that the broker has not dispatched to this consumer. */
  private boolean acknowledgeUnlessStale(ConsumerBrokerExchange exchange, MessageAck ack)
      throws Exception {
    try {
      next.acknowledge(exchange, ack);
      return true;
    } catch (JMSException e) {
      if (ack.isResponseRequired() || !isStale(exchange, ack)) {
        throw e;
      }
      LOG.debug("Ignoring an acknowledgement of a message from a lost connection", e);
      return false;
    }
  }

  private static boolean isStale(ConsumerBrokerExchange exchange, MessageAck ack) {
    if (!(exchange.getSubscription() instanceof PrefetchSubscription subscription)) {
      return false;
    }
    List<MessageId> dispatched =
        PrivateMembers.dispatched(subscription).stream()
            .map(MessageReference::getMessageId)
            .toList();
    return Stream.of(ack.getFirstMessageId(), ack.getLastMessageId())
        .anyMatch(end -> end != null && !dispatched.contains(end));
  }

  /**
   * Without a redelivery limit, the client would retry the copy for ever. The count is per copy,
   * because each session of a connection consumer can hold one, and drops it after one rollback.
   */
  private static void countRefusal(
      ReconnectedConsumer consumer, TransactionPart part, MessageId copy, MessageAck ack)
      throws IOException {
    if (part.id.isXATransaction()
        && consumer.refusals.merge(copy, 1, Integer::sum) > MAX_REFUSALS) {
      part.refuse(TransactionPart.LOST);
      throw disconnect(consumer.client, ack);
    }
  }

  private static IOException disconnect(Client client, MessageAck ack) {
    return client.failover.disconnect(
        "Consumer %s still holds a message from a lost connection, at or before %s."
            .formatted(ack.getConsumerId(), ack.getLastMessageId()));
  }
}
