package io.levee.testkit.model;

import io.levee.store.BranchOperation;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.store.Receipt.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What a branch of the model promised for one operation.
 *
 * @param operation what is told of it
 * @param keys what it holds in collections and topics that keep their messages
 * @param keeping what its commit does; it answers null for a read, which has no outcome
 * @param givingBack what its rollback does
 */
record ModelPromise(
    BranchOperation operation,
    Set<List<Object>> keys,
    Function<ModelCommit, Outcome> keeping,
    Consumer<ModelCommit> givingBack) {

  /** One of which a rollback leaves nothing to do. */
  ModelPromise(
      BranchOperation operation, Set<List<Object>> keys, Function<ModelCommit, Outcome> keeping) {
    this(operation, keys, keeping, commit -> {});
  }

  ModelPromise givingBack(Consumer<ModelCommit> how) {
    return new ModelPromise(operation, keys, keeping, how);
  }

  /** Whether a collection, or a topic that keeps its messages, must not go before it is kept. */
  boolean needs(boolean collection, String name) {
    boolean inCollection =
        switch (operation.kind()) {
          case PUT, DELETE, EXPECT -> true;
          default -> false;
        };
    return operation.name().equals(Optional.of(name)) && inCollection == collection;
  }

  /** Whether it holds the message at {@code position} for everybody. */
  boolean holds(Position position) {
    return operation.subscription().isEmpty() && operation.position().equals(Optional.of(position));
  }

  /** Whether it holds a message for one subscription. */
  boolean holds(Destination topic, Bytes subscription, long sequence) {
    return operation.subscription().equals(Optional.of(subscription))
        && operation.destination().equals(Optional.of(topic))
        && operation.position().orElseThrow().sequence() == sequence;
  }

  /** Whether the subscription must not go before it is kept. */
  boolean needs(Destination topic, Bytes subscription) {
    return operation.subscription().equals(Optional.of(subscription))
        && operation.destination().equals(Optional.of(topic));
  }

  /** Whether the destination must not go before it is kept. */
  boolean needs(Destination destination) {
    return operation.destination().equals(Optional.of(destination))
        || operation.target().equals(Optional.of(destination));
  }
}
