package io.levee.activemq.transaction;

import io.levee.activemq.schema.BranchParts;
import io.levee.store.BranchId;
import io.levee.store.Receipt;
import java.util.Optional;

/** The sends and acknowledgements of a transaction that is being prepared. */
public interface BranchWork {

  /** Prepares the work as {@code branch}, and returns whether there is anything to commit. */
  boolean prepare(BranchId branch, Optional<String> owner);

  /** Runs before the second phase. If it throws, the branch stays in doubt. */
  void beforeBranchCommit();

  /** Whether it was prepared with {@link BranchParts}. */
  boolean hasParts();

  /**
   * Tells the destinations about the committed sends, on the store's commit thread.
   *
   * @param part the number of the part that was committed, or 0 for the branch itself
   */
  void announce(Receipt receipt, int part);
}
