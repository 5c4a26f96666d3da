package io.levee.narayana;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.jta.xa.XATxConverter;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Refuses a new transaction log for a node that has branches in doubt. Recovery would find no
 * decision and roll them back, although their databases may have committed.
 */
final class MissingLogCheck {

  private MissingLogCheck() {}

  /** Call it before the log is created. */
  static void require(Path log, String node, String name, MessageStore store) {
    if (Files.notExists(TransactionLog.entries(log)) && hasBranchOf(node, store)) {
      throw new IllegalStateException(
          ("There is no transaction log in %s, but the node '%s' has left XA branches in doubt in"
                  + " the store '%s'. Nothing was changed. Check the path, and that its disk is"
                  + " mounted. If the log is lost, resolve this node's branches in the databases"
                  + " and, with 'levee xa', in the store. Commit a branch if another part of its"
                  + " transaction has committed, and otherwise roll it back.")
              .formatted(log, node, name));
    }
  }

  private static boolean hasBranchOf(String node, MessageStore store) {
    Page<BranchInfo> page = store.dtx().list(0, 1_000);
    while (page.items().stream().noneMatch(branch -> isInDoubt(branch, node))) {
      if (!page.more()) {
        return false;
      }
      page = store.dtx().list(page.items().getLast().number(), 1_000);
    }
    return true;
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
