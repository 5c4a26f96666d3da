package io.levee.leveldb.engine.salvage;

import static io.levee.testkit.fuzz.Outcomes.check;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.SteppedEngine;
import io.levee.leveldb.engine.StoreFiles;
import io.levee.leveldb.engine.TestStore;
import io.levee.leveldb.engine.index.IndexFixture;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/** The files of a small store with sealed values, and a model of what it holds. */
public final class SalvageSample {

  /** What salvaging gave, and the keys in which that differs from the model. */
  public record Outcome(
      Findings findings, Set<String> lost, Set<String> back, Set<String> outdated) {

    public boolean isExact() {
      return lost.isEmpty() && back.isEmpty() && outdated.isEmpty();
    }
  }

  private static final String FIRST_KEY = "first";

  private final SortedMap<String, ByteBuffer> model = new TreeMap<>();
  private final Set<ByteBuffer> everWritten = new HashSet<>();
  private final SplittableRandom random = new SplittableRandom(28);
  private final Batch batch = new Batch();
  private final Path directory;
  private SteppedEngine engine;
  private Map<String, ByteBuffer> files;

  private SalvageSample(Path directory) {
    this.directory = directory;
  }

  /** Runs {@code workload} in {@code directory}, then closes the store or copies it while open. */
  public static SalvageSample of(
      Path directory, EngineOptions options, boolean closed, Consumer<SalvageSample> workload)
      throws IOException {
    SalvageSample sample = new SalvageSample(directory);
    sample.engine = SteppedEngine.open(directory, options);
    try {
      sample.put(FIRST_KEY, 10);
      sample.commit();
      workload.accept(sample);
      sample.engine.write(new Batch(), Durability.SYNC);
      sample.files = StoreFiles.snapshot(directory);
    } finally {
      sample.engine.close();
    }
    if (closed) {
      sample.files = StoreFiles.read(directory);
    }
    return sample;
  }

  public static String key(String queue, int number) {
    return queue + (100_000 + number);
  }

  public void put(String name, int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    byte[] key = name.getBytes(US_ASCII);
    ByteBuffer sealed = ByteBuffer.wrap(TestSeal.close(key, value));
    batch.put(key, sealed.array());
    model.put(name, sealed);
    everWritten.add(sealed);
  }

  public void delete(String name) {
    batch.delete(name.getBytes(US_ASCII));
    model.remove(name);
  }

  public void commit() {
    engine.write(batch, Durability.BUFFERED);
    batch.clear();
    maintain();
  }

  private void maintain() {
    engine.maintain();
    IndexFixture.awaitIdle(directory);
  }

  void advance(Duration time) {
    engine.advance(time);
  }

  public void checkpoint() {
    TestStore.checkpoint(engine);
  }

  public void reopen(Supplier<SteppedEngine> opening) {
    engine.close();
    engine = opening.get();
  }

  public void reclaimSpace() {
    checkpoint();
    engine.reclaimSpace();
    maintain();
  }

  public void compact() {
    checkpoint();
    engine.compact(TestStore.ALL);
  }

  /** The sealed value that {@code key} should have. */
  byte[] value(String key) {
    return model.get(key).array();
  }

  /** A copy of the files, to be damaged. */
  public Map<String, ByteBuffer> files() {
    return new HashMap<>(files);
  }

  /** The names of the files that match {@code pattern} and are not empty, in order. */
  public List<String> names(String pattern) {
    return files.keySet().stream()
        .filter(name -> name.matches(pattern) && usedBytes(name) > 0)
        .sorted()
        .toList();
  }

  /** The length of a file without the zeros at its end. */
  public int usedBytes(String name) {
    byte[] bytes = files.get(name).array();
    int length = bytes.length;
    while (length > 0 && bytes[length - 1] == 0) {
      length--;
    }
    return length;
  }

  public Map<String, ByteBuffer> flipped(String name, int at, int bits) {
    return changed(name, bytes -> bytes[at] ^= (byte) bits);
  }

  public Map<String, ByteBuffer> zeroed(String name, int at, int length) {
    return changed(
        name, bytes -> Arrays.fill(bytes, at, Math.min(bytes.length, at + length), (byte) 0));
  }

  public Map<String, ByteBuffer> without(String name) {
    Map<String, ByteBuffer> damaged = files();
    damaged.remove(name);
    return damaged;
  }

  private Map<String, ByteBuffer> changed(String name, Consumer<byte[]> change) {
    byte[] bytes = files.get(name).array().clone();
    change.accept(bytes);
    Map<String, ByteBuffer> damaged = files();
    damaged.put(name, ByteBuffer.wrap(bytes));
    return damaged;
  }

  /** Salvages {@code damaged}. Fails if that invents a value, hides a loss or changes a file. */
  public Outcome salvage(Map<String, ByteBuffer> damaged, Path work) throws IOException {
    Path store = StoreFiles.write(damaged, work.resolve("damaged"));
    Outcome outcome = salvage(store, work);
    try (var names = Files.list(store)) {
      check(names.count() == damaged.size(), "a file was added");
    }
    check(StoreFiles.read(store).equals(damaged), "the source was changed");
    return outcome;
  }

  /** Salvages the files in {@code store}. Fails if that invents a value or hides a loss. */
  public Outcome salvage(Path store, Path work) throws IOException {
    Path scratch = StoreFiles.write(Map.of(), work.resolve("scratch"));
    Map<String, ByteBuffer> found = new HashMap<>();
    Findings findings;
    try (Salvage salvage =
        Salvage.open(
            store,
            scratch,
            TestSeal::isIntact,
            FIRST_KEY.getBytes(US_ASCII),
            ProgressListener.NONE)) {
      salvage
          .engine()
          .scan(
              TestStore.ALL,
              (key, value) -> found.put(new String(key, US_ASCII), ByteBuffer.wrap(value)) == null);
      findings = salvage.findings();
    }
    return compare(found, findings);
  }

  private Outcome compare(Map<String, ByteBuffer> found, Findings findings) {
    Outcome outcome = new Outcome(findings, new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    Set<String> keys = new HashSet<>(model.keySet());
    keys.addAll(found.keySet());
    for (String key : keys) {
      ByteBuffer value = found.get(key);
      if (value != null && value.equals(model.get(key))) {
        continue;
      }
      boolean unreadable = value != null && !value.hasRemaining();
      check(value == null || unreadable || everWritten.contains(value), key + " was invented");
      boolean announced =
          findings.commitsLost()
              || findings.uncertainRanges().stream().anyMatch(range -> contains(range, key));
      check(announced || unreadable, key + " is wrong, but " + findings);
      if (!model.containsKey(key)) {
        outcome.back().add(key);
      } else {
        (value == null || unreadable ? outcome.lost() : outcome.outdated()).add(key);
      }
    }
    return outcome;
  }

  private static boolean contains(KeyRange range, String key) {
    return range.contains(key.getBytes(US_ASCII));
  }

  /** A checksum of key and value at the end of a value, as the store gives the salvage one. */
  public static final class TestSeal {

    private TestSeal() {}

    static byte[] close(byte[] key, byte[] value) {
      CRC32C crc = new CRC32C();
      crc.update(key);
      crc.update(value);
      return ByteBuffer.allocate(value.length + Integer.BYTES)
          .put(value)
          .putInt((int) crc.getValue())
          .array();
    }

    public static boolean isIntact(byte[] key, byte[] stored) {
      return stored.length >= Integer.BYTES
          && Arrays.equals(
              stored, close(key, Arrays.copyOf(stored, stored.length - Integer.BYTES)));
    }
  }
}
