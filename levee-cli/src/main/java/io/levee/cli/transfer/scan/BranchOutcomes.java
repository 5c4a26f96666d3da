package io.levee.cli.transfer.scan;

import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.PartIndex;
import io.levee.cli.admin.BranchPages;
import io.levee.cli.console.Plural;
import io.levee.cli.transfer.format.Totals;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Completes the XA branches of a store in memory, as the operator chose. */
final class BranchOutcomes {

  private BranchOutcomes() {}

  static void assume(OverlayEngine overlay, AssumedOutcome outcome, Totals totals)
      throws IOException {
    StoreOptions options =
        StoreOptions.DEFAULT
            .withDiskReserveBytes(0)
            .withHousekeepingIntervalMillis(0)
            .withoutArchive();
    try (LevelDbMessageStore store = LevelDbMessageStore.open(overlay, options)) {
      store.delayedJobs().pause(); // a backlog of due jobs would fill the overlay
      BranchParts.recover(store);
      List<BranchInfo> all =
          branches(store).stream().filter(branch -> !BranchParts.isPart(branch.id())).toList();
      List<BranchId> prepared =
          all.stream()
              .filter(branch -> branch.state() == BranchInfo.State.PREPARED)
              .map(BranchInfo::id)
              .toList();
      if (prepared.size() < all.size()) {
        totals.warn(
            "The heuristic outcomes of %s are applied, but their records are not exported."
                .formatted(Plural.of(all.size() - prepared.size(), "XA branch", "XA branches")));
      }
      if (prepared.isEmpty()) {
        return;
      }
      String count = Plural.of(prepared.size(), "in-doubt XA branch", "in-doubt XA branches");
      if (outcome == AssumedOutcome.REFUSE) {
        throw new IOException(
            "The store has "
                + count
                + " (see 'levee xa list'). Let the transaction manager complete them,"
                + " or choose their outcome for this export with --in-doubt commit or --in-doubt rollback.");
      }
      PartIndex index = new PartIndex(store);
      for (BranchId branch : prepared) {
        if (outcome == AssumedOutcome.COMMIT) {
          index.requireComplete(branch);
          store.dtx().commit(branch);
        } else {
          store.dtx().rollback(branch);
        }
      }
      BranchParts.recover(store);
      totals.warn(
          "Exported %s as %s. The store itself is unchanged."
              .formatted(count, outcome == AssumedOutcome.COMMIT ? "committed" : "rolled back"));
    }
  }

  private static List<BranchInfo> branches(MessageStore store) {
    List<BranchInfo> all = new ArrayList<>();
    BranchPages.forEach(store.dtx(), all::add);
    return all;
  }
}
