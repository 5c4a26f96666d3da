package io.levee.activemq.failover;

import javax.transaction.xa.XAException;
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
 * come from an unrelated broker, where the branch is still in doubt.
 */
public final class CompletedBranchReplays {

  private static final CompletedBranchReplays NONE = new CompletedBranchReplays(null);

  private final TransactionPart refused;

  private CompletedBranchReplays(TransactionPart refused) {
    this.refused = refused;
  }

  /** Takes what {@code client}, which may be null, remembers of a refused replay of {@code id}. */
  public static CompletedBranchReplays take(Client client, TransactionId id) {
    TransactionPart refused = client == null ? null : client.refused.remove(id);
    return refused == null ? NONE : new CompletedBranchReplays(refused);
  }

  public boolean confirmsCommit(XAException failure) {
    return confirmsRollback(failure) && refused.client.failover.fence.covers(refused.begin);
  }

  public boolean confirmsRollback(XAException failure) {
    return refused != null && failure.errorCode == XAException.XAER_NOTA;
  }
}
