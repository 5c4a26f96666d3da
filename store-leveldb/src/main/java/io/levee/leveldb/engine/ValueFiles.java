package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.Opening.Held;
import io.levee.leveldb.engine.ValueUse.Use;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps large values out of LevelDB, which writes and copies each several times: they lie in files
 * of their own, {@code 7000000012.values} in the 7th epoch, and LevelDB has their {@link
 * ValuePlace}s.
 *
 * <p>A value is on the disk before LevelDB is told of it. So whatever a crash leaves in LevelDB is
 * there; and what it leaves in a file and not in LevelDB is nobody's.
 *
 * <p>A file that nothing refers to is deleted. Of one that is mostly dead the rest is written anew,
 * one file with each write, so that a single value does not hold many times its size for long. A
 * write that begins a file looks at two of those that earlier sessions left, for a crash may come
 * before a file is deleted.
 *
 * <p>Written by one thread at a time, and read by any.
 */
final class ValueFiles implements AutoCloseable {

  /**
   * A write that has less than so many of the smallest values is faster in LevelDB: the file needs
   * a force of its own.
   */
  private static final int VALUES_WORTH_A_FORCE = 8;

  /** A file is ended when it has as much as so many of the smallest values. */
  private static final int VALUES_IN_A_FILE = 1024;

  private static final int LOOKS_AT_EARLIER_FILES = 2;

  /**
   * Numbers are never given again, also not of files that were lost: LevelDB may still name them.
   */
  private static final long FILES_IN_AN_EPOCH = 1_000_000_000;

  private final Path directory;
  private final KeyRange keys;
  private final int leastBytes;
  private final DiskSpace space;
  private final ValueUse uses;
  private final DepartingFiles departing = new DepartingFiles();
  private final boolean hadFiles; // when the database was opened
  private final Set<Long> notLookedAt;
  private final Set<Long> sparse = new LinkedHashSet<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();
  private ValueFile current;
  private boolean nameForced = true;
  private boolean valuesForced = true;
  private boolean looked; // in the write that is under way
  private long next;

  /** The files of a store that {@code held} is about, to which values are added. */
  ValueFiles(Held held, ValueUse.Stored stored) throws IOException {
    this.directory = held.epoch().door();
    this.keys = held.options().filedKeys();
    this.leastBytes = held.options().filedBytes();
    this.space = held.space();
    this.uses = new ValueUse(directory, stored);
    SortedMap<Long, Path> files = NumberedFiles.in(directory, NumberedFiles.VALUES);
    this.hadFiles = !files.isEmpty();
    // The newest first: a crash has left files among them that nobody needs.
    this.notLookedAt = new LinkedHashSet<>(new TreeMap<>(files).descendingKeySet());
    this.next =
        Math.max(
            held.epoch().number() * FILES_IN_AN_EPOCH, files.isEmpty() ? 0 : files.lastKey() + 1);
    for (Path file : files.values()) {
      bytes.addAndGet(Files.size(file));
    }
  }

  // Read.

  /** Keeps all that can be read now until {@link #leave}. */
  long enter() {
    return departing.enter();
  }

  /** Ends what {@link #enter} has begun. */
  void leave(long reader) {
    departing.leave(reader);
  }

  /** The value for which LevelDB has {@code stored}. */
  byte[] value(byte[] stored) throws IOException {
    Optional<ValuePlace> place = ValuePlace.of(stored);
    return place.isPresent() ? ValueFile.read(directory, place.get()) : ValuePlace.valueOf(stored);
  }

  // Write.

  /**
   * Hands on the operations of {@code batch} as LevelDB is to do them. When this returns, the large
   * values survive a power cut.
   */
  void write(Batch batch, Batch.Visitor levelDb) throws IOException {
    boolean worthAForce = batch.sizeBytes() >= VALUES_WORTH_A_FORCE * leastBytes;
    looked = false;
    try {
      batch.forEach(
          new Batch.Visitor() {
            @Override
            public void put(byte[] key, byte[] value) {
              if (worthAForce && value.length >= leastBytes && keys.contains(key)) {
                file(key, value, levelDb);
              } else {
                notInFile(key);
                levelDb.put(key, ValuePlace.toStored(value));
              }
            }

            @Override
            public void delete(byte[] key) {
              notInFile(key);
              levelDb.delete(key);
            }
          });
      tidy(levelDb);
      force();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      uses.endWrite();
    }
  }

