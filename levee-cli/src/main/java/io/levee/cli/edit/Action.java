package io.levee.cli.edit;

import io.levee.cli.message.FoundMessage;
import io.levee.leveldb.edit.Operation;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.Optional;

/** Decides what an edit does to each message. Deciding never writes. */
interface Action {

  /** Deletes each message. */
  Action DELETE =
      message ->
          new Change(Operation.of(Operation.Action.DELETE, message.subject().orElseThrow()), 0);

  Step plan(FoundMessage message) throws IOException;

  /** As {@link #plan}, for a message that an in-doubt branch holds. */
  default Step planHeld(FoundMessage message) {
    return new Leave("held by the in-doubt XA branch " + message.heldBy().orElseThrow());
  }

  /** What happens to one message. */
  sealed interface Step permits Change, Leave {}

  /** Adds the operations for one message to a transaction. */
  interface Operations {
    void addTo(StoreTransaction transaction) throws IOException;
  }

  /**
   * The message leaves its source, or stops waiting.
   *
   * @param bytes about how much it adds to the transaction
   * @param offline does it in a stopped store, if a running one would need its broker for it
   * @param recipient the only subscription of the target that gets it, as people read its name
   */
  record Change(
      Operation operation, long bytes, Optional<Operations> offline, Optional<String> recipient)
      implements Step {

    Change(Operation operation, long bytes, Optional<Operations> offline) {
      this(operation, bytes, offline, Optional.empty());
    }

    Change(Operation operation, long bytes) {
      this(operation, bytes, Optional.empty());
    }
  }

  /** The message stays where it is. */
  record Leave(String reason) implements Step {}
}
