package io.levee.leveldb.engine.session;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.leveldb.engine.directory.FileSystemSupport;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A client's lock on its request. The operating system releases it when the client is killed, so
 * the server need not keep the snapshot until a timeout.
 */
final class ClientLock {

  private ClientLock() {}

  /** Locks {@code request} until the result is closed. */
  static Closeable take(Path request) throws IOException {
    FileChannel channel = FileChannel.open(request, WRITE, NOFOLLOW_LINKS);
    try {
      channel.lock(FileSystemSupport.LOCK_POSITION, 1, false);
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  static boolean isHeld(Path request) throws IOException {
    if (!Files.isRegularFile(request, NOFOLLOW_LINKS)) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(request, READ, NOFOLLOW_LINKS)) {
      return channel.tryLock(FileSystemSupport.LOCK_POSITION, 1, true) == null;
    } catch (OverlappingFileLockException e) { // the client is in this process
      return true;
    } catch (NoSuchFileException e) { // withdrawn meanwhile
      return false;
    }
  }
}
