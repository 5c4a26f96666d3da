package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.salvage.SalvageSample.key;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.EngineException;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.SteppedEngine;
import io.levee.leveldb.engine.TestStore;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.leveldb.engine.resync.Verdict;
import io.levee.leveldb.engine.salvage.SalvageSample.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Damages one place of a store whose collector has moved values and whose segment files were
 * reused. Nothing may be lost of which the files hold an intact copy, and nothing may be back whose
 * deletion is intact. Opening the store first must not cost more. {@code -Dlevee.salvage.seeds}
 * runs more seeds.
 */
@Tag("slow")
class AgedSalvageTest {
  private static final int TRIALS = 14;
  private static final String TABLE = ".*\\.(sst|ldb)";
  private static final String SEGMENT = "segment.*|levee\\.spare.*";
  private static final String PUT = "(?s).?[PV]\tq\\d-\\d{6}..?";
  private static final String WITHOUT_DATA = "MANIFEST.*|CURRENT|levee\\.(tail|closed)";
  private static final List<String> KINDS =
      List.of(
          TABLE,
          TABLE,
          TABLE,
          "\\d+\\.log",
          "\\d+\\.log",
          "segment.*",
          SEGMENT,
          "MANIFEST.*",
          WITHOUT_DATA);

  /** The bytes of {@code file} from {@code start} to {@code end} are changed or gone. */
  private record Damage(String kind, String file, int start, int end) {
    boolean touches(String name, int from, int to) {
      return name.equals(file) && to > start && from < end;
    }
  }

  @TempDir Path work;

