package io.levee.leveldb.commit;

import io.levee.store.Receipt;
import java.util.List;

/**
 * A transaction after planning. A rejected one has a {@code refusal} and is completed with the rest
 * of its group.
 */
record PlannedCommit(Commit commit, List<Receipt.Outcome> outcomes, Throwable refusal) {}
