package io.levee.leveldb.lease;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.leveldb.read.MessageReader.Queued;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.QueueDelivery;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueueOptions;
import io.levee.store.worker.LeaseTiming;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * One delivery of a message. It is valid until its {@link LeaseTable} revokes it, which a takeover
 * does before it commits anything. The writer checks that when it plans an acknowledgement.
 */
public final class Lease extends TrackedRun implements QueueDelivery {

  private final StoredWorkQueue source;
  private final LeaseTable table;
  private final StoredMessage message;
  private final RedeliveryRecord state;
  private volatile boolean valid = true;
  private volatile boolean prepared;
  private volatile boolean rolledBack;

  Lease(StoredWorkQueue source, LeaseTable table, Queued queued) {
    super(source.isolation(), queued.state().unfinished());
    this.source = source;
    this.table = table;
    this.message = queued.message();
    this.state = queued.state();
  }

  /** Returns the lease behind {@code delivery}. */
  public static Lease of(QueueDelivery delivery) {
    if (Objects.requireNonNull(delivery, "delivery") instanceof Lease lease) {
      return lease;
    }
    throw new IllegalArgumentException("The delivery does not come from this store: " + delivery);
  }

  @Override
  public Destination queue() {
    return source.destination();
  }

  @Override
  public StoredMessage message() {
    return message;
  }

  @Override
  public Bytes readBody() {
    return source.store().readBody(message);
  }

  @Override
  protected boolean needsMark() {
    return !state.equals(RedeliveryRecord.NONE) || table.marksRuns(position().lane());
  }

  @Override
  protected void storeMark(int mark) {
    source.mark(this, mark);
  }

  @Override
  protected String subject() {
    return position() + " of " + queue();
  }

  @Override
  public void leave() {
    if (isMarked() && state.equals(RedeliveryRecord.NONE)) {
      table.runEnded(position().lane());
    }
    super.leave();
  }

  /** Returns the delivery state at the time of the receive. */
  RedeliveryRecord state() {
    return state;
  }

  /** Returns the acknowledgement for a transaction of the store behind {@code access}. */
  public Intent.AcknowledgeLease acknowledgement(StoreGateway gateway) {
    return new Intent.AcknowledgeLease(position(), () -> isValidIn(gateway), true);
  }

  /** Like {@link #acknowledgement}, but leaves the message to a later operation. */
  public Intent.AcknowledgeLease check(StoreGateway gateway) {
    return new Intent.AcknowledgeLease(position(), () -> isValidIn(gateway), false);
  }

  /** Notes that an XA branch with the acknowledgement is being prepared. */
  public void preparing() {
    prepared = true;
  }

  /** Notes that a transaction with the acknowledgement was rolled back before it was prepared. */
  public void rollBack() {
    rolledBack = true;
    table.backOff(this, options().backoffMillis(attempt()));
  }

  /**
   * Notes that a branch has released the message, and returns the delay until it is available, or
   * empty if that branch did not have this lease. The first rollback is often another resource's
   * fault, but repeated ones must not spin.
   */
  OptionalLong branchEnded() {
    if (!prepared) {
      return OptionalLong.empty();
    }
    prepared = false;
    rolledBack = true;
    return OptionalLong.of(attempt() == 1 ? 0 : options().backoffMillis(attempt()));
  }

  /** Why the attempt failed, if the lease is taken over. */
  String takeoverReason() {
    return rolledBack ? "the transaction was rolled back" : "the lease expired";
  }

  boolean isValidIn(StoreGateway gateway) {
    return valid && source.belongsTo(gateway);
  }

  boolean isValid() {
    return valid;
  }

  void setValid(boolean valid) {
    this.valid = valid;
  }

  LeaseTiming timing() {
    return source.timing();
  }

  LeaseTable table() {
    return table;
  }

  WorkQueueOptions options() {
    return source.options();
  }

  @Override
  public String toString() {
    return "attempt %d at message %s of %s".formatted(attempt(), position(), queue());
  }
}
