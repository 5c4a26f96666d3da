package io.levee.activemq.transaction;

import io.levee.activemq.limit.DerivedContext;
import io.levee.activemq.limit.DestinationSettings;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.transaction.Transaction;

/**
 * The producer's context for one {@link PostponableSend}. A destination reads the transaction of a
 * postponed send from it. By then the connection's own context has no transaction, or that of
 * another send.
 */
final class SendContext extends DerivedContext {

  private final PostponableSend send;

  SendContext(ConnectionContext original, PostponableSend send) {
    super(original, send.transaction());
    this.send = send;
  }

  PostponableSend send() {
    return send;
  }

  /**
   * A queue reuses the context for advisories after the commit, which must not join the
   * transaction.
   */
  @Override
  public Transaction getTransaction() {
    Transaction current = super.getTransaction();
    return send.isFinished() && send.transaction().equals(current) ? null : current;
  }

  /** A destination calls this when it postpones its copy, before that copy can run. */
  @Override
  public void setDontSendReponse(boolean postponed) {
    if (postponed) {
      send.copyPostponed(droppableIn().map(DestinationSettings::timeoutMillis).orElse(0L));
    }
  }

  @Override
  public Connection getConnection() {
    return send.hasPostponedCopies()
        ? send.replyInterceptor(droppableIn().isPresent())
        : super.getConnection();
  }

  @Override
  public ConnectionContext copy() {
    return new SendContext(original(), send);
  }
}
