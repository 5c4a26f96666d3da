package io.levee.leveldb.monitor;

import io.levee.store.DiskHolder;
import io.levee.store.PageRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keeps the largest of those who hold the disk, and forgets the others at once. */
final class LargestHolders {

  private static final Comparator<DiskHolder> BY_BYTES =
      Comparator.comparingLong(DiskHolder::bytes)
          .thenComparing(DiskHolder::kind, Comparator.reverseOrder());

  private final int limit;
  private final PriorityQueue<DiskHolder> kept = new PriorityQueue<>(BY_BYTES);
  private boolean more;

  LargestHolders(int limit) {
    this.limit = PageRequest.first(limit).limit();
  }

  void add(DiskHolder holder) {
    if (holder.bytes() <= 0) {
      return;
    }
    kept.add(holder);
    if (kept.size() > limit) {
      kept.remove();
      more = true;
    }
  }

  /** The largest first. */
  List<DiskHolder> inOrder() {
    List<DiskHolder> holders = new ArrayList<>(kept);
    holders.sort(BY_BYTES.reversed());
    return holders;
  }

  /** Whether one was forgotten. */
  boolean hasMore() {
    return more;
  }
}
