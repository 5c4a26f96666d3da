package io.levee.testkit.model;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueueOptions;
import io.levee.store.worker.TrackedDelivery;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** A delivery of the model. Its mutable fields are guarded by the {@link ModelLeases}. */
final class ModelLease implements QueueDelivery, TrackedDelivery {

  final ModelStore model;
  final WorkQueueOptions options;
  final ModelRetry retry; // as it was at the receive
  private final Destination queue;
  private final StoredMessage message;
  volatile boolean revoked; // also read by the committing thread
  boolean prepared;
  String takeoverReason = "the lease expired";

  ModelLease(
      ModelStore model,
      Destination queue,
      WorkQueueOptions options,
      StoredMessage message,
      ModelRetry retry) {
    this.model = model;
    this.queue = queue;
    this.options = options;
    this.message = message;
    this.retry = retry;
  }

  static ModelLease of(QueueDelivery delivery) {
    if (Objects.requireNonNull(delivery, "delivery") instanceof ModelLease lease) {
      return lease;
    }
    throw new IllegalArgumentException("The delivery does not come from a model: " + delivery);
  }

  boolean isValidIn(ModelStore store) {
    return model == store && !revoked;
  }

  @Override
  public Destination queue() {
    return queue;
  }

  @Override
  public StoredMessage message() {
    return message;
  }

  @Override
  public Bytes readBody() {
    return model.readBody(message);
  }

  @Override
  public boolean enter(BooleanSupplier wanted) {
    return model.isolation().enter(this, wanted);
  }

  /** Stores every start. A real store may leave out those that it does not need. */
  @Override
  public void recordStart() {
    setUnfinishedRuns(retry.unfinishedRuns() + 1);
  }

  @Override
  public void forgetStart() {
    try {
      setUnfinishedRuns(retry.unfinishedRuns());
    } catch (StoreException e) {
      // The job is settled, or the model is closed and the run counts as a crash.
    }
  }

  private void setUnfinishedRuns(int runs) {
    ModelTransaction transaction = new ModelTransaction(model);
    transaction.setUnfinishedRuns(this, runs);
    transaction.commit(CommitDurability.BUFFERED);
  }

  @Override
  public void leave() {
    model.isolation().leave(this);
  }
}
