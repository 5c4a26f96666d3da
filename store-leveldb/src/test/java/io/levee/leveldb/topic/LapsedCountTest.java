package io.levee.leveldb.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class LapsedCountTest {

  @Test
  void expiredMessagesAreCountedAlthoughHousekeepingErasesThemDuringTheRead() {
    AtomicReference<Runnable> beforeCount = new AtomicReference<>();
    Engine engine =
        new ForwardingEngine(MemoryEngine.open(new MemoryDisk())) {
          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            if (beforeCount.get() != null && isCounting()) {
              CompletableFuture.runAsync(beforeCount.getAndSet(null)).join();
            }
            return super.scan(range, visitor);
          }
        };
    ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));
    StoreOptions options = StoreOptions.DEFAULT.withHousekeepingIntervalMillis(0).withClock(clock);
    try (LevelDbMessageStore store = LevelDbMessageStore.open(engine, options)) {
      var topic =
          store
              .topics()
              .create(
                  "t", TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT).retainingMillis(1_000));
      for (String keys : new String[] {"a b a", "c a"}) {
        for (String key : keys.split(" ", -1)) {
          topic.append(TopicMessage.of(Bytes.utf8("value")).withKey(Bytes.utf8(key)));
        }
        store.runHousekeeping();
        clock.advance(Duration.ofMillis(500));
      }
      beforeCount.set(() -> {
        store.runHousekeeping();
        store.runHousekeeping();
      });

      assertThat(topic.read(Seek.after(0), 9).lapsed()).as("only b expired").isOne();
      assertThat(beforeCount).hasNullValue();
    }
  }

  private static boolean isCounting() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("lapsedBefore")));
  }
}
