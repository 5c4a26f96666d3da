package io.levee.leveldb.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a lone commit waits for a second one. A wait that nothing ends would exceed the timeout. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class CommitDelayTest {

  private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();
  private static final long SHORT_NANOS = 4_000;
  private static final int CALLERS = 8;

  private final CommitQueue queue = new CommitQueue(/* full= */ null, HOUR_NANOS);

  /** Two of eight callers return, so the next wait for all of them is skipped. */
  @BeforeEach
  void failTheWaitForAll() {
    queue.completed(CALLERS, SHORT_NANOS);
    add(CommitDurability.SYNC);
    add(CommitDurability.SYNC);
    assertThat(take()).hasSize(2);
  }

  @Test
  void afterASharedFsyncALoneCommitWaitsForASecond() throws Exception {
    queue.completed(CALLERS, HOUR_NANOS);
    assertThat(queue.pass()).isFalse();
    Commit first = add(CommitDurability.SYNC);
    Future<List<Commit>> group = takeAndAwaitTheDelay();

    Commit second = add(CommitDurability.SYNC);

    assertThat(group.get()).containsExactly(first, second);
  }

  @Test
  void aBufferedCommitDoesNotCountAsTheSecond() throws Exception {
    queue.completed(CALLERS, HOUR_NANOS);
    Commit first = add(CommitDurability.SYNC);
    Commit buffered = add(CommitDurability.BUFFERED);
    Future<List<Commit>> group = takeAndAwaitTheDelay();

    Commit second = add(CommitDurability.SYNC);

    assertThat(group.get()).containsExactly(first, buffered, second);
  }

  @Test
  void aSingleCallerNeverWaits() {
    queue.completed(1, HOUR_NANOS);
    Commit alone = add(CommitDurability.SYNC);

    assertThat(take()).containsExactly(alone);
    queue.completed(1, HOUR_NANOS);
    assertThat(queue.pass()).isTrue();
  }

  @Test
  void twoCallersThatTookTurnsShareTheNextFsync() throws Exception {
    Commit duringTheLast = add(CommitDurability.SYNC);
    queue.completed(1, HOUR_NANOS);
    Future<List<Commit>> group = takeAndAwaitTheDelay();

    Commit returned = add(CommitDurability.SYNC);

    assertThat(group.get()).containsExactly(duringTheLast, returned);
  }

  @Test
  void aBufferedCommitHasNoFsyncToShare() {
    queue.completed(CALLERS, HOUR_NANOS);
    Commit buffered = add(CommitDurability.BUFFERED);

    assertThat(take()).containsExactly(buffered);
  }

  @Test
  void aWaitThatNobodyEndedIsSkippedNextTime() {
    for (int group = 0; group < 3; group++) { // until both waits are being skipped
      queue.completed(CALLERS, SHORT_NANOS);
      add(CommitDurability.SYNC);
      assertThat(take()).hasSize(1);
    }

    queue.completed(CALLERS, HOUR_NANOS);
    Commit alone = add(CommitDurability.SYNC);

    assertThat(take()).containsExactly(alone);
  }

  @ParameterizedTest
  @EnumSource(CommitDurability.class)
  void lazyCommitsWaitForAnyOtherCommit(CommitDurability durability) throws Exception {
    queue.completed(0, SHORT_NANOS);
    Commit first = addLazy(queue);
    Future<List<Commit>> group = takeAndAwaitTheDelay();
    Commit second = addLazy(queue);
    assertThat(queue.pass()).as("may overtake them").isFalse();
    assertThat(group).isNotDone();

    Commit other = add(durability);

    assertThat(group.get()).containsExactly(first, second, other);
  }

  @Test
  void aCloseEndsTheWaitOfLazyCommits() throws Exception {
    queue.completed(0, SHORT_NANOS);
    Commit lazy = addLazy(queue);
    Future<List<Commit>> group = takeAndAwaitTheDelay();

    queue.end(new StoreException(StoreException.Code.STORE_CLOSED, "closed"));

    assertThat(group.get()).containsExactly(lazy);
  }

  @Test
  void aLazyCommitIsTakenAfterItsDelay() {
    CommitQueue quick = new CommitQueue(/* full= */ null, CommitQueue.MAX_DELAY_NANOS);
    Commit lazy = addLazy(quick);

    assertThat(quick.takeGroup()).containsExactly(lazy);
  }

  private static Commit addLazy(CommitQueue to) {
    Commit commit = new Commit(List.of(), CommitDurability.BUFFERED).lazily();
    to.add(commit, false);
    return commit;
  }

  private Commit add(CommitDurability durability) {
    Commit commit = new Commit(List.of(), durability);
    queue.add(commit, false);
    return commit;
  }

  private Future<List<Commit>> takeAndAwaitTheDelay() {
    FutureTask<List<Commit>> group = new FutureTask<>(this::take);
    Thread writer = Thread.ofPlatform().start(group);
    await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> group.isDone() || writer.getState() == Thread.State.TIMED_WAITING);
    return group;
  }

  private List<Commit> take() {
    assertThat(queue.awaitCommit(Long.MAX_VALUE)).isTrue();
    return queue.takeGroup();
  }
}
