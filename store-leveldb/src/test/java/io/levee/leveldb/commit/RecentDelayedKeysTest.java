package io.levee.leveldb.commit;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.testkit.contract.Commits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.key.KeyFamily;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** On LevelDB, a scan for new delayed jobs would walk the tombstones of the next queue. */
final class RecentDelayedKeysTest {

  private static final Destination QUEUE = Destination.queue("retries");
  private static final Destination OTHER = Destination.queue("other");

  private final MemoryDisk disk = new MemoryDisk();
  private final ManualClock clock = new ManualClock(Instant.parse("2027-01-01T00:00:00Z"));
  private final AtomicInteger scans = new AtomicInteger();

  @Test
  void newJobsAreFoundWithoutAScanBesideABacklog() {
    try (MessageStore store = open()) {
      delay(store, OTHER, IntStream.range(100_000, 125_000).toArray());
      delay(store, QUEUE, 30, 10, 20);

      assertThat(queuedAfter(store, 25)).containsExactly("10", "20");
      assertThat(queuedAfter(store, 5)).containsExactly("10", "20", "30");
      assertThat(scans).hasValue(0);
    }
  }

  @Test
  void jobsOfAnEarlierOpeningAreNotPassedOver() {
    try (MessageStore store = open()) {
      delay(store, QUEUE, 20);
    }
    try (MessageStore store = open()) {
      delay(store, QUEUE, 10, 30, 40);

      assertThat(queuedAfter(store, 30)).containsExactly("10", "20", "30");
      scans.set(0);
      assertThat(queuedAfter(store, 10)).containsExactly("10", "20", "30", "40");
      assertThat(scans).hasValue(0);
    }
  }

  @Test
  void jobsWhoseKeysWereForgottenAreNotPassedOver() {
    try (MessageStore store = open()) {
      delay(store, QUEUE, IntStream.rangeClosed(1, 2_500).toArray());

      assertThat(queuedAfter(store, 2_500)).hasSize(2_500).startsWith("1").endsWith("2500");
    }
  }

  private MessageStore open() {
    Engine counting =
        new ForwardingEngine(MemoryEngine.open(disk)) {
          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            if (range.first().length > 1 && range.first()[0] == KeyFamily.DELAYED_ENTRY.tag()) {
              scans.incrementAndGet();
            }
            return super.scan(range, visitor);
          }
        };
    MessageStore store = LevelDbMessageStore.open(counting, NO_UPKEEP.withClock(clock));
    store.declare(QUEUE);
    store.declare(OTHER);
    return store;
  }

  private static void delay(MessageStore store, Destination queue, int... millis) {
    StoreTransaction transaction = store.begin();
    for (int each : millis) {
      transaction.enqueueAfter(queue, Message.of(Bytes.utf8("" + each), Bytes.EMPTY), each);
    }
    transaction.commit();
  }

  /** Each commit admits the due jobs. */
  private List<String> queuedAfter(MessageStore store, int millis) {
    clock.advance(Duration.ofMillis(millis));
    put(store, OTHER, Message.of(Bytes.EMPTY, Bytes.EMPTY));
    return store.browse(QUEUE, PageRequest.after(0, 5_000)).items().stream()
        .map(message -> message.header().toUtf8())
        .toList();
  }
}
