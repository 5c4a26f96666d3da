package io.levee.narayana;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.jta.xa.XATxConverter;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Refuses a missing or outdated transaction log for a node that has branches in doubt. Recovery
 * would find no decision and roll them back, although their databases may have committed.
 */
final class LogCheck {

  private LogCheck() {}

  /** Call it before the log is created, and before recovery sees the store. */
  static void require(Path log, String node, String name, MessageStore store) throws IOException {
    List<BranchId> branches = branchesOf(node, store);
    if (branches.isEmpty()) {
      return;
    }
    boolean missing = Files.notExists(TransactionLog.entries(log));
    if (missing
        || branches.stream()
            .flatMap(branch -> store.dtx().owner(branch).stream())
            .anyMatch(LogCounter.missingFrom(log))) {
      throw new IllegalStateException(
          ((missing
                      ? "There is no transaction log in %s, but the node '%s' has left XA branches in"
                          + " doubt in the store '%s'."
                      : "The transaction log in %s is older than the XA branches that the node '%s'"
                          + " has left in doubt in the store '%s', or is another log.")
                  + " They were not changed. Start with the log of the node's last run: check the"
                  + " path, and that its disk is mounted. If that log is lost, resolve this node's"
                  + " branches in the databases and, with 'levee xa', in the store. Commit a branch"
                  + " if another part of its transaction has committed, and otherwise roll it back.")
              .formatted(log, node, name));
    }
  }

  private static List<BranchId> branchesOf(String node, MessageStore store) {
    Page<BranchInfo> page = store.dtx().list(0, 1_000);
    List<BranchInfo> all = new ArrayList<>(page.items());
    while (page.more()) {
      page = store.dtx().list(all.getLast().number(), 1_000);
      all.addAll(page.items());
    }
    return all.stream().filter(branch -> isInDoubt(branch, node)).map(BranchInfo::id).toList();
  }

  /** Narayana's global id is the transaction's UID, followed by the node identifier. */
  private static boolean isInDoubt(BranchInfo branch, String node) {
    byte[] id = branch.id().globalId().toArray();
    return branch.state() == BranchInfo.State.PREPARED
        && branch.id().formatId() == XATxConverter.FORMAT_ID
        && id.length > Uid.UID_SIZE
        && Bytes.copyOf(id, Uid.UID_SIZE, id.length - Uid.UID_SIZE).equals(Bytes.utf8(node));
  }
}