  static LongStream seeds() {
    long first = Long.getLong("levee.salvage.seed", 1);
    return LongStream.range(first, first + Long.getLong("levee.salvage.seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void oneDamagedPlaceCostsOnlyWhatIsStoredThere(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    EngineOptions options = TestStore.options().withWriteBufferBytes(64 << 10 << random.nextInt(2));
    if (seed % 4 == 0) {
      options =
          options.withIndex(IndexType.ROCKSDB).withNativeDirectory(IndexAssumptions.LIBRARIES);
    }
    SalvageSample sample =
        SalvageSample.of(
            work.resolve("store"), options, seed % 3 == 0, store -> age(store, random.split()));

    for (int trial = 0; trial < TRIALS; trial++) {
      Map<String, ByteBuffer> files = sample.files();
      Damage damage = damage(sample, files, random);
      Outcome outcome = sample.salvage(files, work);
      String what = "seed %d, %s: %s".formatted(seed, damage, outcome.findings().damage());
      if (damage.file().matches(WITHOUT_DATA) && !outcome.isExact()) {
        // A kill left an unfinished table, which only the manifest tells from a damaged one.
        assertThat(outcome.lost()).as(what).isEmpty();
        assertThat(outcome.findings().damage()).as(what).anyMatch(note -> note.contains("footer"));
      }
      Map<String, String> texts = new HashMap<>();
      files.forEach(
          (name, bytes) -> texts.put(name, ISO_8859_1.decode(bytes.duplicate()).toString()));
      for (String key : outcome.lost()) {
        if (isMessage(key)) {
          assertThat(copies(sample.value(key), texts, damage))
              .as("%s lost, %s", key, what)
              .isEmpty();
        }
      }
      Set<String> tombstones = outcome.back().isEmpty() ? Set.of() : tombstones(files);
      for (String key : outcome.back()) {
        if (isMessage(key)) {
          assertThat(tombstones.contains(key)).as("%s back, %s", key, what).isFalse();
          assertThat(deletes(key, texts, damage)).as("%s back, %s", key, what).isEmpty();
        }
      }
      Path store = work.resolve("damaged");
      if (!damage.file().matches(SEGMENT) && opens(store, options.withToleratesDamage(true))) {
        assertThat(sample.salvage(store, work).lost())
            .as("lost after an opening, %s", what)
            .filteredOn(AgedSalvageTest::isMessage)
            .allMatch(outcome.lost()::contains);
      }
    }
  }

  private static boolean opens(Path store, EngineOptions options) {
    try {
      SteppedEngine.open(store, options).close();
      return true;
    } catch (EngineException e) {
      assertThat(e.code()).as("%s", e).isEqualTo(EngineException.Code.CORRUPT);
      return false;
    }
  }

  /** A fast queue, a slow one, one that is consumed in any order, and keys that are rewritten. */
  private static void age(SalvageSample store, SplittableRandom random) {
    List<List<String>> queues = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    int[] backlogs = {random.nextInt(40), 300, 20 + random.nextInt(100)};
    int commitEvery = 1 << random.nextInt(1, 6);
    int smallEvery = random.nextInt(2, 10);
    for (int n = 0, messages = 1500 + random.nextInt(2500); n < messages; n++) {
      int queue = random.nextInt(8) > 0 ? 0 : 1 + random.nextInt(2);
      List<String> waiting = queues.get(queue);
      waiting.add(key("q" + queue + "-", n));
      store.put(waiting.getLast(), n % smallEvery == 0 ? 60 : 400);
      if (waiting.size() > backlogs[queue]) {
        store.delete(waiting.remove(queue == 2 ? random.nextInt(waiting.size()) : 0));
      }
      if (random.nextInt(commitEvery) == 0) {
        store.put("counter", 40);
        store.put(key("item", random.nextInt(20)), random.nextBoolean() ? 30 : 300);
        store.delete(key("item", random.nextInt(40)));
        store.commit();
        if (random.nextInt(1500) < commitEvery) {
          store.compact();
        }
      }
    }
    store.commit();
  }

  private static boolean isMessage(String key) {
    return key.startsWith("q");
  }

  private static Damage damage(
      SalvageSample sample, Map<String, ByteBuffer> files, SplittableRandom random) {
    List<String> names = List.of();
    while (names.isEmpty()) {
      names = sample.names(KINDS.get(random.nextInt(KINDS.size())));
    }
    String name = names.get(random.nextBoolean() ? names.size() - 1 : random.nextInt(names.size()));
    byte[] bytes = files.get(name).array().clone();
    int used = sample.usedBytes(name);
    int near = random.nextInt(Math.min(used, 200));
    int at =
        List.of(near, used - 1 - near, random.nextInt(used), random.nextInt(used))
            .get(random.nextInt(4));
    files.put(name, ByteBuffer.wrap(bytes));
    return switch (random.nextInt(6)) {
      case 0 -> {
        files.remove(name);
        yield new Damage("deleted", name, 0, bytes.length);
      }
      case 1 -> {
        files.put(name, ByteBuffer.wrap(Arrays.copyOf(bytes, at)));
        yield new Damage("truncated", name, at, bytes.length);
      }
      case 2 -> {
        int start = at / 4096 * 4096;
        Arrays.fill(bytes, start, Math.min(bytes.length, start + 4096), (byte) 0);
        yield new Damage("zeroed", name, start, start + 4096);
      }
      case 3 -> {
        int end = Math.min(bytes.length, at + 512);
        for (int i = at; i < end; i++) {
          bytes[i] = (byte) random.nextInt();
        }
        yield new Damage("overwritten", name, at, end);
      }
      default -> {
        bytes[at] ^= (byte) (1 << random.nextInt(8));
        yield new Damage("flipped", name, at, at + 1);
      }
    };
  }

  /** A copy needs its key, which a table stores relative to the earlier keys of the block. */
  private static List<String> copies(byte[] value, Map<String, String> files, Damage damage) {
    List<String> places = new ArrayList<>();
    files.forEach((name, text) -> {
      int at = text.indexOf(new String(value, ISO_8859_1));
      int keyBytes = name.matches(TABLE) ? 5000 : 30;
      if (at >= 0
          && !damage.touches(name, at - keyBytes, at + value.length + 4)
          && (!name.matches(SEGMENT) || text.substring(at - 13, at).matches(PUT))) {
        places.add(name + " at " + at);
      }
    });
    return places;
  }

  /** A delete has no checksum of its own, so it is lost with its record or its log block. */
  private static List<String> deletes(String key, Map<String, String> files, Damage damage) {
    List<String> places = new ArrayList<>();
    files.forEach((name, text) -> {
      int at = text.indexOf((name.endsWith(".log") ? "\0\t" : "D\t") + key);
      if (at >= 0
          && !damage.touches(name, at - (32 << 10), at + (32 << 10))
          && (name.endsWith(".log") || (name.matches(SEGMENT) && at < recordsEnd(text)))) {
        places.add(name + " at " + at);
      }
    });
    return places;
  }

  /** After this offset a reused file has partly overwritten records. */
  private static int recordsEnd(String segment) {
    ByteBuffer in = ByteBuffer.wrap(segment.getBytes(ISO_8859_1));
    int at = 44;
    for (long number = in.getLong(24);
        at + 24 <= in.limit() && in.getLong(at) == number && in.getInt(at + 8) >= 0;
        number++) {
      at += 24 + in.getInt(at + 8);
    }
    return at;
  }

  private Set<String> tombstones(Map<String, ByteBuffer> files) throws IOException {
    Set<String> keys = new HashSet<>();
    for (String name : files.keySet()) {
      if (name.matches(TABLE)) {
        IndexInventory.Table table =
            new IndexInventory.Table(
                work.resolve("damaged").resolve(name), files.get(name).remaining(), TestStore.ALL);
        try (TableSalvage in =
            new TableSalvage(table, (key, value) -> Verdict.PLAUSIBLE, new DamageNotes())) {
          for (IndexEntry entry = in.next(); entry != null; entry = in.next()) {
            if (entry.stored() == null) {
              keys.add(new String(entry.key(), ISO_8859_1));
            }
          }
        }
      }
    }
    return keys;
  }
}
