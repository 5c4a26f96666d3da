package io.levee.leveldb.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nobody can tell what LevelDB has been given already: no reader, and no opening after a crash. */
final class DeferredWritesTest {

  private static final KeyRange ALL = KeyRange.closedOpen(new byte[0], new byte[] {-1});

  @TempDir private Path store;
  @TempDir private Path crashed;
  private final Map<String, String> written = new TreeMap<>();

  @Test
  void aValueThatIsDeletedSoonNeverReachesLevelDb() throws IOException {
    try (Engine engine = open(store).engine()) {
      write(engine, Map.of("a", "short-lived", "b", "long-lived"));
      write(engine, Map.of("a", ""));
      assertThat(newest(NumberedFiles.MIRROR)).content().contains("short-lived", "long-lived");
    }

    assertThat(newest(NumberedFiles.LOG))
        .content()
        .contains("long-lived")
        .doesNotContain("short-lived");
  }

  @Test
  void onlyTheWriteAfterAScanReachesLevelDbAtOnce() throws IOException {
    try (Engine engine = open(store).engine()) {
      assertThat(contents(engine)).isEmpty();
      write(engine, Map.of("a", "first"));
      write(engine, Map.of("b", "second"));

      assertThat(newest(NumberedFiles.LOG)).content().contains("first").doesNotContain("second");
    }
  }

  @Test
  void aCrashAtAnyMomentLeavesAllThatWasWritten() throws IOException {
    long seed = Seeds.next();
    int operations = Seeds.operations(3_000);
    System.out.println("deferred writes: " + Seeds.replay(seed, operations));
    Random random = new Random(seed);
    for (int session = 0; session < 3; session++) {
      try (Engine engine = open(store).engine()) {
        for (int i = 0; i < operations / 3; i++) {
          step(engine, random);
        }
      }
    }
  }

  private void step(Engine engine, Random random) throws IOException {
    String key = "key " + random.nextInt(200);
    assertThat(engine.get(key.getBytes(UTF_8)).map(value -> new String(value, UTF_8)))
        .isEqualTo(Optional.ofNullable(written.get(key)));
    switch (random.nextInt(200)) {
      case 0 -> engine.compact(ALL);
      case 1, 2, 3 -> assertThat(contents(engine)).isEqualTo(written);
      case 4, 5, 6, 7 -> assertACrashTakesNothing();
      case 8 -> write(engine, Map.of(key, "large".repeat(20_000)));
      default -> {
        String value = (random.nextLong() + " ").repeat(random.nextInt(200));
        write(engine, Map.of(key, random.nextInt(3) == 0 ? "" : value, "last", key));
      }
    }
  }

  @Test
  void scansAndCompactionsBesideTheWriterSeeWholeBatchesAndLoseNone() throws IOException {
    try (Engine engine = open(store).engine()) {
      for (int round = 0; round < 15; round++) {
        CompletableFuture<Void> others =
            CompletableFuture.allOf(scanAndCompact(engine), scanAndCompact(engine));
        for (int i = 0; !others.isDone(); i++) {
          String value = (round + "." + i + " ").repeat(100);
          write(engine, Map.of("a", value, "key " + (i % 50), value, "z", value));
        }
        others.join();
        assertACrashTakesNothing();
      }
    }
  }

  private static CompletableFuture<Void> scanAndCompact(Engine engine) {
    return CompletableFuture.runAsync(
        () -> {
          for (int i = 0; i < 50; i++) {
            Map<String, String> seen = contents(engine);
            assertThat(seen.get("a")).isEqualTo(seen.get("z"));
          }
          engine.compact(ALL);
        },
        work -> new Thread(work).start());
  }

  @Test
  void aMirrorStaysSmallAlsoWhenNothingLivesLongEnoughToFillALog() throws IOException {
    try (Engine engine = open(store).engine()) {
      for (int i = 0; i < 1_000; i++) {
        write(engine, Map.of("a", "x".repeat(1_000)));

        assertThat(Files.size(newest(NumberedFiles.MIRROR)))
            .isLessThan(2 * TestStore.options().writeBufferBytes());
      }
    }
  }

  @Test
  void aStoreWhoseMirrorWasDeletedStopsAndKeepsWhatItHadAnswered() throws IOException {
    try (Engine engine = open(store).engine()) {
      write(engine, Map.of("a", "answered"));
      Files.delete(newest(NumberedFiles.MIRROR));

      TestStore.assertRefused(
          Code.FAILED, "moved or deleted", () -> write(engine, Map.of("b", "not")));
    }

    try (Engine engine = open(store).engine()) {
      assertThat(contents(engine)).containsEntry("a", "answered");
    }
  }

  @Test
  void aMirrorThatIsMissingAfterACrashIsToldOf() throws IOException {
    try (Engine engine = open(store).engine()) {
      write(engine, Map.of("a", "answered"));
      CrashCopy.take(store, crashed);
      Files.delete(crashed.resolve(newest(NumberedFiles.MIRROR).getFileName()));
    }

    OpenedEngine opened = open(crashed);
    opened.engine().close();

    assertThat(opened.report().warnings(crashed))
        .singleElement()
        .asString()
        .contains("the last confirmed commits may be missing");
  }

  /** One batch; an empty value deletes its key. */
  private void write(Engine engine, Map<String, String> values) {
    Batch batch = new Batch();
    values.forEach(
        (key, value) -> {
          if (value.isEmpty()) {
            batch.delete(key.getBytes(UTF_8));
            written.remove(key);
          } else {
            batch.put(key.getBytes(UTF_8), value.getBytes(UTF_8));
            written.put(key, value);
          }
        });
    engine.write(batch, Durability.BUFFERED);
  }

  private void assertACrashTakesNothing() throws IOException {
    CrashCopy.take(store, crashed);
    OpenedEngine opened = open(crashed);
    try (Engine engine = opened.engine()) {
      assertThat(contents(engine)).isEqualTo(written);
      assertThat(opened.report().warnings(crashed)).isEmpty();
    }
  }

  private static Map<String, String> contents(Engine engine) {
    Map<String, String> found = new TreeMap<>();
    engine.scan(
        ALL, (key, value) -> found.put(new String(key, UTF_8), new String(value, UTF_8)) == null);
    return found;
  }

  private Path newest(Pattern name) throws IOException {
    SortedMap<Long, Path> files = NumberedFiles.in(store, name);
    return files.get(files.lastKey());
  }

  private static OpenedEngine open(Path directory) {
    return LevelDbEngine.open(directory, TestStore.options());
  }
}
