package io.levee.leveldb.change;

import io.levee.leveldb.key.PreparedRecord;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The messages of the newest small branches, without their bodies. A branch usually commits right
 * after its prepare, and then needs no read from the log. Used under the writer lock.
 */
public final class PreparedCache {

  private static final int MAX_BRANCHES = 128;
  private static final long MAX_BRANCH_BYTES = 8 << 10;

  private final Map<Long, Map<Integer, PreparedRecord>> byBranch = new LinkedHashMap<>();

  /** The message that a branch prepared as {@code ordinal}; empty if it has to be read. */
  public Optional<PreparedRecord> find(BranchImage branch, int ordinal) {
    return Optional.ofNullable(byBranch.getOrDefault(branch.number(), Map.of()).get(ordinal));
  }

  void add(BranchImage branch, Map<Integer, PreparedRecord> messages) {
    if (branch.record().bytes() <= MAX_BRANCH_BYTES) {
      byBranch.put(branch.number(), messages);
      if (byBranch.size() > MAX_BRANCHES) {
        byBranch.remove(byBranch.keySet().iterator().next());
      }
    }
  }

  void remove(BranchImage branch) {
    byBranch.remove(branch.number());
  }
}
