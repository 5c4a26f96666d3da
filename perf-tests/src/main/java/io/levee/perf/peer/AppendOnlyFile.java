package io.levee.perf.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A plain append-only file with group commit: the disk's limit for durable messages. Writers that
 * arrive during a sync wait, and then share the next one. For small messages the file is filled
 * with zeros in advance, because a sync of newly allocated space takes about twice as long.
 *
 * <p>It cannot be read back: records have no length and no checksum.
 */
final class AppendOnlyFile implements StorePeer {

  private static final int FIRST_CAPACITY_BYTES = 1 << 20;
  private static final int AHEAD_BYTES = 256 << 10;
  private static final int PAGE_BYTES = 4 << 10;

  private final FileChannel file;
  private final Payload payload;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition came = lock.newCondition();
  private final Condition answered = lock.newCondition();
  private ByteBuffer waiting = ByteBuffer.allocateDirect(FIRST_CAPACITY_BYTES);
  private ByteBuffer writing = ByteBuffer.allocateDirect(FIRST_CAPACITY_BYTES);
  private long appended;
  private long forced;
  private boolean busy;
  private IOException failure;
  private long together = 1; // the size of the last group
  private long tookNanos;
  private long end; // of the data; like the fields below, used only by the busy thread
  private long filled;

  AppendOnlyFile(Path directory, Payload payload) throws IOException {
    this.payload = payload;
    Files.createDirectories(directory);
    file =
        FileChannel.open(
            directory.resolve("log"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  @Override
  public Producer producer(int number) {
    return new Producer() {
      private long sequence;

      @Override
      public int send() throws Exception {
        append(payload.marshalled(++sequence));
        return 1;
      }
    };
  }

  private void append(byte[] message) throws IOException, InterruptedException {
    lock.lock();
    try {
      waiting = withRoomFor(waiting, message.length).put(message);
      long mine = ++appended;
      came.signal();
      while (busy && failure == null && forced < mine) {
        answered.await();
      }
      if (failure != null) {
        throw new IOException("an earlier write failed: " + failure.getMessage(), failure);
      }
      if (forced >= mine) {
        return;
      }
      busy = true;
      gather();
    } finally {
      lock.unlock();
    }
    try {
      forceWhatWaits();
    } catch (IOException e) {
      fail(e);
      throw e;
    }
  }

  /** Fails waiting and later writers, because the file's state on disk is unknown. */
  private void fail(IOException cause) {
    lock.lock();
    try {
      failure = cause;
      answered.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private static ByteBuffer withRoomFor(ByteBuffer buffer, int bytes) {
    if (buffer.remaining() >= bytes) {
      return buffer;
    }
    int capacity = Math.max(buffer.capacity() * 2, buffer.position() + bytes);
    return ByteBuffer.allocateDirect(capacity).put(buffer.flip());
  }

  /** The writers of one group return together, so the first waits briefly for the others. */
  private void gather() throws InterruptedException {
    long left = tookNanos / 4;
    while (appended - forced < together && left > 0) {
      left = came.awaitNanos(left);
    }
  }

  /** Called only by the thread that set {@code busy}. */
  private void forceWhatWaits() throws IOException {
    long last;
    lock.lock();
    try {
      ByteBuffer taken = waiting;
      waiting = writing.clear();
      writing = taken.flip();
      last = appended;
    } finally {
      lock.unlock();
    }
    long begin = System.nanoTime();
    int size = writing.remaining();
    write(writing);
    file.force(false);
    long took = System.nanoTime() - begin;
    if (end >= filled && size < AHEAD_BYTES / 4) {
      fill();
    }
    confirm(last, took);
  }

  private void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      end += file.write(bytes, end);
    }
  }

  /** A page at a time: Linux may write all that one call wrote at every later sync. */
  private void fill() throws IOException {
    filled = end + AHEAD_BYTES;
    for (long at = end; at < filled; at += PAGE_BYTES) {
      file.write(ByteBuffer.allocate(PAGE_BYTES), at);
    }
    file.force(false);
  }

  private void confirm(long last, long took) {
    lock.lock();
    try {
      together = last - forced;
      tookNanos = took;
      forced = last;
      busy = false;
      answered.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
