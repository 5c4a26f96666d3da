package io.levee.cli.transfer.load;

import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Groups the operations of many lines into buffered commits, and names the line that is refused.
 */
final class ImportBatch {

  private static final int MAX_STEPS = 1_000;
  private static final long MAX_BYTES = 4 << 20;

  private record Step(
      long line, long bytes, Consumer<StoreTransaction> work, Consumer<Receipt.Outcome> then) {}

  private final MessageStore store;
  private final ImportClock clock;
  private final Deque<Step> steps = new ArrayDeque<>();
  private long bytes;
  private long line;

  ImportBatch(MessageStore store, ImportClock clock) {
    this.store = store;
    this.clock = clock;
  }

  /** Sets the line that the following steps come from. */
  void from(long line) {
    this.line = line;
  }

  /** Commits the following steps with the store's clock at {@code millis}; 0 for the real time. */
  void at(long millis) throws InvalidLine {
    if (millis != clock.fixedMillis()) {
      commit();
      clock.fix(millis);
    }
  }

  void add(long size, Consumer<StoreTransaction> work) {
    add(size, work, outcome -> {});
  }

  /**
   * {@code then} receives the outcome of the first operation of {@code work}, and may add steps.
   */
  void add(long size, Consumer<StoreTransaction> work, Consumer<Receipt.Outcome> then) {
    steps.add(new Step(line, size, work, then));
    bytes += size;
  }

  void commitIfFull() throws InvalidLine {
    if (steps.size() >= MAX_STEPS || bytes >= MAX_BYTES) {
      commit();
    }
  }

  /** Commits every step, including those that are added meanwhile. */
  void commit() throws InvalidLine {
    while (!steps.isEmpty()) {
      List<Step> group = new ArrayList<>();
      long rest = bytes - MAX_BYTES;
      while (!steps.isEmpty() && group.size() < MAX_STEPS && bytes > rest) {
        bytes -= steps.peek().bytes();
        group.add(steps.remove());
      }
      commit(group);
    }
  }

  private void commit(List<Step> group) throws InvalidLine {
    int[] firstOperations = new int[group.size()];
    Receipt receipt;
    try {
      StoreTransaction transaction = store.begin();
      for (int i = 0; i < group.size(); i++) {
        firstOperations[i] = transaction.size();
        group.get(i).work().accept(transaction);
      }
      receipt = transaction.commit(CommitDurability.BUFFERED);
    } catch (StoreException | IllegalArgumentException e) {
      if (e instanceof StoreException failure
          && failure.category() != StoreException.Category.REFUSED) {
        throw failure;
      }
      if (group.size() == 1) {
        throw new InvalidLine(group.get(0).line(), e);
      }
      for (Step step : group) {
        commit(List.of(step));
      }
      return;
    }
    for (int i = 0; i < group.size(); i++) {
      group.get(i).then().accept(receipt.outcomes().get(firstOperations[i]));
    }
  }
}
