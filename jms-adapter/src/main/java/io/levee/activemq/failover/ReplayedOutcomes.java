package io.levee.activemq.failover;

import java.util.Collections;
import java.util.Set;
import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.util.LRUCache;

/**
 * Confirms a two-phase commit or a rollback that the previous leader completed without replying.
 *
 * <p>A {@code failover:} client replays the whole branch, including its prepare and its commit. The
 * prepare finds nothing left to do, and the commit would fail with {@code XAER_NOTA}, which a
 * transaction manager records as a heuristic hazard. A manager never commits after such a vote, so
 * this sequence can only be a replay.
 *
 * <p>After a failed rollback, the client would keep the branch's messages as delivered, and
 * acknowledge them with its next branch.
 *
 * <p>Only for a replicated store, whose brokers share all prepared branches. Elsewhere the client
 * may come from an unrelated broker, where the branch is still in doubt.
 */
public final class ReplayedOutcomes extends BrokerFilter {

  /** Only those of one failover matter. Most others are never followed by a commit. */
  private static final int REMEMBERED_VOTES = 10_000;

  private record Branch(ConnectionId connection, TransactionId id) {}

  private final Set<Branch> notPrepared =
      Collections.synchronizedSet(Collections.newSetFromMap(new LRUCache<>(REMEMBERED_VOTES)));

  private final BooleanSupplier replicated;

  public ReplayedOutcomes(Broker next, BooleanSupplier replicated) {
    super(next);
    this.replicated = replicated;
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    boolean prepared = false;
    try {
      int vote = super.prepareTransaction(context, id);
      prepared = vote == XAResource.XA_OK;
      return vote;
    } finally {
      if (!prepared && context.isReconnect() && replicated.getAsBoolean()) {
        notPrepared.add(new Branch(context.getConnectionId(), id));
      }
    }
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    try {
      super.commitTransaction(context, id, onePhase);
    } catch (XAException e) {
      if (onePhase || !isReplay(context, id, e)) {
        throw e;
      }
    }
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    try {
      super.rollbackTransaction(context, id);
    } catch (XAException e) {
      if (!isReplay(context, id, e)) {
        throw e;
      }
    }
  }

  private boolean isReplay(ConnectionContext context, TransactionId id, XAException failure) {
    return failure.errorCode == XAException.XAER_NOTA
        && notPrepared.remove(new Branch(context.getConnectionId(), id));
  }
}
