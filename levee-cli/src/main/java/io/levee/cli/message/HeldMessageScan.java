package io.levee.cli.message;

import io.levee.cli.admin.BranchPages;
import io.levee.store.BranchId;
import io.levee.store.BranchOperation;
import io.levee.store.Bytes;
import io.levee.store.DestinationInfo;
import io.levee.store.DtxStore;
import io.levee.store.Page;
import io.levee.store.Position;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Finds the messages that in-doubt branches will consume, move or acknowledge. */
final class HeldMessageScan {

  private static final int PAGE = 500;

  private HeldMessageScan() {}

  /** Those of one destination, or of one of its subscriptions, each with its branch. */
  static NavigableMap<Position, BranchId> in(
      DtxStore branches, DestinationInfo destination, Optional<Bytes> subscription) {
    NavigableMap<Position, BranchId> held = new TreeMap<>();
    if (branches.needing(destination.destination()).isEmpty()) {
      return held;
    }
    for (BranchPages pages = new BranchPages(branches); pages.hasNext(); ) {
      BranchId branch = pages.next().id();
      forEachOperation(
          branches,
          branch,
          operation -> {
            if (subscription.isEmpty() || subscription.equals(operation.subscription())) {
              operation
                  .position()
                  .filter(position -> position.destinationId() == destination.id())
                  .ifPresent(position -> held.put(position, branch));
            }
          });
    }
    return held;
  }

  private static void forEachOperation(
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
