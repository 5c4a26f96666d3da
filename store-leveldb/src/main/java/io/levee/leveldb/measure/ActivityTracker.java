package io.levee.leveldb.measure;

import io.levee.store.Stall.Activity;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** What the store is doing at this moment: one thing on the writer, and compactions. */
final class ActivityTracker {

  private final AtomicInteger compactions = new AtomicInteger();
  private final AtomicInteger overlappingSyncs = new AtomicInteger();
  private volatile Activity committing = Activity.PLANNING;

  void committing(Activity activity) {
    committing = activity;
  }

  void overlappingSyncBegins() {
    overlappingSyncs.getAndIncrement();
  }

  void overlappingSyncEnded() {
    overlappingSyncs.getAndDecrement();
  }

  void compactionBegins() {
    compactions.getAndIncrement();
  }

  void compactionEnded() {
    compactions.getAndDecrement();
  }

  boolean isCompacting() {
    return compactions.get() > 0;
  }

  Set<Activity> now() {
    Set<Activity> all = EnumSet.of(overlappingSyncs.get() > 0 ? Activity.SYNCING : committing);
    if (isCompacting()) {
      all.add(Activity.COMPACTING);
    }
    return all;
  }
}
