package io.levee.testkit.model;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.QueueDelivery;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueueOptions;
import java.util.Objects;

/** A delivery of the model. Its mutable fields are guarded by the {@link ModelLeases}. */
final class ModelLease implements QueueDelivery {

  final ModelStore model;
  final WorkQueueOptions options;
  private final Destination queue;
  private final StoredMessage message;
  volatile boolean revoked; // also read by the committing thread
  boolean prepared;
  String takeoverReason = "the lease expired";

  ModelLease(ModelStore model, Destination queue, WorkQueueOptions options, StoredMessage message) {
    this.model = model;
    this.queue = queue;
    this.options = options;
    this.message = message;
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
}
