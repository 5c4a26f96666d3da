package io.levee.activemq.temporary;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.OpenedEngine;
import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.activemq.store.PList;
import org.apache.activemq.store.PListStore;
import org.apache.activemq.util.IOHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lists that a broker moves non-persistent messages to when its memory is full. The database
 * behind them is opened with the first entry, and deleted when the broker stops or starts. One that
 * has failed is opened again by the next write, so that a broker goes on when its disk is back.
 */
public final class TemporaryLists implements PListStore {

  private static final Logger LOG = LoggerFactory.getLogger(TemporaryLists.class);

  /**
   * How the directory of each start begins. What else lies in the broker's one is not ours to
   * delete; nor is that of another broker, which has taken over while this one was paused.
   */
  private static final String DATABASE = "levee-temporary-";

  private static final long MIB = 1 << 20;
  private static final EngineOptions OPTIONS =
      EngineOptions.defaults().withWriteBufferBytes(16 * MIB).withBlockCacheBytes(8 * MIB);

  private final Map<String, TemporaryList> lists = new HashMap<>();
  private volatile File directory;
  private volatile long diskReserveBytes = 512 * MIB;
  private volatile LongSupplier limitBytes = () -> 0;
  private final AtomicLong entries = new AtomicLong();
  private volatile Engine engine;
  private volatile boolean failed;
  private ExecutorService compactions;
  private int lastNumber;
  private boolean started;
  private File database;

  @Override
  public File getDirectory() {
    return directory;
  }

  /** Where the database will lie, in a directory of its own; to be set before the start. */
  @Override
  public void setDirectory(File directory) {
    this.directory = directory;
  }

  /**
   * Free disk that is left to others. Below it senders are held back, and what the broker is just
   * moving here is still taken; nothing is below three quarters of it. To be set before the start;
   * 512 MiB unless it is.
   */
  public void setDiskReserveBytes(long bytes) {
    this.diskReserveBytes = bytes;
  }

  /**
   * How large the lists may become before the broker holds its senders back; 0, as it is unless it
   * is set, when it does not.
   */
  public void setLimitBytes(LongSupplier bytes) {
    this.limitBytes = bytes;
  }

  @Override
  public synchronized void start() throws IOException {
    if (!started) {
      File[] left = directory.listFiles((place, name) -> name.startsWith(DATABASE));
      for (File before : left == null ? new File[0] : left) {
        delete(before);
      }
      database = new File(directory, DATABASE + UUID.randomUUID());
      started = true;
    }
  }

  private static void delete(File database) throws IOException {
    try {
      DurableFiles.deleteTree(database.toPath());
    } catch (IOException e) {
      throw new IOException("Cannot delete %s: %s".formatted(database.getAbsolutePath(), e), e);
    }
  }

  /** Forgets all lists and gives their disk space back. */
  @Override
  public synchronized void stop() throws IOException {
    lists.clear();
    entries.set(0);
    Engine open = engine;
    engine = null;
    failed = false;
    started = false;
    if (open != null) {
      compactions.shutdown(); // what is left of them finds the database closed
      open.close();
      delete(database);
    }
  }

  /** The list of that name, the same until it is removed. */
  @Override
  public synchronized PList getPList(String name) {
    return lists.computeIfAbsent(name, known -> new TemporaryList(known, ++lastNumber, this));
  }

  @Override
  public boolean removePList(String name) throws IOException {
    TemporaryList removed;
    synchronized (this) {
      removed = lists.remove(name);
    }
    if (removed != null) {
      removed.destroy();
    }
    return removed != null;
  }

  /**
   * The bytes that the database takes on disk, or 0 when all lists are empty: senders that wait for
   * space need not wait until it is given back. On a disk that is down to the reserve it is the
   * limit at least, for what {@link #add} refuses is lost to its sender. Costs no directory walk.
   */
  @Override
  public long size() {
    try {
      return entries.get() == 0 ? 0 : call(this::reportedBytes).orElse(0L);
    } catch (IOException e) {
      return 0; // it failed or is being closed; whoever uses it is told
    }
  }

  private long reportedBytes(Engine open) {
    boolean full = open.usableDiskBytes() < diskReserveBytes;
    return full ? Math.max(open.diskBytes(), limitBytes.getAsLong()) : open.diskBytes();
  }

  /** So many entries more are in one of the lists. */
  void count(int more) {
    entries.addAndGet(more);
  }

  /** Asks the database something; empty while there is none, for then all lists are empty. */
  <T> Optional<T> call(Function<Engine, T> operation) throws IOException {
    Engine open = engine;
    try {
      return open == null ? Optional.empty() : Optional.of(operation.apply(open));
    } catch (EngineException e) {
      throw failure(e);
    }
  }

  /** Writes an entry, unless the disk has to be left to the messages that are kept. */
  void add(Batch batch) throws IOException {
    opened();
    long free = call(Engine::usableDiskBytes).orElse(0L);
    if (free < diskReserveBytes / 4 * 3) {
      throw new IOException(
          "Cannot write to temporary storage: its disk has %d bytes free, less than three quarters of the disk reserve of %d bytes. Free disk space."
              .formatted(free, diskReserveBytes));
    }
    write(batch);
  }

  void write(Batch batch) throws IOException {
    try {
      opened().write(batch, Durability.BUFFERED);
    } catch (EngineException e) {
      failed |= e.code() == Code.FAILED;
      throw failure(e);
    }
  }

  private static IOException failure(EngineException e) {
    return new IOException("Temporary storage failed: " + e.getMessage(), e);
  }

  private Engine opened() throws IOException {
    Engine open = engine;
    return open != null && !failed ? open : open();
  }

  private synchronized Engine open() throws IOException {
    if (!started) {
      throw new IOException("Temporary storage is not started.");
    }
    if (engine == null) {
      IOHelper.mkdirs(directory);
      engine = open(LevelDbEngine::open);
      compactions = Executors.newSingleThreadExecutor(TemporaryLists::thread);
      LOG.info(
          "Spooling non-persistent messages to temporary storage in {}",
          database.getAbsolutePath());
    } else if (failed) {
      engine.close();
      engine = open(LevelDbEngine::openExisting);
      failed = false;
    }
    return engine;
  }

  private Engine open(BiFunction<Path, EngineOptions, OpenedEngine> how) throws IOException {
    try {
      EngineOptions options = OPTIONS.withDiskReserve(diskReserveBytes / 4, 0);
      return how.apply(database.toPath(), options).engine();
    } catch (EngineException e) {
      throw failure(e);
    }
  }

  private static Thread thread(Runnable work) {
    Thread thread = new Thread(work, "levee-temporary-compaction");
    thread.setDaemon(true);
    return thread;
  }

  /** Gives back, in the background, the disk space of a range in which much was deleted. */
  synchronized void compact(KeyRange range) {
    Engine open = engine;
    if (open != null) {
      compactions.execute(
          () -> {
            try {
              open.compact(range);
            } catch (EngineException e) {
              LOG.debug("Cannot compact temporary storage: {}", e.getMessage());
            }
          });
    }
  }

  /** Is written into the broker's log. */
  @Override
  public String toString() {
    return "TemporaryLists[" + directory + "]";
  }
}
