package io.levee.leveldb.visible;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.levee.leveldb.visible.Changes.Next;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ChangesTest {

  private static final int READERS = 40;
  private static final int ROUNDS = 100;
  private static final long FOR_EVER = TimeUnit.DAYS.toNanos(1);

  private final Changes changes = new Changes();
  private final AtomicInteger value = new AtomicInteger();
  private final Phaser seen = new Phaser(READERS + 1);

  /** Waits for each value, and says that it was seen. */
  private void read(long timeoutNanos) {
    try {
      for (int round = 1; round <= ROUNDS; round++) {
        for (Next next = changes.next(); value.get() < round; next = changes.next()) {
          next.await(timeoutNanos);
        }
        seen.arrive();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void write() {
    for (int round = 1; round <= ROUNDS; round++) {
      value.set(round);
      changes.signal();
      seen.arriveAndAwaitAdvance();
    }
  }

  /** Some of them give up waiting now and then, and then wait again. */
  @Test
  void allWhoWaitAreWokenByEachChange() {
    for (int reader = 0; reader < READERS; reader++) {
      long timeoutNanos = reader % 4 == 0 ? 100_000 : FOR_EVER;
      Thread.ofPlatform().daemon().start(() -> read(timeoutNanos));
    }

    assertThat(CompletableFuture.runAsync(this::write, Thread.ofPlatform().daemon()::start))
        .succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void aChangeWhileSomebodyLooksIsNotMissed() throws InterruptedException {
    Next next = changes.next();
    changes.signal();

    next.await(FOR_EVER);

    assertThat(changes.next()).isNotSameAs(next);
  }

  @Test
  void nobodyWaitsLongerThanHeSaid() throws InterruptedException {
    Next next = changes.next();
    next.await(0);
    next.await(1);

    assertThat(changes.next()).isSameAs(next);
  }

  @Test
  void whoIsInterruptedWaitsNoLonger() {
    Thread.currentThread().interrupt();

    assertThatExceptionOfType(InterruptedException.class)
        .isThrownBy(() -> changes.next().await(FOR_EVER));
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }
}
