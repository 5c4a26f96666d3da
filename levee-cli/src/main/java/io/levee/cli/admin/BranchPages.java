package io.levee.cli.admin;

import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchOperation;
import io.levee.store.DtxStore;
import io.levee.store.Page;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Iterates over the XA branches of a store in prepare order, with one page in memory. The caller
 * may complete a branch that was already returned.
 */
public final class BranchPages implements Iterator<BranchInfo> {

  private static final int PAGE = 1_000;

  private final DtxStore branches;
  private Page<BranchInfo> page;
  private Iterator<BranchInfo> items;
  private long lastNumber;

  public BranchPages(DtxStore branches) {
    this.branches = branches;
    readPage();
  }

  private void readPage() {
    page = branches.list(lastNumber, PAGE);
    items = page.items().iterator();
  }

  public static void forEach(DtxStore branches, Consumer<BranchInfo> action) {
    new BranchPages(branches).forEachRemaining(action);
  }

  public static long count(DtxStore branches, Predicate<BranchInfo> counted) {
    long[] count = {0};
    forEach(branches, branch -> count[0] += counted.test(branch) ? 1 : 0);
    return count[0];
  }

  @Override
  public boolean hasNext() {
    if (!items.hasNext() && page.more()) {
      readPage();
    }
    return items.hasNext();
  }

  @Override
  public BranchInfo next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    BranchInfo branch = items.next();
    lastNumber = branch.number();
    return branch;
  }

  /** Visits the operations of one branch in their order. */
  public static void forEachOperation(
      DtxStore branches, BranchId branch, Consumer<BranchOperation> visitor) {
    int after = -1;
    Page<BranchOperation> page;
    do {
      page = branches.operations(branch, after, PAGE);
      for (BranchOperation operation : page.items()) {
        visitor.accept(operation);
        after = operation.ordinal();
      }
    } while (page.more());
  }
}
