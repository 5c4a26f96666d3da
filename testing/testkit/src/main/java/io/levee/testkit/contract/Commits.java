package io.levee.testkit.contract;

import io.levee.store.BranchId;
import io.levee.store.Destination;
import io.levee.store.DtxStore.Vote;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import java.util.function.Consumer;

/** Runs one transaction. Unlike {@link MessageStore#transact}, nothing is retried. */
public final class Commits {

  private Commits() {}

  public static Receipt commit(MessageStore store, Consumer<StoreTransaction> work) {
    StoreTransaction transaction = store.begin();
    work.accept(transaction);
    return transaction.commit();
  }

  public static Vote prepare(MessageStore store, BranchId branch, Consumer<StoreTransaction> work) {
    StoreTransaction transaction = store.begin();
    work.accept(transaction);
    return store.dtx().prepare(branch, transaction);
  }

  /** Stores one message and returns its position. */
  public static Position put(MessageStore store, Destination destination, Message message) {
    Receipt receipt = commit(store, tx -> tx.enqueue(destination, message));
    return receipt.outcomes().getFirst().position().orElseThrow();
  }
}
