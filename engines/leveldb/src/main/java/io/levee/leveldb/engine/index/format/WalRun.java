package io.levee.leveldb.engine.index.format;

import static io.levee.leveldb.engine.index.format.BatchHeader.DELETE;
import static io.levee.leveldb.engine.index.format.BatchHeader.PUT;
import static java.nio.file.StandardOpenOption.READ;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The contents of LevelDB's logs as one sorted run. Keys are on the heap; values are read on
 * demand. Each log record is a write batch:
 *
 * <pre>
 *   batch     = first sequence u64, count u32, operation*
 *   operation = 1, key, value | 0, key          each with a varint length before it
 * </pre>
 */
public final class WalRun implements AutoCloseable {

  /** A log that has been validated up to byte {@code end}. The rest is ignored. */
  public record Wal(Path path, long end) {}

  private static final int SEQUENCE_BITS = 56;

  private final List<Wal> logs;
  private final List<PositionalFile> files = new ArrayList<>();
  private final PackedEntries entries = new PackedEntries();
  private byte[] keyBuffer = new byte[256];

  private WalRun(List<Wal> logs) {
    this.logs = List.copyOf(logs);
  }

  public static WalRun read(List<Wal> logs) throws IOException {
    WalRun run = new WalRun(logs);
    try {
      for (int log = 0; log < logs.size(); log++) {
        run.readLog(log);
      }
      run.entries.sortAndDeduplicate();
      return run;
    } catch (IOException | RuntimeException | Error e) {
      run.close();
      throw e;
    }
  }

  public RunIterator iterator() {
    return new LogIterator();
  }

  @Override
  public void close() throws IOException {
    for (PositionalFile file : files) {
      file.close();
    }
  }

  private void readLog(int log) throws IOException {
    files.add(PositionalFile.open(logs.get(log).path(), READ));
    WalRecordStream in = new WalRecordStream(logs.get(log), files.get(log));
    int complete = entries.size();
    try {
      while (in.nextRecord()) {
        readBatch(in, log);
        complete = entries.size();
      }
    } catch (EOFException e) {
      entries.truncate(complete); // a batch counts only if all of it precedes the end
    }
  }

  private void readBatch(WalRecordStream in, int log) throws IOException {
    long sequence = in.readLittleEndian(8);
    long count = in.readLittleEndian(4);
    if (sequence >>> SEQUENCE_BITS != 0) {
      throw in.corrupt("bad sequence number in write batch");
    }
    for (long i = 0; i < count; i++) {
      readOperation(in, log, sequence + i);
    }
    if (in.hasRemaining()) {
      throw in.corrupt("wrong count in write batch");
    }
  }

  private void readOperation(WalRecordStream in, int log, long sequence) throws IOException {
    int type = in.readByte();
    if (type != PUT && type != DELETE) {
      throw in.corrupt("unknown operation in write batch");
    }
    int keyLength = in.readLength();
    if (keyLength > keyBuffer.length) {
      keyBuffer = new byte[keyLength];
    }
    in.read(keyBuffer, keyLength);
    if (type == DELETE) {
      entries.add(keyBuffer, keyLength, sequence, PackedEntries.TOMBSTONE, 0);
    } else {
      int valueLength = in.readLength();
      entries.add(keyBuffer, keyLength, sequence, valueLength, in.position() * logs.size() + log);
      in.skip(valueLength);
    }
  }

  private byte[] readValue(PackedEntries.Entry entry) {
    int log = (int) (entry.location() % logs.size());
    long position = entry.location() / logs.size();
    try {
      return WalRecordStream.readAt(logs.get(log), files.get(log), position, entry.valueLength());
    } catch (IOException e) {
      throw ReadErrors.of(logs.get(log).path(), e);
    }
  }

  private final class LogIterator implements RunIterator {
    private int index;
    private byte[] key;

    @Override
    public void seek(byte[] target) {
      moveTo(entries.ceiling(target));
    }

    @Override
    public byte[] key() {
      return key;
    }

    @Override
    public boolean isLoaded() {
      return true;
    }

    @Override
    public void load() {}

    @Override
    public long sequence() {
      return entries.entry(index).sequence();
    }

    @Override
    public boolean isTombstone() {
      return entries.entry(index).valueLength() == PackedEntries.TOMBSTONE;
    }

    @Override
    public byte[] value() {
      return readValue(entries.entry(index));
    }

    @Override
    public void next() {
      moveTo(index + 1);
    }

    private void moveTo(int newIndex) {
      index = newIndex;
      key = index < entries.size() ? entries.key(index) : null;
    }
  }
}
