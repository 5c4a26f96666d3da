package io.levee.activemq.access;

import io.levee.leveldb.engine.directory.FileSystemSupport;
import io.levee.leveldb.engine.directory.Mount;
import io.levee.leveldb.engine.directory.UninterruptibleIo;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.activemq.util.LockFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exclusive lock on the file {@code lock} in a broker's directory.
 *
 * <p>It follows the protocol of ActiveMQ's {@link LockFile}, so each excludes the other: a system
 * property for this JVM, a lock on the first byte for other processes, and a write that tells a
 * former owner. That class recognises the write by the file's time, which an SMB server may change
 * by itself. This one reads back what it wrote.
 *
 * <p>All I/O uses the locked descriptor, because closing another would drop a POSIX lock, and
 * Windows and SMB let no other read the locked byte. Unlike its channel, a {@link RandomAccessFile}
 * stays open after an interrupt.
 */
public final class BrokerLock implements AutoCloseable {

  /** The lock was not obtained, and a later attempt may succeed. */
  public static final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1L;

    UnavailableException(File file, String reason, Throwable cause) {
      super("File '%s' could not be locked: %s".formatted(file, reason), cause);
    }
  }

  /** Opens the lock file. Tests supply one that fails. */
  interface Opener {
    RandomAccessFile open(File file) throws IOException;
  }

  /** The checks in a row in which a file server must grant a lock but refuse the read. */
  static final int REFUSED_READS = 3;

  private static final Logger log = LoggerFactory.getLogger(AdapterLog.NAME);

  /** Descriptors of files that this JVM has locked by another path. A close would unlock them. */
  private static final Map<String, RandomAccessFile> UNCLOSABLE = new ConcurrentHashMap<>();

  private final Path path;
  private final String property;
  private final RandomAccessFile file;
  private final byte[] stamp =
      ByteBuffer.allocate(2 * Long.BYTES)
          .putLong(System.currentTimeMillis())
          .putLong(ThreadLocalRandom.current().nextLong())
          .array();
  private final boolean onNetwork;
  private final Object identity; // null on Windows, which cannot delete the open file

  private FileTime verifiedTime;
  private int refusedReads;
  private boolean failing;
  private boolean lost;
  private boolean closed;

  private BrokerLock(Path path, String property, RandomAccessFile file) throws IOException {
    this.path = path;
    this.property = property;
    this.file = file;
    onNetwork = Mount.of(path).isNetwork();
    file.write(stamp);
    file.getChannel().force(true);
    BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
    identity = attributes.fileKey();
    verifiedTime = attributes.lastModifiedTime();
  }

  /**
   * Takes the lock of {@code directory} without waiting. After any failure nothing is held.
   *
   * @throws UnavailableException if the file cannot be opened or locked
   * @throws IOException if it cannot be written or synced
   */
  public static BrokerLock take(File directory) throws IOException {
    return take(directory, file -> new RandomAccessFile(file, "rw"));
  }

  static BrokerLock take(File directory, Opener opener) throws IOException {
    File file = new File(directory, "lock");
    String property = claimInJvm(file);
    BrokerLock lock = null;
    try {
      lock = UninterruptibleIo.call(() -> lockAndStamp(file, property, opener));
      return lock;
    } finally {
      if (lock == null) {
        System.clearProperty(property);
      }
    }
  }

  @SuppressWarnings("LockOnNonEnclosingClassLiteral") // part of the shared protocol
  private static String claimInJvm(File file) throws UnavailableException {
    String property;
    try {
      Files.createDirectories(file.getAbsoluteFile().getParentFile().getCanonicalFile().toPath());
      property = LockFile.class.getName() + ".lock." + file.getCanonicalPath();
    } catch (IOException e) {
      throw new UnavailableException(file, e.toString(), e);
    }
    synchronized (LockFile.class) { // under which that class tests and sets the property
      Object since = System.getProperties().putIfAbsent(property, Instant.now().toString());
      if (since != null) {
        throw new UnavailableException(file, "this JVM has held it since " + since, null);
      }
    }
    return property;
  }

  private static BrokerLock lockAndStamp(File file, String property, Opener opener)
      throws IOException {
    RandomAccessFile locked = lock(file, property, opener);
    BrokerLock lock = null;
    try {
      lock = new BrokerLock(file.toPath(), property, locked);
      return lock;
    } catch (ClosedByInterruptException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          "Cannot write and sync the lock file %s: %s. Check the disk, then start the broker again."
              .formatted(file, e.getMessage()),
          e);
    } finally {
      if (lock == null) {
        close(locked, file.toPath());
      }
    }
  }

  private static RandomAccessFile lock(File file, String property, Opener opener)
      throws UnavailableException {
    RandomAccessFile earlier = UNCLOSABLE.remove(property);
    if (earlier != null) {
      tryLock(earlier, file, property);
      close(earlier, file.toPath()); // the file may have been replaced since
    }
    RandomAccessFile opened;
    try {
      opened = opener.open(file);
    } catch (IOException e) {
      throw new UnavailableException(file, e.getMessage(), e);
    }
    tryLock(opened, file, property);
    return opened;
  }

  /** Disposes of {@code opened} unless it gets the lock. */
  private static void tryLock(RandomAccessFile opened, File file, String property)
      throws UnavailableException {
    IOException failure = null;
    try {
      if (opened.getChannel().tryLock(0, 1, false) != null) {
        return;
      }
    } catch (OverlappingFileLockException e) {
      UNCLOSABLE.put(property, opened);
      throw new UnavailableException(file, "this JVM holds it by another path", e);
    } catch (IOException e) {
      failure = e;
    }
    close(opened, file.toPath());
    throw new UnavailableException(
        file, failure == null ? "another process holds it" : failure.getMessage(), failure);
  }

  /**
   * Returns false once there is evidence that the lock is lost, and logs it. An I/O error alone is
   * no evidence. Blocks while the file server does not answer.
   */
  public synchronized boolean isHeld() {
    if (lost || closed) {
      return false;
    }
    try {
      check();
      failing = false;
    } catch (NoSuchFileException e) {
      lose("it was deleted");
    } catch (IOException e) {
      if (!failing) {
        log.warn(
            "Cannot check the lock file {}, so the lock is assumed to hold: {}",
            path,
            e.toString());
      }
      failing = true;
    }
    return !lost;
  }

  private void check() throws IOException {
    boolean serverAnswers = onNetwork && revalidate();
    BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
    if (!Objects.equals(identity, attributes.fileKey())) {
      lose("it was replaced");
      return;
    }
    try {
      if (!hasStamp()) {
        lose("another process has written to it");
      }
      verifiedTime = attributes.lastModifiedTime();
      refusedReads = 0;
    } catch (IOException e) {
      // NFS fails every read under a revoked lock, and SMB every read of a rival's locked byte.
      refusedReads = serverAnswers ? refusedReads + 1 : 0;
      if (!attributes.lastModifiedTime().equals(verifiedTime)) {
        lose("it has changed and can no longer be read (%s)".formatted(e.getMessage()));
      } else if (refusedReads >= REFUSED_READS) {
        lose("the file server has revoked the lock (%s)".formatted(e.getMessage()));
      } else {
        throw e;
      }
    }
  }

  /**
   * Locks an unused byte, which makes a network client drop its cache of the file. Returns whether
   * the server answered.
   */
  private boolean revalidate() {
    try {
      FileLock probe = file.getChannel().tryLock(FileSystemSupport.LOCK_POSITION, 1, true);
      if (probe != null) {
        probe.release();
      }
      return true;
    } catch (OverlappingFileLockException e) {
      log.debug("An earlier probe of {} could not be released", path, e);
      return false;
    } catch (IOException e) {
      log.debug("Cannot probe the lock file {}", path, e);
      return false;
    }
  }

  private boolean hasStamp() throws IOException {
    try {
      return Arrays.equals(readStamp(), stamp);
    } catch (IOException e) {
      log.debug("Cannot read the lock file {}; trying once more", path, e);
      return Arrays.equals(readStamp(), stamp);
    }
  }

  private byte[] readStamp() throws IOException {
    byte[] found = new byte[stamp.length];
    file.seek(0);
    int length = 0;
    for (int read = 0; read >= 0 && length < found.length; length += Math.max(read, 0)) {
      read = file.read(found, length, found.length - length);
    }
    return Arrays.copyOf(found, length);
  }

  private void lose(String reason) {
    lost = true;
    log.warn("Lost the lock file {}: {}", path, reason);
  }

  /** Releases the lock, and leaves the file. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      close(file, path);
      System.clearProperty(property);
    }
  }

  private static void close(RandomAccessFile file, Path path) {
    try {
      file.close();
    } catch (IOException e) {
      log.warn("Cannot close the lock file {}: {}", path, e.toString());
    }
  }
}
