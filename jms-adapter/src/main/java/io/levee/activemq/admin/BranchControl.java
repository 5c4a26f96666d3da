package io.levee.activemq.admin;

import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.BrokerXid;
import io.levee.activemq.schema.PartIndex;
import io.levee.activemq.transaction.BranchRecovery;
import io.levee.activemq.transaction.PreparedBranches;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation;
import io.levee.store.Page;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.management.openmbean.TabularData;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.transaction.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an operator does to the branches of a running broker. An outcome that is forced here is
 * remembered by the store, goes through the broker's own transaction, so that its queues and
 * consumers learn of it, and is logged.
 */
public final class BranchControl {

  private static final Logger LOG = LoggerFactory.getLogger(BranchControl.class);
  private static final int MAX_SHOWN = 1_000;

  private final BrokerService broker;
  private final StoreHandle handle;

  public BranchControl(BrokerService broker, StoreHandle handle) {
    this.broker = broker;
    this.handle = handle;
  }

  public TabularData list(long afterNumber, int limit) throws Exception {
    return OpenData.branches(
        handle.call(store -> store.dtx().list(afterNumber, limit)).items(),
        handle.call(PartIndex::new));
  }

  /** A line for the branch and one for each of its operations, then the same for its parts. */
  public List<String> show(String text) throws IOException {
    BranchInfo branch = require(text);
    PartIndex index = handle.call(PartIndex::new);
    List<BranchInfo> shown = new ArrayList<>(List.of(branch));
    shown.addAll(index.partsOf(branch.id()));
    List<String> lines = new ArrayList<>();
    int left = MAX_SHOWN;
    for (BranchInfo each : shown) {
      lines.add(BranchRecovery.described(each) + index.label(each.id()));
      int limit = left + 1; // one more tells whether any are left out
      Page<BranchOperation> page =
          handle.call(store -> store.dtx().operations(each.id(), -1, limit));
      page.items().stream().limit(left).forEach(operation -> lines.add(described(operation)));
      left -= page.items().size();
      if (left < 0 || page.more()) {
        lines.add("Only the first " + (MAX_SHOWN - Math.max(0, left)) + " operations are shown.");
        break;
      }
    }
    return lines;
  }

  private static String described(BranchOperation operation) {
    StringBuilder line = new StringBuilder();
    line.append(operation.ordinal()).append(' ').append(operation.kind());
    line.append(' ').append(operation.place());
    operation.position().ifPresent(position -> line.append(" at ").append(position));
    operation
        .subscription()
        .ifPresent(subscription -> line.append(" for ").append(subscription.toUtf8()));
    operation.target().ifPresent(target -> line.append(" to ").append(target));
    return line.append(", ").append(operation.bytes()).append(" bytes").toString();
  }

  public void commit(String text) throws Exception {
    end(text, PreparedBranches::forceCommit, transaction -> transaction.commit(false));
  }

  public void rollback(String text) throws Exception {
    end(text, PreparedBranches::forceRollback, Transaction::rollback);
  }

  private interface InBroker {
    void end(Transaction transaction) throws Exception;
  }

  /** Its transaction manager may be about to end it, too: the first of them does. */
  private void end(String text, PreparedBranches.End inStore, InBroker inBroker) throws Exception {
    BranchId id = BranchId.parse(text.trim());
    if (BranchParts.isPart(id)) {
      require(text);
      handle.run(store -> new PartIndex(store).requireNotAPart(id));
    }
    PreparedBranches prepared = handle.prepared();
    prepared.inTurn(
        id,
        () -> {
          requireInDoubt(text);
          Transaction transaction = transaction(BrokerXid.xid(id));
          inStore.end(prepared, id);
          inBroker.end(transaction);
          return null;
        });
  }

  private Transaction transaction(XATransactionId xid) throws Exception {
    return BrokerTransactions.findBranch(broker.getBroker(), xid)
        .orElseThrow(() ->
            new IllegalStateException(
                "The broker has not recovered XA branch %s yet. Retry when it has started."
                    .formatted(xid)));
  }

  public void forget(String text) throws IOException {
    BranchInfo branch = require(text);
    if (BranchParts.isPart(branch.id())) {
      handle.run(store -> new PartIndex(store).requireForgettable(branch.id()));
    }
    handle.prepared().forget(branch.id());
    LOG.warn("{} was forgotten by an operator", BranchRecovery.described(branch));
  }

  private void requireInDoubt(String text) throws IOException {
    BranchInfo branch = require(text);
    if (branch.state() != State.PREPARED) {
      throw new IllegalStateException(
          BranchRecovery.described(branch)
              + " is already completed. Use forgetBranch to remove it.");
    }
  }

  private BranchInfo require(String text) throws IOException {
    BranchId id = BranchId.parse(text.trim());
    return handle
        .call(store -> store.dtx().find(id))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "Unknown XA branch %s. Use listBranches to see the branches.".formatted(id)));
  }
}
