package io.levee.leveldb.engine.salvage;

import io.levee.engine.KeyRange;
import java.util.List;

/**
 * What salvaging found out about the damage. If there is no uncertain range and no lost commit, the
 * salvaged keys are exactly those of the last commit.
 *
 * @param damage one sentence for each fault, which begins with the name of the file
 * @param uncertainRanges where index entries were lost for good, sorted and disjoint. Keys in them
 *     may be missing, have an older value, or be back although they were deleted
 * @param commitsLost whether commits that only the log held are missing, wholly or in part. Any key
 *     that they wrote is missing, outdated or back; later commits are applied
 */
public record Findings(List<String> damage, List<KeyRange> uncertainRanges, boolean commitsLost) {

  public Findings {
    damage = List.copyOf(damage);
    uncertainRanges = List.copyOf(uncertainRanges);
  }
}
