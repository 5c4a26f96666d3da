package io.levee.activemq.transaction;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportListener;

/**
 * Fails {@code XAResource.end} on a connection that has worked in another login's branch, so that
 * its transaction manager rolls back. The work is usually one-way, and the branch would commit
 * without it. The branch itself is left alone: one login must not be able to abort another's.
 *
 * <p>This listens on the transport, because the broker passes an {@code end} to no filter.
 */
public final class RefusedJoins implements Consumer<Object> {

  private final TransportConnection connection;
  private final TransportListener broker;
  private final Set<TransactionId> refused = ConcurrentHashMap.newKeySet();
  private volatile boolean refusedAck;

  private RefusedJoins(TransportConnection connection) {
    this.connection = connection;
    broker = connection.getTransport().getTransportListener();
  }

  /** Returns the error for {@code operation}. Call on the transport's thread. */
  public static XAException refuse(ConnectionContext context, Command operation, TransactionId id) {
    if (!operation.isResponseRequired()
        && context.getConnection() instanceof TransportConnection connection) {
      RefusedJoins joins = of(connection);
      joins.refused.add(id);
      if (operation instanceof MessageAck) {
        joins.refusedAck = true;
      }
    }
    return error(id, XAException.XAER_NOTA);
  }

  private static RefusedJoins of(TransportConnection connection) {
    Transport transport = connection.getTransport();
    if (transport.getTransportListener() instanceof Tap tap
        && tap.commands() instanceof RefusedJoins listening) {
      return listening;
    }
    RefusedJoins joins = new RefusedJoins(connection);
    transport.setTransportListener(new Tap(joins.broker, joins));
    return joins;
  }

  @Override
  public void accept(Object command) {
    if (command instanceof TransactionInfo end
        && end.getType() == TransactionInfo.END
        && refused.remove(end.getTransactionId())) {
      ExceptionResponse reply =
          new ExceptionResponse(error(end.getTransactionId(), XAException.XAER_RMERR));
      reply.setCorrelationId(end.getCommandId());
      connection.dispatchSync(reply); // the client ignores the broker's own reply, which follows
      if (refusedAck) {
        // After a failed end, the client would acknowledge these messages with its next branch.
        broker.onException(new IOException(reply.getException().getMessage()));
        return;
      }
    }
    broker.onCommand(command);
  }

  private static XAException error(TransactionId id, int code) {
    return Transaction.newXAException(
        "Transaction %s belongs to another login, so this connection's work in it was refused. Use one login in a transaction, or set jms.rmIdFromConnectionId=true so that each connection gets its own branch."
            .formatted(id),
        code);
  }
}
