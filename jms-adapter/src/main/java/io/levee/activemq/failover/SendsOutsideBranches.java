package io.levee.activemq.failover;

import io.levee.activemq.limit.BrokerTransactions;
import jakarta.jms.IllegalStateException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.TransactionId;

/**
 * Refuses a send that has escaped its XA branch, as when the work outlasts a timeout.
 *
 * <p>The client rejects a send outside a branch, except between a branch's end and its outcome.
 * Then it sends the message without a transaction, and the retry of the work duplicates it. That
 * state lasts for good if the client has failed a prepare by itself, as it can after a reconnect.
 *
 * <p>Some sessions may send outside branches, and the broker is not told which. So this rule spares
 * a session that has done so before, and any send whose caller would not see the error.
 */
public final class SendsOutsideBranches {

  /** A timeout lasts a second or more, and a resource is enlisted after it has started. */
  private static final Duration FAST_BRANCH = Duration.ofMillis(500);

  /** Covers a send that passed the client's check just before the rollback was confirmed. */
  private static final Duration IN_TRANSIT = Duration.ofSeconds(1);

  private final Broker broker;
  private final Clients clients;

  public SendsOutsideBranches(Broker broker, Clients clients) {
    this.broker = broker;
    this.clients = clients;
  }

  public void acknowledging(Client client, MessageAck ack) {
    if (isXa(ack.getTransactionId()) && ack.getConsumerId() != null) {
      client.sessionsInBranches.add(ack.getConsumerId().getParentId());
    }
  }

  public void check(Client client, ProducerBrokerExchange exchange, Message message)
      throws IllegalStateException {
    if (!isOwn(exchange, message)) {
      return;
    }
    SessionId session = message.getProducerId().getParentId();
    if (isXa(message.getTransactionId())) {
      client.sessionsInBranches.add(session);
    } else if (!message.isInTransaction() && !client.sessionsOutsideBranches.contains(session)) {
      if (!mayHaveEscaped(client, exchange.getConnectionContext(), session)) {
        client.sessionsOutsideBranches.add(session);
      } else if (message.isResponseRequired()) {
        throw new IllegalStateException(
            ("Session %s sent a message outside its XA transaction, which may have timed out."
                    + " The message was not stored. Enlist the session, or use another one.")
                .formatted(session));
      }
    }
  }

  public void rolledBack(List<TransactionPart> parts) {
    for (TransactionPart part : parts) {
      if (part.id.isXATransaction() && isSlow(part)) {
        part.client.slowRollback = clients.now();
      }
    }
  }

  /** Copies that the broker makes, such as dead letters, keep the id of the first producer. */
  private static boolean isOwn(ProducerBrokerExchange exchange, Message message) {
    return exchange.getConnectionContext().getConnectionState() != null
        && exchange.getProducerState() != null
        && message.getProducerId() != null
        && message.getProducerId().equals(exchange.getProducerState().getInfo().getProducerId());
  }

  private boolean mayHaveEscaped(Client client, ConnectionContext context, SessionId session) {
    boolean justRolledBack = clients.isWithin(IN_TRANSIT, client.slowRollback);
    Stream<TransactionPart> open =
        client.parts().stream().filter(part -> part.id.isXATransaction() && isOpen(context, part));
    if (client.sessionsInBranches.contains(session)) {
      return justRolledBack || open.anyMatch(this::isSlow);
    }
    // The session's XA work can predate a reconnect. A replayed branch then times out at once.
    return client.reconnected
        && (justRolledBack
            || (clients.isWithin(IN_TRANSIT, client.firstBranch) && open.findAny().isPresent()));
  }

  /** The age of a replayed branch is unknown. */
  private boolean isSlow(TransactionPart part) {
    return part.mayBeReplay || !clients.isWithin(FAST_BRANCH, part.since);
  }

  /** The broker rolls a branch back by itself when the connection that began it closes. */
  private boolean isOpen(ConnectionContext context, TransactionPart part) {
    return BrokerTransactions.find(broker, context, part.id).isPresent();
  }

  private static boolean isXa(TransactionId id) {
    return id != null && id.isXATransaction();
  }
}
