package io.levee.activemq;

import io.levee.activemq.admin.AdapterMBean;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.failover.AcknowledgedRanges;
import io.levee.activemq.failover.Client;
import io.levee.activemq.failover.Clients;
import io.levee.activemq.failover.CompletedBranchReplays;
import io.levee.activemq.failover.FailedReconnects;
import io.levee.activemq.failover.ReplayedTransactions;
import io.levee.activemq.failover.SendsOutsideBranches;
import io.levee.activemq.failover.TransactionPart;
import io.levee.activemq.limit.Protocols;
import io.levee.activemq.limit.StoreQuotas;
import io.levee.activemq.migration.FirstCommit;
import io.levee.activemq.migration.UnknownNoLocal;
import io.levee.activemq.queue.PagedMessages;
import io.levee.activemq.transaction.CompleteTransactions;
import io.levee.activemq.transaction.HeldMessages;
import io.levee.activemq.transaction.InDoubtRemovalGuard;
import io.levee.activemq.transaction.OverlappingAcks;
import io.levee.activemq.transaction.RefusedJoins;
import io.levee.activemq.transaction.XaOutcomes;
import io.levee.dtx.BranchLocks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.MutableBrokerFilter;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.SessionInfo;
import org.apache.activemq.command.TransactionId;

/**
 * The filter below the plug-ins, so it sees only requests that have passed authentication and
 * authorization. Each method lists its rules in order. Only this class rolls a transaction back.
 *
 * <p>The steps for a replay run only for a {@link Client} that has reconnected.
 */
final class TransactionFilter extends MutableBrokerFilter {

  final Clients clients;
  private final StoreHandle handle;
  private final AdapterSettings settings;
  private final FirstCommit firstCommit;
  private final InDoubtRemovalGuard removals;
  private final SendsOutsideBranches outside;
  private final StoreQuotas quotas;

  // These pass requests on, so setNext replaces them.
  private XaOutcomes outcomes;
  private ReplayedTransactions replays;
  private CompleteTransactions operations;
  private HeldMessages held;
  private OverlappingAcks overlaps;
  private AcknowledgedRanges ranges;

  TransactionFilter(
      Broker next,
      StoreHandle handle,
      Clients clients,
      AdapterSettings settings,
      FirstCommit firstCommit) {
    super(next);
    this.handle = handle;
    this.clients = clients;
    this.settings = settings;
    this.firstCommit = firstCommit;
    removals = new InDoubtRemovalGuard(next, handle);
    outside = new SendsOutsideBranches(clients, settings::hasStrictXaSends);
    quotas = handle.quotas();
    setNext(next);
  }

  /** {@link TopicLogPlugin} inserts its filter here, before the broker starts. */
  @Override
  public void setNext(Broker below) {
    super.setNext(below);
    outcomes = new XaOutcomes(below, handle);
    replays = new ReplayedTransactions(below, clients);
    operations = new CompleteTransactions(below);
    held = new HeldMessages(below, PagedMessages::redeliverFirst);
    overlaps = new OverlappingAcks(below, held);
    ranges = new AcknowledgedRanges(below, clients, overlaps);
  }

  @Override
  public void start() throws Exception {
    removals.start();
    super.start();
    if (!settings.allowsJmxAdmin()) {
      AdapterMBean.unregisterRecoveredBranches(getBrokerService());
    }
  }

