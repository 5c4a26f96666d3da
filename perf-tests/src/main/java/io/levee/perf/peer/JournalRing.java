package io.levee.perf.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.zip.CRC32C;
import org.apache.activemq.util.ByteSequence;

/**
 * The file of the {@link BareJournal}: checksummed appends with group commit. It is written once at
 * the start and then overwritten in a circle, so that no sync has to update metadata.
 *
 * <p>The first caller of a group writes and syncs it, and others join while it waits for its turn.
 * On a slow disk, the syncs of several groups overlap. Groups are written in order, so each sync
 * also covers all earlier groups.
 */
final class JournalRing implements AutoCloseable {

  private static final int PAGE_BYTES = 4 << 10;
  private static final long RING_BYTES = 8 << 20;
  private static final int PROBES = 8;
  private static final long SLOW_SYNC_NANOS = 800_000;
  private static final int OVERLAPPING_SYNCS = 4;

  /** Makes what was written durable. */
  interface Sync {
    void run(FileChannel file) throws IOException;
  }

  private static final class Group {
    final List<ByteSequence> records = new ArrayList<>();
    final CompletableFuture<Void> synced = new CompletableFuture<>();
    int bytes;
  }

  private final FileChannel file;
  private final Sync sync;
  private final Semaphore syncs;
  private Group open; // guarded by this

  private final Object writeLock = new Object();
  private ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
  private long position;

  JournalRing(FileChannel file, Sync sync, int concurrentSyncs) {
    this.file = file;
    this.sync = sync;
    syncs = new Semaphore(concurrentSyncs);
  }

  /** Creates the file, and measures whether the disk is slow. */
  static JournalRing create(Path directory) throws IOException {
    Path path = Files.createDirectories(directory).resolve("journal");
    FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      // A page at a time: Linux may write all that one call wrote at every later sync.
      ByteBuffer page = ByteBuffer.allocateDirect(PAGE_BYTES);
      for (long at = 0; at < RING_BYTES; at += PAGE_BYTES) {
        file.write(page.clear(), at);
      }
      file.force(true);
      long fastest = Long.MAX_VALUE;
      for (int probe = 0; probe < PROBES; probe++) {
        file.write(page.clear(), 0);
        long begin = System.nanoTime();
        file.force(false);
        fastest = Math.min(fastest, System.nanoTime() - begin);
      }
      return new JournalRing(
          file, each -> each.force(false), fastest < SLOW_SYNC_NANOS ? 1 : OVERLAPPING_SYNCS);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Returns after the sync. */
  void append(ByteSequence record) throws IOException {
    Group group;
    boolean first;
    synchronized (this) {
      first = open == null;
      if (first) {
        open = new Group();
      }
      group = open;
      group.records.add(record);
      group.bytes += record.length;
    }
    if (first) {
      try {
        writeAndSync(group);
        group.synced.complete(null);
      } catch (IOException | RuntimeException e) {
        group.synced.completeExceptionally(e);
      }
    }
    try {
      group.synced.join();
    } catch (CompletionException e) {
      throw new IOException("cannot append to the bare journal: " + e.getCause(), e);
    }
  }

  private void writeAndSync(Group group) throws IOException {
    syncs.acquireUninterruptibly();
    try {
      synchronized (writeLock) {
        synchronized (this) {
          open = null;
        }
        write(group);
      }
      sync.run(file);
    } finally {
      syncs.release();
    }
  }

  /** Each group starts on a new page, so that no page is synced twice. */
  private void write(Group group) throws IOException {
    int bytes = group.bytes + Integer.BYTES;
    if (buffer.capacity() < bytes) {
      buffer = ByteBuffer.allocateDirect(bytes);
    }
    buffer.clear();
    CRC32C checksum = new CRC32C();
    for (ByteSequence record : group.records) {
      buffer.put(record.data, record.offset, record.length);
      checksum.update(record.data, record.offset, record.length);
    }
    buffer.putInt((int) checksum.getValue()).flip();
    long start = position + bytes > RING_BYTES ? 0 : position;
    while (buffer.hasRemaining()) {
      file.write(buffer, start + buffer.position());
    }
    position = (start + bytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
