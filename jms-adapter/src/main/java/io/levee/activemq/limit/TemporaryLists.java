package io.levee.activemq.limit;

import io.levee.activemq.limit.TemporaryList.Segment;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PList;
import org.apache.activemq.store.PListStore;
import org.apache.activemq.usage.SystemUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lists that a broker moves non-persistent messages to when its memory is full. Their directory
 * is created with the first entry, and deleted when the broker stops or starts. Thread-safe.
 */
public final class TemporaryLists implements PListStore {

  private static final Logger LOG = LoggerFactory.getLogger(TemporaryLists.class);

  /**
   * How the directory of each start begins. What else lies in the broker's one is not ours to
   * delete; nor is that of another broker, which has taken over while this one was paused.
   */
  private static final String PREFIX = "levee-temporary-";

  private static final long MIB = 1 << 20;
  private static final long FREE_SPACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Map<String, TemporaryList> lists = new HashMap<>();
  private volatile File directory;
  private volatile long diskReserveBytes = 512 * MIB;
  private volatile LongSupplier limitBytes = () -> 0;
  private final AtomicLong diskBytes = new AtomicLong();
  private volatile long freeBytes;
  private volatile long freeAtNanos;
  private long lastFile;
  private File files; // null unless started

  @Override
  public File getDirectory() {
    return directory;
  }

  /** Where the lists get a directory of their own; to be set before the start. */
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
    if (files == null) {
      File[] left = directory.listFiles((place, name) -> name.startsWith(PREFIX));
      for (File before : left == null ? new File[0] : left) {
        deleteTree(before);
      }
      files = new File(directory, PREFIX + UUID.randomUUID());
      lastFile = 0;
    }
  }

  /**
   * Starts the lists, unless the broker is configured with another temporary store.
   *
   * <p>The broker uses an adapter that implements {@link PListStore} as its temporary store, and
   * would count the size of the persistent store against the temporary limit. So it is given the
   * lists in place of the adapter.
   *
   * @param broker the adapter's broker, or null
   */
  public void startFor(PListStore adapter, BrokerService broker, long diskReserveBytes)
      throws IOException {
    if (broker == null) {
      setDirectory(adapter.getDirectory());
    } else if (adapter.equals(broker.getTempDataStore())) {
      install(broker);
    } else if (!equals(broker.getTempDataStore())) {
      return;
    }
    setDiskReserveBytes(diskReserveBytes);
    start();
  }

  private void install(BrokerService broker) throws IOException {
    setDirectory(broker.getTmpDataDirectory());
    broker.setTempDataStore(this);
    for (SystemUsage each : // the same one, unless producers and consumers have their own
        List.of(
            broker.getSystemUsage(),
            broker.getProducerSystemUsage(),
            broker.getConsumerSystemUsage())) {
      each.getTempUsage().setStore(this);
    }
    setLimitBytes(broker.getSystemUsage().getTempUsage()::getLimit);
  }

  private static void deleteTree(File tree) throws IOException {
    try {
      DurableFiles.deleteTree(tree.toPath());
    } catch (IOException e) {
      throw new IOException("Cannot delete %s: %s".formatted(tree.getAbsolutePath(), e), e);
    }
  }

  /** Forgets all lists and gives their disk space back. */
  @Override
  public void stop() throws IOException {
    List<TemporaryList> all;
    File tree;
    synchronized (this) { // a list's lock comes first
      all = List.copyOf(lists.values());
      lists.clear();
      tree = files;
      files = null;
    }
    all.forEach(TemporaryList::destroy);
    if (tree != null && tree.exists()) {
      deleteTree(tree);
    }
  }

  /** The list of that name, the same until it is removed. */
  @Override
  public synchronized PList getPList(String name) {
    return lists.computeIfAbsent(name, known -> new TemporaryList(known, this));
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
   * The bytes that the lists take on disk. While they have entries and the disk is down to the
   * reserve, it is at least the limit: a sender then waits, instead of losing a refused entry.
   */
  @Override
  public long size() {
    long bytes = diskBytes.get();
    return bytes > 0 && free() < diskReserveBytes ? Math.max(bytes, limitBytes.getAsLong()) : bytes;
  }

  private long free() {
    return System.nanoTime() - freeAtNanos < FREE_SPACE_NANOS ? freeBytes : measureFree();
  }

  private long measureFree() {
    long free = directory.getUsableSpace();
    freeBytes = free;
    freeAtNanos = System.nanoTime();
    return free;
  }

  /** Throws if the disk has to be left to the persistent messages. */
  void requireRoom() throws IOException {
    long free = free();
    if (free < diskReserveBytes / 4 * 3) {
      throw new IOException(
          "Cannot write to temporary storage: its disk has %d bytes free, less than three quarters of the disk reserve of %d bytes. Free disk space."
              .formatted(free, diskReserveBytes));
    }
  }

  /** Names the file of a new segment. */
  synchronized File newFile() throws IOException {
    if (files == null) {
      throw new IOException("Temporary storage is not started.");
    }
    if (diskBytes.get() == 0) { // otherwise a missing directory has entries, and may come back
      PrivateFiles.createDirectories(files.toPath());
    }
    if (lastFile == 0) {
      LOG.info(
          "Spooling non-persistent messages to temporary storage in {}", files.getAbsolutePath());
    }
    measureFree();
    return new File(files, ++lastFile + ".list");
  }

  void count(long addedBytes) {
    diskBytes.addAndGet(addedBytes);
  }

  /** A failure must not fail the dispatch that has emptied the segment. */
  void delete(Segment segment) {
    count(-segment.bytes());
    try {
      Files.deleteIfExists(segment.file.toPath());
    } catch (IOException e) {
      LOG.warn("Cannot delete {}. It stays until the broker stops.", segment.file, e);
    }
  }

  /** Is written into the broker's log. */
  @Override
  public String toString() {
    return "TemporaryLists[" + directory + "]";
  }
}
