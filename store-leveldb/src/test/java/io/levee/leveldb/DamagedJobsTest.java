package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.NameResolver;
import io.levee.store.Position;
import io.levee.store.ProgressListener;
import io.levee.store.QueueConsumer;
import io.levee.store.RepairReport;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.topic.Settlement;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store on disk with a waiting retry (job 1), a ready job (2) and delayed jobs (3 to 6). */
class DamagedJobsTest {

  private static final Destination JOBS = Destination.queue("jobs");
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final Duration DELAY = Duration.ofHours(1);
  private static final long DUE = NOW.plus(DELAY).toEpochMilli();
  private static final Position WAITING = new Position(1, 0, 1);
  private static final String JOB_4 =
      "delayed job 2 of queue://jobs (id app:4), due at 2026-03-01T13:00:00Z";

  private final ManualClock clock = new ManualClock(NOW);
  private final StoreOptions options =
      StoreOptions.DEFAULT.withDiskReserveBytes(0).withClock(clock);

  @TempDir private Path temp;
  private Path source;
  private Path repaired;

  @BeforeEach
  void fill() {
    source = temp.resolve("source");
    repaired = temp.resolve("repaired");
    try (MessageStore store = LevelDbMessageStore.open(source, options)) {
      store.declare(JOBS);
      StoreTransaction sends = store.begin();
      for (int number = 1; number <= 6; number++) {
        Bytes body = Bytes.utf8("<job" + number + ">" + "x".repeat(number == 6 ? 300_000 : 1000));
        Message job = Message.of(Bytes.EMPTY, body).withIdentity(MessageIdentity.of("app", number));
        sends.enqueueAt(JOBS, job, number <= 2 ? 0 : DUE);
      }
      sends.commit();
      WorkQueue queue = store.workQueue(JOBS);
      queue.retry(queue.receive(0).orElseThrow(), "failed", DELAY.toMillis());
    }
  }

  private Engine engine() {
    return LevelDbEngine.openExisting(source, EngineOptions.defaults()).engine();
  }

  private RepairReport repair() {
    return StoreRepair.repair(source, repaired, options, NameResolver.NONE, ProgressListener.NONE);
  }

  private List<Long> drain(Path directory) {
    try (MessageStore store = LevelDbMessageStore.open(directory, options)) {
      return drain(store);
    }
  }

  /** Returns the numbers of the jobs that a consumer gets now. */
  private static List<Long> drain(MessageStore store) {
    List<Long> done = new CopyOnWriteArrayList<>();
    try (QueueConsumer consumer =
        QueueConsumer.start(
            store,
            JOBS,
            1,
            (job, tx) -> {
              assertThat(job.readBody().size()).isGreaterThan(1000);
              done.add(job.message().identity().orElseThrow().sequence());
              return Settlement.ACKNOWLEDGE;
            })) {
      consumer.drain();
    }
    return done;
  }

  @Test
  void checkCancelAndRepairNameADamagedJob() throws IOException {
    DamageReportsTest.damage(source, "job4");
    DamageReportsTest.damage(source, "job6");

    try (Engine engine = engine()) {
      assertThat(String.join("\n", StoreCheck.faults(engine)))
          .contains(
              JOB_4 + " is unreadable", "chunk 0 of delayed job 5 of queue://jobs (id app:6)");
    }
    try (MessageStore store = LevelDbMessageStore.open(source, options)) {
      StoreTransaction cancel = store.begin();
      cancel.cancelDelayed(JOBS, MessageIdentity.of("app", 4));
      assertThatThrownBy(cancel::commit).hasMessageStartingWith("CORRUPT: Cannot read " + JOB_4);
    }

    assertThat(repair().lines())
        .containsSubsequence(
            "delayed jobs of queue://jobs: 2 saved, 2 lost",
            "queue://jobs: 2 saved, 0 lost",
            "Lost: delayed jobs of queue://jobs at %d/2 (id app:4): its record is damaged."
                .formatted(DUE),
            "Lost: delayed jobs of queue://jobs at %d/5 (id app:6): its body is damaged."
                .formatted(DUE),
            "Messages in total: 4 saved, 2 lost");
    assertThat(Files.readAllLines(repaired.resolve(RepairReport.LOST_FILE)))
        .hasSize(2)
        .contains(
            """
            {"kind":"DELAYED_JOB","destination":"queue://jobs","lane":null,"sequence":2,\
            "position":"1772370000000/2","messageId":"app:4","certain":true,\
            "reason":"its record is damaged"}\
            """);
    clock.advance(DELAY.minusMillis(1));
    assertThat(drain(repaired)).containsExactly(2L);
    clock.advance(Duration.ofMillis(1));
    assertThat(drain(repaired)).containsExactly(1L, 3L, 5L);
  }

