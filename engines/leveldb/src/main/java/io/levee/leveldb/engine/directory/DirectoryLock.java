package io.levee.leveldb.engine.directory;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Locks a directory for one engine, against other processes and other engines in this process.
 *
 * <p>LevelDB's own lock is not enough. A process loses a POSIX lock when it closes <em>any</em>
 * descriptor of the file, as a second open in the same process would. So {@value #FILE} is opened
 * only after the directory is registered in the system properties, which, unlike a static field,
 * all class loaders share. The key is the directory's identity, so a symbolic link or a bind mount
 * cannot bypass it.
 *
 * <p>The file holds the owner's process id, for the error that the next process gets.
 */
public final class DirectoryLock implements AutoCloseable {

  public static final String FILE = "levee.lock";

  private final String entry;
  private final Closeable channel;
  private boolean closed;

  private DirectoryLock(String entry, Closeable channel) {
    this.entry = entry;
    this.channel = channel;
  }

  /** Takes the lock of {@code directory}, which exists. */
  public static DirectoryLock take(Path directory) throws IOException {
    return take(directory, false);
  }

  /**
   * Keeps writers out of {@code directory} without writing to it. Readers in other processes may
   * share it. A directory without a lock file, such as a copy, is locked in this process only.
   */
  public static DirectoryLock takeForReading(Path directory) throws IOException {
    return take(directory, true);
  }

  private static DirectoryLock take(Path directory, boolean shared) throws IOException {
    String entry = entry(directory);
    if (System.getProperties().putIfAbsent(entry, directory.toString()) != null) {
      throw new EngineException(
          Code.LOCKED, directory + " is already open in this process; close that store first");
    }
    try {
      boolean noFile = shared && !Files.exists(directory.resolve(FILE));
      return new DirectoryLock(
          entry, noFile ? () -> {} : UninterruptibleIo.call(() -> lock(directory, shared)));
    } catch (IOException | RuntimeException e) {
      System.getProperties().remove(entry);
      throw e;
    }
  }

  /** Whether {@code directory} is still the locked directory, and has not been replaced. */
  public boolean isOn(Path directory) throws IOException {
    return entry.equals(entry(directory));
  }

  private static String entry(Path directory) throws IOException {
    return "io.levee.lock." + identity(directory);
  }

  /** Releases the lock. Further calls do nothing. */
  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      try {
        channel.close();
      } finally {
        System.getProperties().remove(entry);
      }
    }
  }

  @SuppressWarnings("resource") // the channel is the lock; it is closed with it
  private static FileChannel lock(Path directory, boolean shared) throws IOException {
    Path file = directory.resolve(FILE);
    FileChannel channel =
        shared ? FileChannel.open(file, READ) : FileChannel.open(file, CREATE, READ, WRITE);
    try {
      FileLock lock = tryLock(channel, shared);
      if (lock == null) {
        boolean readersOnly = !shared && tryLock(channel, true) != null;
        String owner = readersOnly ? ", read-only" : readOwner(channel);
        channel.close();
        String host = Mount.of(directory).isNetwork() ? ", possibly on another host" : "";
        throw new EngineException(
            Code.LOCKED,
            directory + " is open in another process" + owner + host + "; stop it first");
      }
      if (!shared) {
        writeOwner(channel);
      }
      return channel;
    } catch (OverlappingFileLockException e) {
      // The system property was removed. Closing the channel would release the lock.
      throw new EngineException(Code.LOCKED, directory + " is already open in this process", e);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** The range overlaps the whole-file lock of earlier releases. */
  private static FileLock tryLock(FileChannel channel, boolean shared) throws IOException {
    return channel.tryLock(FileSystemSupport.LOCK_POSITION, 1, shared);
  }

  private static String readOwner(FileChannel channel) throws IOException {
    ByteBuffer text = ByteBuffer.allocate(32);
    try {
      channel.read(text, 0);
    } catch (ClosedByInterruptException e) {
      throw e;
    } catch (IOException e) {
      return ""; // on Windows and SMB, the lock of an earlier release keeps readers out
    }
    String owner = new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII).strip();
    return owner.isEmpty() ? "" : ", process " + owner;
  }

  /** Overwrites in place with a fixed width, because a full disk has no room for a new block. */
  private static void writeOwner(FileChannel channel) throws IOException {
    String owner = String.format("%-19d\n", ProcessHandle.current().pid());
    channel.write(ByteBuffer.wrap(owner.getBytes(StandardCharsets.US_ASCII)), 0);
  }

  private static String identity(Path directory) throws IOException {
    Path real = directory.toRealPath();
    Object key = Files.readAttributes(real, BasicFileAttributes.class).fileKey();
    return key == null ? real.toString() : key.toString();
  }
}