  /** A replayed join can arrive while another connection prepares or completes the branch. */
  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    if (context.isReconnect()) {
      outcomes.inTurn(id, () -> begin(context, id));
    } else {
      begin(context, id);
    }
  }

  private Void begin(ConnectionContext context, TransactionId id) throws Exception {
    outcomes.requireUnused(id);
    super.beginTransaction(context, id);
    if (!outcomes.isForeign(context, id)) {
      replays.begun(context, id);
    }
    return null;
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    firstCommit.send(producer, message);
    Client client = clients.of(producer.getConnectionContext());
    try {
      applySend(client, producer, message);
    } catch (XAException e) {
      if (outcomes.isForeign(producer.getConnectionContext(), message.getTransactionId())) {
        throw RefusedJoins.refuse(
            producer.getConnectionContext(), message, message.getTransactionId());
      }
      if (!ReplayedTransactions.isReplayOfCompleted(client, message, e)) {
        throw e;
      }
    }
  }

  private void applySend(Client client, ProducerBrokerExchange producer, Message message)
      throws Exception {
    if (client != null) {
      if (client.hasReconnected() && !replays.admit(client, producer, message)) {
        return;
      }
      if (isOwn(producer, message)) {
        SessionId session = message.getProducerId().getParentId();
        if (message.isInTransaction()) {
          client.used(session, message.getTransactionId());
        } else {
          outside.check(client, session, message);
        }
      }
    }
    try {
      quotas.send(producer, message, () -> operations.send(producer, message));
    } finally {
      // A send can block, so it must not hold up a rollback as an acknowledgement does.
      outcomes.discardIfRolledBack(message.getTransactionId());
    }
  }

  /** Copies that the broker makes, such as dead letters, keep the id of the first producer. */
  private static boolean isOwn(ProducerBrokerExchange exchange, Message message) {
    return exchange.getConnectionContext().getConnectionState() != null
        && exchange.getProducerState() != null
        && message.getProducerId() != null
        && message.getProducerId().equals(exchange.getProducerState().getInfo().getProducerId());
  }

  /** If another connection rolled the branch back meanwhile, the message would stay locked. */
  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    firstCommit.acknowledge(consumer, ack);
    if (outcomes.isForeign(consumer.getConnectionContext(), ack.getTransactionId())) {
      throw RefusedJoins.refuse(consumer.getConnectionContext(), ack, ack.getTransactionId());
    }
    if (ack.isInTransaction()) {
      outcomes.inTurn(ack.getTransactionId(), () -> applyAcknowledgement(consumer, ack));
    } else {
      applyAcknowledgement(consumer, ack);
    }
  }

  private Void applyAcknowledgement(ConsumerBrokerExchange consumer, MessageAck ack)
      throws Exception {
    Client client = clients.of(consumer.getConnectionContext());
    // A connection consumer is in session -1, and acknowledges through any session.
    if (client != null && ack.getConsumerId() != null && ack.getConsumerId().getSessionId() >= 0) {
      client.used(ack.getConsumerId().getParentId(), ack.getTransactionId());
    }
    try {
      if (client != null && client.hasReconnected()) {
        ranges.acknowledge(consumer, ack); // passes ranges in the broker's order to the next step
      } else {
        overlaps.acknowledge(consumer, ack);
      }
    } finally {
      operations.acknowledged(consumer, ack);
    }
    return null;
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    firstCommit.announce(context);
    outcomes.requireOwn(context, id);
    return outcomes.inTurn(
        id,
        () -> {
          try {
            return replays.isReplayOfPrepared(context, id)
                ? repeatVote(context, id)
                : prepare(context, id);
          } catch (Exception e) {
            outcomes.forgetPrepare(context, id);
            throw e;
          }
        });
  }

  private int repeatVote(ConnectionContext context, TransactionId id) throws Exception {
    Optional<XAException> refusal = outcomes.findUnwrittenPrepare(context, id);
    if (refusal.isPresent()) {
      outcomes.rollBackInStore(context, id);
      rollBack(context, id, List.of());
      throw refusal.get();
    }
    return XAResource.XA_OK;
  }

  private int prepare(ConnectionContext context, TransactionId id) throws Exception {
    List<TransactionPart> parts = replays.close(id);
    try {
      requireWhole(context, id, parts);
      int vote = outcomes.prepare(context, id);
      replays.voted(parts, vote);
      return vote;
    } catch (Exception e) {
      replays.failedToPrepare(parts);
      Optional<XAException> refusal = XaOutcomes.refusedPrepare(e);
      if (refusal.isPresent()) {
        rollBack(context, id, parts); // its transaction manager will not
        throw refusal.get();
      }
      throw e;
    }
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    firstCommit.announce(context);
    outcomes.requireOwn(context, id);
    CompletedBranchReplays replay = CompletedBranchReplays.take(clients.of(context), id);
    try {
      complete(id, () -> commit(context, id, onePhase));
    } catch (XAException e) {
      if (onePhase || !replay.confirmsCommit(e)) {
        throw e;
      }
    }
  }

  private Void commit(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    outcomes.commitInStore(context, id, onePhase);
    List<TransactionPart> parts = replays.close(id);
    boolean lacksPrepare = !onePhase && id.isXATransaction() && !outcomes.isPrepared(context, id);
    if (lacksPrepare && ReplayedTransactions.mayBeReplay(parts)) {
      rollBack(context, id, parts);
      throw XaOutcomes.notPrepared(id);
    }
    requireWhole(context, id, parts);
    try {
      super.commitTransaction(context, id, onePhase);
    } catch (XAException e) {
      throw CompleteTransactions.explainFailedCommit(id, e);
    }
    return null;
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    outcomes.requireOwn(context, id);
    CompletedBranchReplays replay = CompletedBranchReplays.take(clients.of(context), id);
    try {
      complete(
          id,
          () -> {
            replays.allowReuse(id);
            outcomes.rollBackInStore(context, id);
            rollBack(context, id, replays.close(id));
            return null;
          });
    } catch (XAException e) {
      if (!replay.confirmsRollback(e)) {
        throw e;
      }
    }
  }

  /** Forgets an unknown branch within its turn, because a waiting replay can begin it again. */
  private void complete(TransactionId id, BranchLocks.Step<Void, Exception> outcome)
      throws Exception {
    outcomes.inTurn(
        id,
        () -> {
          try {
            return outcome.run();
          } catch (XAException e) {
            replays.closeIfUnknown(id, e);
            throw e;
          }
        });
  }

  /** Rolls back and throws if a reconnect lost an operation, or if one was refused. */
  private void requireWhole(
      ConnectionContext context, TransactionId id, List<TransactionPart> parts) throws Exception {
    Optional<Exception> refusal = replays.findLoss(context, parts);
    if (refusal.isEmpty()) {
      refusal = operations.awaitAll(context, id);
    }
    if (refusal.isPresent()) {
      rollBack(context, id, parts);
      suppressReplyIfStoreFailed(context);
      throw refusal.get();
    }
  }

  /**
   * A failed store makes the broker close its connectors. If a refusal arrives just before that,
   * the client redelivers its own copies as well as the broker's. A {@code vm://} client stays
   * connected, and needs its reply.
   */
  private void suppressReplyIfStoreFailed(ConnectionContext context) {
    if (Protocols.isRemote(context)) {
      handle.current().ifPresent(stores -> stores.gate().reportIfFailed());
    }
  }

  private void rollBack(ConnectionContext context, TransactionId id, List<TransactionPart> parts)
      throws Exception {
    try {
      super.rollbackTransaction(context, id);
    } finally {
      outside.rolledBack(parts);
    }
  }

  @Override
  public void forgetTransaction(ConnectionContext context, TransactionId id) throws Exception {
    outcomes.requireOwn(context, id);
    outcomes.forget(context, id);
  }

  @Override
  public TransactionId[] getPreparedTransactions(ConnectionContext context) throws Exception {
    return outcomes.withHeuristic(context, super.getPreparedTransactions(context));
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    ranges.dispatching(dispatch);
    super.preProcessDispatch(dispatch);
  }

  @Override
  public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
    super.addConnection(context, info);
    operations.watchConnector(context);
    try {
      clients.add(context, info);
    } catch (IOException | RuntimeException e) {
      super.removeConnection(context, info, e); // the broker would keep the client id reserved
      throw FailedReconnects.delayAndTranslate(getBrokerService(), handle, context, e);
    }
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (!info.isDurable()) {
      return super.addConsumer(context, info);
    }
    firstCommit.announce(context);
    return removals.addDurableConsumer(
        context,
        info,
        () -> {
          UnknownNoLocal.learn(getBrokerService(), handle, context.getClientId(), info);
          return super.addConsumer(context, info);
        });
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    held.removeConsumer(context, info);
  }

  @Override
  public void removeSubscription(ConnectionContext context, RemoveSubscriptionInfo info)
      throws Exception {
    firstCommit.announce(context);
    removals.removeSubscription(info, () -> super.removeSubscription(context, info));
  }

  @Override
  public void removeDestination(ConnectionContext context, ActiveMQDestination name, long timeout)
      throws Exception {
    removals.removeDestination(name, () -> super.removeDestination(context, name, timeout));
  }

  @Override
  public void removeDestinationInfo(ConnectionContext context, DestinationInfo info)
      throws Exception {
    firstCommit.announce(context, info.getDestination());
    removals.removeDestination(
        info.getDestination(), () -> super.removeDestinationInfo(context, info));
  }

  @Override
  public void removeSession(ConnectionContext context, SessionInfo info) throws Exception {
    Client client = clients.of(context);
    if (client != null) {
      client.removeSession(info.getSessionId());
    }
    super.removeSession(context, info);
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    try {
      replays.disconnecting(context, info);
      for (TransactionId id : outcomes.begunBy(context)) {
        outcomes.inTurn(id, () -> rollBackIfOwn(context, id));
      }
    } finally {
      super.removeConnection(context, info, error);
    }
  }

  /** The broker would do this too, but while another connection acknowledges or prepares. */
  private Void rollBackIfOwn(ConnectionContext context, TransactionId id) throws Exception {
    if (outcomes.isOpenBranchOf(context, id)) {
      rollBack(context, id, replays.close(id));
    }
    return null;
  }
}
