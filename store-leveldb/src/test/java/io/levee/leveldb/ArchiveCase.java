package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.RestoredState;
import io.levee.leveldb.archive.read.Replay;
import io.levee.leveldb.archive.write.TimelineKey;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.ArchiveStatus;
import io.levee.store.Bytes;
import io.levee.store.PageRequest;
import io.levee.store.ProgressListener;
import io.levee.store.StoreTransaction;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A store with an archive, and the contents that it had after each commit. */
abstract class ArchiveCase extends BackupCase {

  static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
  static final long MIB = 1 << 20;

  final ManualClock clock = new ManualClock(START);
  final Map<Long, Map<Bytes, Bytes>> states = new HashMap<>();
  private final List<LevelDbMessageStore> opened = new ArrayList<>();

  /** The thread that copies commits waits for this whenever it reads the clock. */
  private volatile CompletableFuture<Void> diskAnswers = CompletableFuture.completedFuture(null);

  private volatile CompletableFuture<Void> hanging = new CompletableFuture<>();

  Path archive;
  ArchiveOptions archiveOptions;
  LevelDbMessageStore store;
  Engine engine;

  @BeforeEach
  void nameArchive() {
    archive = root.resolve("archive");
    archiveOptions = ArchiveOptions.of(archive);
  }

  @AfterEach
  void closeStores() {
    resume();
    opened.forEach(LevelDbMessageStore::close);
  }

  StoreOptions options() {
    return OPTIONS
        .withWriteBufferBytes(256 << 10)
        .withArchive(archiveOptions)
        .withClock(() -> {
          if (Thread.currentThread().getName().equals("levee-archive-commits")
              && !diskAnswers.isDone()) {
            hanging.complete(null);
            diskAnswers.join();
          }
          return clock.instant();
        });
  }

  /** Opens {@link #store}, and waits for its base. */
  LevelDbMessageStore start(Path directory) throws InterruptedException {
    open(directory, options());
    archived();
    return store;
  }

  void open(Path directory, StoreOptions options) {
    engine = LevelDbEngine.open(directory, options.engineOptions()).engine();
    store = LevelDbMessageStore.open(engine, options);
    opened.add(store);
    store.declare(QUEUE);
    remember();
  }

  void hang() throws InterruptedException {
    hanging = new CompletableFuture<>();
    diskAnswers = new CompletableFuture<>();
    store.awaitArchived(Duration.ZERO);
    hanging.join();
  }

  void resume() {
    diskAnswers.complete(null);
  }

  /** Waits for the archive, and returns the last commit. */
  long archived() throws InterruptedException {
    assertThat(store.awaitArchived(Duration.ofSeconds(60))).as("%s", status()).isTrue();
    return store.status().commitNumber();
  }

  /** A close alone waits only a few seconds for the archive. */
  void close() throws InterruptedException {
    if (store.archiveStatus().isPresent()) {
      archived();
    }
    store.close();
  }

  ArchiveStatus status() {
    return store.archiveStatus().orElseThrow();
  }

  /** Sends in one commit, a second after the last one, and returns that commit. */
  long send(int messages) {
    clock.advance(Duration.ofSeconds(1));
    send(store, messages);
    return remember();
  }

  long consume(int messages) {
    StoreTransaction transaction = store.begin();
    store
        .browse(QUEUE, PageRequest.first(messages))
        .items()
        .forEach(message -> transaction.acknowledge(message.position()));
    transaction.commit();
    return remember();
  }

  /** Writes about {@code bytes} of log that dies at once. */
  void churn(long bytes) {
    for (long written = 0; written < bytes; written += 100_000) {
      send(store, 25);
      consume(25);
    }
  }

  long remember() {
    Map<Bytes, Bytes> state = new HashMap<>();
    engine.scan(
        KeyRange.closedOpen(new byte[0], new byte[] {-1}),
        (key, value) ->
            TimelineKey.is(key) || state.put(Bytes.wrap(key), Bytes.wrap(value)) == null);
    long commit = store.status().commitNumber();
    states.put(commit, state);
    return commit;
  }

  /** Checks the state at {@code point} without writing a store, and returns its commit. */
  long assertReplays(RestorePoint point) throws IOException {
    Map<Bytes, Bytes> state = new HashMap<>();
    RestoredState replayed =
        Replay.run(
            archive,
            point,
            ProgressListener.NONE,
            replay -> {
              state.clear();
              replay.forEachChange((key, value) ->
                  state.compute(
                      Bytes.wrap(key), (same, old) -> value == null ? null : Bytes.wrap(value)));
              return List.of();
            });
    assertThat(state.equals(states.get(replayed.commitNumber())))
        .as("commit %d is restored exactly", replayed.commitNumber())
        .isTrue();
    return replayed.commitNumber();
  }

  void assertReplays(long commit) throws IOException {
    assertThat(assertReplays(RestorePoint.ofCommit(commit))).isEqualTo(commit);
  }

  RestoredState restore(RestorePoint point) {
    return StoreArchive.restore(archive, restored, point, OPTIONS, ProgressListener.NONE);
  }

  /** The restored store's entries, without the record by which it expects an archive. */
  Map<Bytes, Bytes> restoredState() {
    Map<Bytes, Bytes> state = entries(restored);
    assertThat(state.keySet().removeIf(key -> TimelineKey.is(key.toArray()))).isTrue();
    return state;
  }

  ArchiveReport report() {
    return StoreArchive.verify(archive, ProgressListener.NONE);
  }

  ArchiveReport.Timeline onlyTimeline() {
    ArchiveReport report = report();
    assertThat(report.faults()).isEmpty();
    assertThat(report.timelines()).hasSize(1);
    return report.timelines().get(0);
  }

  /** In the order of their names. */
  List<Path> archiveFiles(String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(archive)) {
      return all.filter(Files::isRegularFile)
          .filter(file -> file.toString().endsWith(suffix))
          .sorted((one, other) -> one.getFileName().compareTo(other.getFileName()))
          .toList();
    }
  }

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path file : all.filter(path -> !Files.isSymbolicLink(path)).toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
