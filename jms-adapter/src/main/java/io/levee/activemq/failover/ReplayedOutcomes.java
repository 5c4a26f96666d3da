package io.levee.activemq.failover;

import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.TransactionId;

/**
 * Confirms a two-phase commit or a rollback that was completed without a reply.
 *
 * <p>A {@code failover:} client replays the whole branch, including its prepare and its outcome.
 * The prepare is refused, and the outcome would fail with {@code XAER_NOTA}. A transaction manager
 * records such a commit as a heuristic hazard. After such a rollback the client keeps the branch's
 * messages as delivered, and acknowledges them with its next branch.
 *
 * <p>A commit is confirmed only behind the client's {@link ReplayFence}. Otherwise the client may
 * come from an unrelated broker, where the branch is still in doubt. During a rolling upgrade the
 * previous leader may have written no fence, so none is required then.
 */
public final class ReplayedOutcomes extends BrokerFilter {

  private final FailoverClients clients;

  public ReplayedOutcomes(Broker next, FailoverClients clients) {
    super(next);
    this.clients = clients;
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    FailoverClient client = clients.reconnected(context);
    TransactionPart replay = client == null ? null : client.takeRefused(id);
    try {
      super.commitTransaction(context, id, onePhase);
    } catch (XAException e) {
      if (onePhase || !isUnknown(e, replay) || !replay.client.fence.mayCover(replay.begin)) {
        throw e;
      }
    }
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    FailoverClient client = clients.reconnected(context);
    TransactionPart replay = client == null ? null : client.takeRefused(id);
    try {
      super.rollbackTransaction(context, id);
    } catch (XAException e) {
      if (!isUnknown(e, replay)) {
        throw e;
      }
    }
  }

  private static boolean isUnknown(XAException failure, TransactionPart replay) {
    return replay != null && failure.errorCode == XAException.XAER_NOTA;
  }
}
