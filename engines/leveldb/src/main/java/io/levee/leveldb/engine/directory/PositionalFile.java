package io.levee.leveldb.engine.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A file with positional reads and writes that interrupts do not affect. Thread-safe.
 *
 * <p>An interrupt closes a {@code FileChannel} for all its users, and can hide an fsync error that
 * the kernel reports only once. An asynchronous channel has neither problem.
 */
public final class PositionalFile implements AutoCloseable {

  /** The JDK caches a native buffer per thread that is as large as its largest heap transfer. */
  private static final int MAX_TRANSFER_BYTES = 128 << 10;

  private static final ExecutorService CALLING_THREAD = new CallingThread();

  private final AsynchronousFileChannel channel;

  private PositionalFile(AsynchronousFileChannel channel) {
    this.channel = channel;
  }

  /** Opens {@code path}. */
  public static PositionalFile open(Path path, OpenOption... options) throws IOException {
    // Windows runs its completion loop on the executor, so it keeps the default pool.
    ExecutorService executor = FileSystemSupport.WINDOWS ? null : CALLING_THREAD;
    return new PositionalFile(AsynchronousFileChannel.open(path, Set.of(options), executor));
  }

  /** Fills {@code buffer} from {@code offset}. Returns false if the file ends first. */
  public boolean read(ByteBuffer buffer, long offset) throws IOException {
    int limit = buffer.limit();
    try {
      for (long at = offset; buffer.position() < limit; ) {
        int read = await(channel.read(nextPiece(buffer, limit), at));
        if (read < 0) {
          return false;
        }
        at += read;
      }
      return true;
    } finally {
      buffer.limit(limit);
    }
  }

  /** Writes the rest of {@code buffer} at {@code offset}. */
  public void write(ByteBuffer buffer, long offset) throws IOException {
    int limit = buffer.limit();
    for (long at = offset; buffer.position() < limit; ) {
      at += await(channel.write(nextPiece(buffer, limit), at));
    }
  }

  private static ByteBuffer nextPiece(ByteBuffer buffer, int limit) {
    return buffer.isDirect() || limit - buffer.position() <= MAX_TRANSFER_BYTES
        ? buffer.limit(limit)
        : buffer.limit(buffer.position() + MAX_TRANSFER_BYTES);
  }

  /** The length of the file. */
  public long size() throws IOException {
    return channel.size();
  }

  /** Shortens the file to {@code size} bytes. */
  public void truncate(long size) throws IOException {
    channel.truncate(size);
  }

  /** Calls fdatasync. The file's name needs a sync of its directory. */
  public void sync() throws IOException {
    channel.force(false);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  /** Waits through interrupts. Except on Windows, the transfer is already complete. */
  private static int await(Future<Integer> transfer) throws IOException {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return transfer.get();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Avoids a thread switch per transfer. */
  private static final class CallingThread extends AbstractExecutorService {
    @Override
    public void execute(Runnable transfer) {
      transfer.run();
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }
}