  @Test
  void aDamagedJobHoldsUpNoOtherAndIsStillListedAfterItsTime() throws IOException {
    DamageReportsTest.damage(source, "job4");
    clock.advance(DELAY);

    assertThat(drain(source)).containsExactly(1L, 2L, 3L, 5L, 6L);

    RepairReport report = repair();
    assertThat(report.lost()).isEqualTo(1);
    assertThat(report.firstLost()).singleElement().matches(loss -> loss.certain());
    assertThat(drain(repaired)).isEmpty();
  }

  @Test
  void aDamagedTableBlockCostsOnlyItsOwnJobs() throws IOException {
    source = temp.resolve("tables");
    int count = 100;
    try (MessageStore store =
        LevelDbMessageStore.open(source, options.withLogValueBytes(1 << 20))) {
      store.declare(JOBS);
      StoreTransaction sends = store.begin();
      for (int number = 0; number < count; number++) {
        byte[] body = new byte[1001];
        new Random(number).nextBytes(body);
        Message job = Message.of(Bytes.EMPTY, Bytes.wrap(body));
        sends.enqueueAt(JOBS, job.withIdentity(MessageIdentity.of("app", number)), DUE + number);
      }
      sends.commit();
    }
    engine().close(); // an opening moves the index's log into a table
    damageLargestTable();
    clock.advance(DELAY.multipliedBy(2));

    List<Long> done = drain(source);
    assertThat(done).isSorted().hasSizeBetween(count - 5, count - 1).contains(0L, count - 1L);

    RepairReport report = repair();
    assertThat(report.saved() + report.lost()).isEqualTo(count - done.size());
    assertThat(drain(repaired)).hasSize((int) report.saved()).noneMatch(done::contains);
  }

  private void damageLargestTable() throws IOException {
    Collection<Path> tables = NumberedFiles.in(source, NumberedFiles.TABLE).values();
    BackupCase.flipMiddleByte(
        Collections.max(tables, Comparator.comparingLong(file -> file.toFile().length())));
  }

  @Test
  void aRepairRecoversAJobThatTheStoreCouldNotReadWhenItWasDue() {
    byte[] key = DelayedEntryKeys.key(1, 0, new Due(DUE, 2));
    clock.advance(DELAY);
    Engine failing = new UnreadableEngine(engine(), KeyRange.closed(key, key));
    try (MessageStore store = LevelDbMessageStore.open(failing, options)) {
      assertThat(drain(store)).containsExactly(1L, 2L, 3L, 5L, 6L);
    }

    assertThat(repair().lossless()).isTrue();
    assertThat(drain(repaired)).containsExactly(4L);
  }

  @Test
  void aDamagedDeliveryStateHoldsUpNoOtherJobAndEndsNoWait() {
    try (Engine engine = engine()) {
      Batch batch = new Batch();
      batch.put(Keys.redelivery(WAITING), new byte[17]);
      engine.write(batch, Durability.SYNC);
    }
    assertThat(drain(source)).containsExactly(2L);
    assertThat(repair().lines()).contains("  Redelivery counts may be lost or too low.");
    assertThat(drain(repaired)).isEmpty();

    try (MessageStore store = LevelDbMessageStore.open(source, options)) {
      assertThat(drain(store)).isEmpty();
      clock.advance(DELAY);
      assertThat(drain(store)).containsExactly(3L, 4L, 5L, 6L);
      assertThatThrownBy(() -> store.read(WAITING))
          .hasMessageContaining("the redelivery count of message 1 of queue://jobs");
    }
    assertThat(drain(repaired)).containsExactly(1L, 3L, 4L, 5L, 6L);
  }

  @Test
  void anUnreadableBlockOfDeliveryStatesHoldsUpNoOtherJob() {
    byte[] key = Keys.redelivery(WAITING);
    clock.advance(DELAY);
    Engine failing = new UnreadableEngine(engine(), KeyRange.closed(key, key));
    try (MessageStore store = LevelDbMessageStore.open(failing, options)) {
      assertThat(drain(store)).containsExactly(2L, 3L, 4L, 5L, 6L);
    }

    repair();
    assertThat(drain(repaired)).containsExactly(1L);
  }
}
