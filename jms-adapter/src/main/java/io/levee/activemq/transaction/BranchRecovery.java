package io.levee.activemq.transaction;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.host.BranchOwners;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.activemq.schema.BrokerXid;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.PartIndex;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.Position;
import io.levee.store.StoreException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.store.TransactionRecoveryListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the in-doubt branches to a starting broker, or first forces their outcome if the operator
 * has configured that. Logs one line for each branch.
 */
public final class BranchRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(BranchRecovery.class);
  private static final int PAGE = 1_000;

  private final StoreGate gate;
  private final PreparedBranches prepared;

  public BranchRecovery(StoreGate gate, PreparedBranches prepared) {
    this.gate = gate;
    this.prepared = prepared;
  }

  /**
   * Applies {@code inDoubt} and finishes the parts of ended transactions. Call it before the broker
   * starts a destination: a queue counts its messages and sets its cursor only once.
   */
  public void resolve(InDoubt inDoubt) throws IOException {
    if (inDoubt != InDoubt.KEEP) {
      LOG.warn(
          "inDoubtAtStart forces the outcome of every prepared XA branch at each start, even if its transaction manager is about to complete it. Remove it from the configuration after this start.");
      gate.run(store -> forceAll(store, inDoubt));
    }
    gate.run(BranchParts::recover);
    gate.run(prepared.dismissed()::recover);
  }

  private static void forceAll(MessageStore store, InDoubt outcome) {
    PartIndex index = new PartIndex(store);
    for (BranchInfo branch : BranchParts.branches(store)) {
      if (branch.state() != State.PREPARED || BranchParts.isPart(branch.id())) {
        continue;
      }
      if (outcome == InDoubt.ROLLBACK) {
        store.dtx().forceRollback(branch.id());
        LOG.warn("{} was rolled back because inDoubtAtStart is rollback", described(branch));
      } else if (index.commitRefusal(branch.id()).isEmpty()) { // else handOver logs it
        store.dtx().forceCommit(branch.id(), receipt -> {});
        LOG.warn("{} was committed because inDoubtAtStart is commit", described(branch));
      }
    }
  }

  /** Tells the broker of the branches that are still in doubt. */
  public void handOver(TransactionRecoveryListener listener) throws IOException {
    PartIndex index = gate.call(PartIndex::new);
    for (BranchInfo branch : gate.call(BranchParts::branches)) {
      if (branch.state() != State.PREPARED) {
        LOG.info("{} has a heuristic outcome and waits to be forgotten", described(branch));
      } else if (!BranchParts.isPart(branch.id())) {
        LOG.info("{} is in doubt and waits for its transaction manager", described(branch));
        hand(branch.id(), index, listener);
      }
    }
  }

  public static String described(BranchInfo branch) {
    return "XA branch %s (%s since %s, %d operations)"
        .formatted(
            branch.id(),
            branch.state(),
            Instant.ofEpochMilli(branch.endedAtMillis().orElse(branch.preparedAtMillis())),
            branch.operations());
  }

  private void hand(BranchId id, PartIndex index, TransactionRecoveryListener listener)
      throws IOException {
    XATransactionId xid = BrokerXid.xid(id);
    List<Message> additions = new ArrayList<>();
    ArrayList<MessageAck> acks = new ArrayList<>();
    List<Position> heldInQueues = new ArrayList<>();
    List<BranchInfo> parts = index.partsOf(id);
    for (BranchOperation operation : operations(gate, id, parts)) {
      if (operation.destination().isEmpty()) {
        continue; // an operation on a collection or log topic, such as a scheduled job
      }
      if (operation.kind() == Kind.ENQUEUE) {
        additions.add(addition(operation, xid));
      } else if (operation.position().filter(prepared.dismissed()::contains).isEmpty()) {
        acks.add(ack(operation, xid));
      }
      if (operation.destination().orElseThrow().kind() == Destination.Kind.QUEUE) {
        operation.position().ifPresent(heldInQueues::add);
      }
    }
    Optional<StoreException> refusal = gate.call(store -> index.commitRefusal(id));
    refusal.ifPresent(incomplete -> LOG.error("{}", incomplete.getMessage()));
    prepared.recovered(id, heldInQueues, !parts.isEmpty(), refusal);
    xid.setPreparedAcks(acks);
    BranchOwners.recover(
        listener,
        xid,
        additions.toArray(Message[]::new),
        acks.toArray(MessageAck[]::new),
        gate.call(store -> store.dtx().owner(id)));
  }

  /** Returns the operations of an in-doubt branch and of its parts. */
  static List<BranchOperation> operations(StoreGate gate, BranchId id, List<BranchInfo> parts)
      throws IOException {
    List<BranchOperation> all = ownOperations(gate, id);
    for (BranchInfo part : parts) {
      all.addAll(ownOperations(gate, part.id()));
    }
    return all;
  }

  private static List<BranchOperation> ownOperations(StoreGate gate, BranchId id)
      throws IOException {
    List<BranchOperation> all = new ArrayList<>();
    int after = -1;
    for (boolean more = true; more; ) {
      int from = after;
      try {
        Page<BranchOperation> page = gate.call(store -> store.dtx().operations(id, from, PAGE));
        all.addAll(page.items());
        more = page.more();
        after = more ? all.getLast().ordinal() : after;
      } catch (DamagedMessageException reported) { // the branch can still be rolled back
        after = reported.operation().orElseThrow();
      }
    }
    return all;
  }

  /** Returns a stub without content: the broker only needs to know which destination to wake. */
  private static Message addition(BranchOperation operation, XATransactionId xid) {
    Message message = new ActiveMQMessage();
    message.setDestination(BrokerDestinations.toJms(operation.destination().orElseThrow()));
    message.setTransactionId(xid);
    message.setPersistent(true);
    return message;
  }

  private MessageAck ack(BranchOperation operation, XATransactionId xid) throws IOException {
    MessageAck ack = new MessageAck();
    ack.setAckType(MessageAck.STANDARD_ACK_TYPE);
    ack.setDestination(BrokerDestinations.toJms(operation.destination().orElseThrow()));
    ack.setTransactionId(xid);
    ack.setMessageCount(1);
    ConsumerId consumer = new ConsumerId();
    operation.subscription().map(Bytes::toUtf8).ifPresent(consumer::setConnectionId);
    ack.setConsumerId(consumer);
    Position position = operation.position().orElseThrow();
    try {
      gate.call(store -> store.read(position))
          .ifPresent(stored -> ack.setLastMessageId(JmsMessages.id(stored)));
    } catch (DamagedMessageException e) {
      LOG.debug("The branch holds a damaged message, and can end without its id", e);
    }
    return ack;
  }
}
