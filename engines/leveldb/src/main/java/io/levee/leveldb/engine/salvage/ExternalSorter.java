package io.levee.leveldb.engine.salvage;

import io.levee.leveldb.engine.index.IndexEntry;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Sorts any number of entries in bounded memory, into runs in scratch files. */
final class ExternalSorter {

  /** An entry, its two arrays and a reference to it. */
  private static final int HEAP_OVERHEAD_BYTES = 80;

  private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES;
  private static final int BUFFER_BYTES = 32 << 10;

  private final Path directory;
  private final long maxHeapBytes = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 8);
  private final List<IndexEntry> pending = new ArrayList<>();
  private final List<Path> files = new ArrayList<>();
  private final List<SortedRun> runs = new ArrayList<>();
  private long heapBytes;

  ExternalSorter(Path directory) {
    this.directory = directory;
  }

  /** Throws {@link UncheckedIOException}, as it is called from visitors. */
  void add(IndexEntry entry) {
    pending.add(entry);
    heapBytes += HEAP_OVERHEAD_BYTES + entry.key().length + Math.max(0, length(entry.stored()));
    if (heapBytes >= maxHeapBytes) {
      try {
        spill();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** The runs with everything that was added so far. */
  List<SortedRun> runs() throws IOException {
    if (!pending.isEmpty()) {
      spill();
    }
    return List.copyOf(runs);
  }

  void deleteFiles() throws IOException {
    for (Path file : files) {
      Files.delete(file);
    }
  }

  private void spill() throws IOException {
    pending.sort(IndexEntry.ORDER);
    Path file = directory.resolve("run-" + files.size());
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES)) {
      for (IndexEntry entry : pending) {
        header.clear().putLong(entry.sequence()).putInt(entry.key().length);
        out.write(header.putInt(length(entry.stored())).array());
        out.write(entry.key());
        if (entry.stored() != null) {
          out.write(entry.stored());
        }
      }
    }
    int count = pending.size();
    IndexEntry first = new IndexEntry(pending.get(0).key(), Long.MAX_VALUE, null);
    files.add(file);
    runs.add(new SortedRun(first, () -> new FileCursor(file, count)));
    pending.clear();
    heapBytes = 0;
  }

  private static int length(byte[] stored) {
    return stored == null ? -1 : stored.length;
  }

  private static final class FileCursor implements EntryCursor {

    private final DataInputStream in;
    private int remaining;

    FileCursor(Path file, int count) throws IOException {
      this.in =
          new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
      this.remaining = count;
    }

    @Override
    public IndexEntry next() throws IOException {
      if (remaining == 0) {
        return null;
      }
      remaining--;
      ByteBuffer header = ByteBuffer.wrap(read(HEADER_BYTES));
      long sequence = header.getLong();
      byte[] key = read(header.getInt());
      int length = header.getInt();
      return new IndexEntry(key, sequence, length < 0 ? null : read(length));
    }

    private byte[] read(int length) throws IOException {
      byte[] bytes = new byte[length];
      in.readFully(bytes);
      return bytes;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
