package io.levee.leveldb.engine.migration;

import static io.levee.leveldb.engine.index.IndexFixture.key;

import io.levee.leveldb.engine.StoreFiles;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexFixture;
import io.levee.leveldb.engine.index.format.WalWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes logs and mirrors by the rules of format 1, see {@link MirrorCheck}. Write n puts key n.
 * The files on disk are brought up to date by {@link #save}.
 */
final class Format1Writer {

  private static final int VALUE_BYTES = 1000;

  private final Path directory;
  private final List<byte[]> log = new ArrayList<>();
  private final List<byte[]> mirror = new ArrayList<>();
  private final Map<ByteBuffer, byte[]> deferred = new LinkedHashMap<>();
  private int deferredOperations;
  private long number;
  private long sequence = 1;
  private int written;
  private int synced; // records of the mirror

  /** Creates an empty store in {@code directory}. */
  Format1Writer(Path directory) throws IOException {
    this.directory = directory;
    IndexFixture.create(directory).close();
    number = NumberedFiles.in(directory, NumberedFiles.LOG).lastKey();
    log.add(record(sequence, List.of()));
  }

  Path log() {
    return directory.resolve(NumberedFiles.logName(number));
  }

  Path mirror() {
    return directory.resolve(NumberedFiles.logName(number).replace(".log", ".mirror"));
  }

  /** Writes to the log and then to the mirror. */
  Format1Writer direct(int count, boolean sync) throws IOException {
    handOver();
    for (int i = 0; i < count; i++) {
      List<byte[]> operations = next();
      log.add(record(sequence, operations));
      addToMirror(operations, sync);
    }
    return this;
  }

  /** Writes to the mirror only. */
  Format1Writer deferred(int count, boolean sync) throws IOException {
    if (deferred.isEmpty()) {
      log.add(record(sequence, List.of()));
    }
    for (int i = 0; i < count; i++) {
      List<byte[]> operations = next();
      operations.forEach(operation -> deferred.put(ByteBuffer.wrap(operation), operation));
      deferredOperations += operations.size();
      addToMirror(operations, sync);
    }
    return this;
  }

  /** Merges the deferred writes into one batch of the log. */
  Format1Writer handOver() {
    if (!deferred.isEmpty()) {
      List<byte[]> merged = new ArrayList<>(deferred.values());
      while (merged.size() < deferredOperations) {
        merged.add(mark(0));
      }
      log.add(record(sequence - deferredOperations, merged));
      deferred.clear();
      deferredOperations = 0;
    }
    return this;
  }

  /** Saves the current pair of files and starts the next. */
  Format1Writer rotate() throws IOException {
    handOver().save();
    log.clear();
    mirror.clear();
    synced = 0;
    number += 2;
    return this;
  }

  /** Leaves the files as a kill between two writes does. */
  void save() throws IOException {
    save(mirror.size());
  }

  /** Leaves only the first {@code records} in the mirror, followed by preallocated zeros. */
  void save(int records) throws IOException {
    WalWriter.write(log(), log);
    WalWriter.write(mirror(), mirror.subList(0, records));
    if (records > 0) {
      StoreFiles.truncate(mirror(), Files.size(mirror()) + 4096);
    }
  }

  private List<byte[]> next() throws IOException {
    List<byte[]> operations = new ArrayList<>();
    if (synced < mirror.size()) {
      WalWriter.write(mirror(), mirror.subList(0, synced));
      operations.add(mark(Files.size(mirror())));
    }
    byte[] value = new byte[VALUE_BYTES];
    Arrays.fill(value, (byte) 'x');
    ByteBuffer put = ByteBuffer.allocate(12 + VALUE_BYTES).put((byte) 1).put((byte) 8);
    put.put(key(++written)).put((byte) (VALUE_BYTES | 0x80)).put((byte) (VALUE_BYTES >> 7));
    operations.add(put.put(value).array());
    return operations;
  }

  private void addToMirror(List<byte[]> operations, boolean sync) {
    mirror.add(record(sequence, operations));
    sequence += operations.size();
    if (sync) {
      synced = mirror.size();
    }
  }

  private static byte[] mark(long syncedEnd) {
    return ByteBuffer.allocate(12).put(new byte[] {0, 10, 0, 0}).putLong(syncedEnd).array();
  }

  private static byte[] record(long sequence, List<byte[]> operations) {
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    ByteBuffer header = ByteBuffer.allocate(12).order(ByteOrder.LITTLE_ENDIAN);
    record.writeBytes(header.putLong(sequence).putInt(operations.size()).array());
    operations.forEach(record::writeBytes);
    return record.toByteArray();
  }
}