  /** Without any file there is no former value to look for. */
  private void notInFile(byte[] key) {
    if ((current != null || hadFiles) && keys.contains(key)) {
      uses.replace(key, Optional.empty());
    }
  }

  private void file(byte[] key, byte[] value, Batch.Visitor levelDb) {
    try {
      ValuePlace place = append(key, value);
      uses.replace(key, Optional.of(place));
      levelDb.put(key, place.toStored());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ValuePlace append(byte[] key, byte[] value) throws IOException {
    if (current == null || current.sizeBytes() >= (long) leastBytes * VALUES_IN_A_FILE) {
      begin();
    }
    int before = current.sizeBytes();
    valuesForced = false;
    ValuePlace place = current.append(key, value);
    bytes.addAndGet(current.sizeBytes() - before);
    writtenBytes.addAndGet(current.sizeBytes() - before);
    return place;
  }

  private void begin() throws IOException {
    if (current != null) {
      force();
      current.close();
      uses.touch(current.number());
    }
    current = ValueFile.begin(directory, next++);
    uses.begin(current.number());
    nameForced = false;
    if (!looked) {
      looked = true;
      List<Long> now = notLookedAt.stream().limit(LOOKS_AT_EARLIER_FILES).toList();
      now.forEach(uses::touch);
      now.forEach(notLookedAt::remove);
    }
  }

  private void force() throws IOException {
    if (!valuesForced) {
      current.force();
      valuesForced = true;
    }
    if (!nameForced) {
      DurableFiles.force(directory);
      nameForced = true;
    }
  }

  // Tidy.

  private void tidy(Batch.Visitor levelDb) {
    judge();
    if (sparse.isEmpty()) {
      return;
    }
    long first = sparse.iterator().next();
    if (space.hasRoomFor(uses.of(first).liveBytes())) {
      sparse.remove(first);
      moveRest(first, levelDb);
      judge();
    }
  }

  /** Tells the files that can go, and those of which the rest is to be written anew. */
  private void judge() {
    for (long file : uses.takeTouched()) {
      Use use = uses.of(file);
      if (current != null && file == current.number()) {
        continue;
      }
      if (use.isEmpty()) {
        uses.forget(file);
        notLookedAt.remove(file);
        sparse.remove(file);
        departing.add(file);
      } else if (use.isSparse()) {
        sparse.add(file);
      }
    }
  }

  private void moveRest(long file, Batch.Visitor levelDb) {
    try {
      ValueRecords.visit(
          ValueFile.path(directory, file),
          (key, offset, length) -> {
            if (uses.isLive(key, file, offset)) {
              file(key, ValueFile.read(directory, uses.find(key).orElseThrow()), levelDb);
            }
          });
    } catch (IOException e) {
      // What is left can be read, or is told to be damaged, where it is.
    }
    if (!uses.of(file).isEmpty()) {
      uses.of(file).setUnknown();
    }
  }

  /** Whether a file can be deleted once the log was forced. */
  boolean waitsForForce() {
    return departing.isWaitingForForce();
  }

  /** Deletes what nobody needs, now that all writes so far survive a power cut. */
  void forced() {
    for (long file : departing.forced()) {
      Path path = ValueFile.path(directory, file);
      try {
        long size = Files.size(path);
        Files.delete(path);
        bytes.addAndGet(-size);
      } catch (IOException e) {
        // A later session finds it again. All that was written is as it should be.
      }
    }
  }

  // Figures.

  /** Whether none of the values has its key outside of {@code range}. */
  boolean isAllIn(KeyRange range) {
    return Arrays.compareUnsigned(range.first(), keys.first()) <= 0
        && Arrays.compareUnsigned(range.end(), keys.end()) >= 0;
  }

  /** What the files take on the disk. */
  long bytes() {
    return bytes.get();
  }

  /** What was written to them since the database was opened. */
  long writtenBytes() {
    return writtenBytes.get();
  }

  /** Ends the current file. What is not needed any more goes with the next {@link #forced}. */
  @Override
  public void close() throws IOException {
    if (current != null) {
      current.close();
      if (uses.of(current.number()).isEmpty()) {
        departing.add(current.number());
      }
    }
  }
}
