package io.levee.leveldb.edit;

import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.transaction.BufferedTransaction;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Applies an operator's edits to a store. */
public interface Editor {

  /** A client with a label. */
  record LabelledClient(long label, boolean takesDispatched, Client command) implements Client {
    public LabelledClient(long label, Client command) {
      this(label, command.takesDispatched(), command);
    }

    @Override
    public void requireWaiting() throws IOException {
      command.requireWaiting();
    }
  }

  /** The command that has asked for the edits. */
  interface Client {

    /** Throws once the command has ended. Call it just before each commit. */
    void requireWaiting() throws IOException;

    /** The label under which the archive finds what the command deletes. */
    default long label() {
      return EditMark.NO_LABEL;
    }

    /** Whether a broker may disconnect the consumers that have the messages. */
    default boolean takesDispatched() {
      return false;
    }

    /** Gives {@code transaction} that label, and returns it. */
    default StoreTransaction labelled(StoreTransaction transaction) {
      if (label() != EditMark.NO_LABEL) {
        ((BufferedTransaction) transaction).label(label());
      }
      return transaction;
    }
  }

  /**
   * Applies {@code edits} durably, and records each outcome as soon as it is known. A message that
   * is moved is never in both places or in none.
   */
  void apply(List<Edit> edits, Client client) throws IOException;

  /** Where a JMS client reaches the broker, if this is one. */
  default Optional<String> url() throws IOException {
    return Optional.empty();
  }
}
