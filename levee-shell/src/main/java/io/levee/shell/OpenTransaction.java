package io.levee.shell;

import io.levee.store.StoreTransaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Delivery;
import java.util.ArrayList;
import java.util.List;

/**
 * The state between {@code BEGIN} and its end: one store transaction, and the messages that groups
 * have dispatched during it. After an error it can no longer commit.
 */
final class OpenTransaction {

  private record HandedOut(ConsumerGroup group, Delivery delivery) {}

  private final StoreTransaction work;
  private final List<HandedOut> handedOut = new ArrayList<>();
  private boolean givenUp;

  OpenTransaction(StoreTransaction work) {
    this.work = work;
  }

  StoreTransaction work() {
    return work;
  }

  boolean isGivenUp() {
    return givenUp;
  }

  /** Records messages that a group has dispatched for this transaction. */
  void take(ConsumerGroup group, List<Delivery> deliveries) {
    deliveries.forEach(delivery -> handedOut.add(new HandedOut(group, delivery)));
  }

  void commit() {
    boolean committed = false;
    try {
      work.commit();
      committed = true;
    } finally {
      if (!committed) {
        giveBack();
      }
    }
  }

  /** Rolls back. */
  void cancel() {
    work.rollback();
    giveBack();
  }

  /** Rolls back after an error. Statements are refused until the transaction ends. */
  void giveUp() {
    givenUp = true;
    cancel();
  }

  private void giveBack() {
    List<HandedOut> all = List.copyOf(handedOut);
    handedOut.clear();
    all.forEach(each -> each.group().retry(each.delivery(), 0));
  }
}
