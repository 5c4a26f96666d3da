package io.levee.leveldb.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the policy against simulated disks, in simulated time. */
final class SyncPolicyTest {

  private static final long MILLI = 1_000_000;
  private static final int SYNCS = 20_000;

  private final SyncPolicy policy = new SyncPolicy();
  private final SplittableRandom random = new SplittableRandom(47);
  private final Queue<Long> ends = new ArrayDeque<>();
  private long lastBegin;
  private long lastEnd;

  @Test
  void syncsOfAFastDiskNeverOverlap() {
    assertThat(overlappedShare(MILLI / 5, false, 0)).isZero();
  }

  @Test
  void oneStallDoesNotMakeADiskSlow() {
    for (int i = 0; i < 10 * SyncPolicy.WINDOW; i++) {
      sync(i % SyncPolicy.WINDOW == 0 ? 500 * MILLI : MILLI / 5, false, 0);
      assertThat(policy.depth()).isOne();
    }
  }

  @Test
  void aBusyCpuDoesNotMakeADiskSlow() {
    for (int i = 0; i < SYNCS; i++) {
      sync(i % 1_000 == 0 ? MILLI / 5 : 3 * MILLI, false, 0);
      assertThat(policy.depth()).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.25, 0.5, 0.75})
  void slowSyncsOverlapIfTheDiskRunsThemTogether(double startInterval) {
    assertThat(overlappedShare(2 * MILLI, false, startInterval)).isGreaterThan(0.99);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.25, 0.5, 0.75})
  void slowSyncsRarelyOverlapIfTheyQueue(double startInterval) {
    assertThat(overlappedShare(2 * MILLI, true, startInterval)).isLessThan(0.01);
  }

  @Test
  void thePolicyFollowsADiskThatChanges() {
    overlappedShare(2 * MILLI, true, 0.25);
    assertThat(overlappedShare(2 * MILLI, false, 0.25)).isGreaterThan(0.5);
    assertThat(overlappedShare(10 * MILLI, false, 0.25)).isGreaterThan(0.99);
    assertThat(overlappedShare(MILLI / 5, false, 0.25)).isLessThan(0.01);
    assertThat(overlappedShare(2 * MILLI, false, 0.25)).isGreaterThan(0.85);
  }

  @Test
  void aClusterOverlapsIfItsRoundTripTakesAsLongAsASync() {
    assertThat(overlappedShareOfACluster(2 * MILLI, 2 * MILLI)).isGreaterThan(0.95);
  }

  @Test
  void aClusterRarelyOverlapsOnASlowDiskAlthoughItsFirstCommitsWereSlower() {
    assertThat(overlappedShareOfACluster(MILLI / 5, 10 * MILLI)).isLessThan(0.05);
  }

  /** A busy leader, and a follower that syncs one batch at a time. */
  private double overlappedShareOfACluster(long roundTripNanos, long syncNanos) {
    SyncPolicy cluster = SyncPolicy.forRoundTrips(2);
    long beforeLastEnd = 0;
    int overlapped = 0;
    for (int i = 0; i < SYNCS; i++) {
      overlapped += cluster.depth() == 2 ? 1 : 0;
      long begin = cluster.depth() == 2 ? beforeLastEnd : lastEnd;
      long cold = i < SyncPolicy.WINDOW ? 30 * MILLI : 0;
      beforeLastEnd = lastEnd;
      lastEnd = Math.max(begin + roundTripNanos + cold, lastEnd) + syncNanos;
      cluster.synced(begin, lastEnd);
    }
    return (double) overlapped / SYNCS;
  }

  private double overlappedShare(long syncNanos, boolean queues, double startInterval) {
    int overlapped = 0;
    for (int i = 0; i < SYNCS; i++) {
      overlapped += policy.depth() > 1 ? 1 : 0;
      sync(syncNanos, queues, startInterval);
    }
    return (double) overlapped / SYNCS;
  }

  /** If it may, a sync starts {@code startInterval} sync times after the previous one. */
  private void sync(long syncNanos, boolean queues, double startInterval) {
    long begin = policy.depth() > 1 ? lastBegin + (long) (startInterval * syncNanos) : lastEnd;
    if (ends.size() == SyncPolicy.MAX_SYNCS) {
      begin = Math.max(begin, ends.remove());
    }
    long nanos = syncNanos + random.nextLong(syncNanos / 10);
    lastEnd = queues ? Math.max(begin, lastEnd) + nanos : Math.max(lastEnd, begin + nanos);
    lastBegin = begin;
    ends.add(lastEnd);
    policy.synced(begin, lastEnd);
  }
}
