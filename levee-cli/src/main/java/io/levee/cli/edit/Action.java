package io.levee.cli.edit;

import io.levee.cli.message.FoundMessage;
import io.levee.store.Destination;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.Optional;

/** Decides what an edit does to each message. Deciding never writes. */
interface Action {

  /** Deletes each message. */
  Action DELETE =
      message ->
          new Change(Optional.empty(), false, 0, tx -> message.removal().orElseThrow().accept(tx));

  Step plan(FoundMessage message) throws IOException;

  /** What happens to one message. */
  sealed interface Step permits Change, Leave {}

  /** Adds the operations for one message to a transaction. */
  interface Operations {
    void addTo(StoreTransaction transaction) throws IOException;
  }

  /**
   * The message leaves its source, or stops waiting. If the outcome of the first operation is
   * {@code ABSENT}, it was not changed.
   *
   * @param target where it goes; empty if it is not moved
   * @param duplicate whether the target already has it, so that it is only removed
   * @param bytes about how much it adds to the transaction
   */
  record Change(Optional<Destination> target, boolean duplicate, long bytes, Operations operations)
      implements Step {}

  /** The message stays where it is. */
  record Leave(String reason) implements Step {}
}
