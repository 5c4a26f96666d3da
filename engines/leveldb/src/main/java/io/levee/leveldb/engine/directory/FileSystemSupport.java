package io.levee.leveldb.engine.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Features that some file systems and operating systems lack. Each is probed, because a mount's
 * type does not show what its server allows. {@link Mount} has what follows from the type.
 */
public final class FileSystemSupport {

  public static final boolean WINDOWS = System.getProperty("os.name").startsWith("Windows");
  public static final boolean MACOS = System.getProperty("os.name").startsWith("Mac");

  /**
   * The offset of file locks. On Windows and SMB, other processes cannot read a locked range, so it
   * is far beyond any content and any read-ahead.
   */
  public static final long LOCK_POSITION = Integer.MAX_VALUE - 1;

  private static final Logger log = LoggerFactory.getLogger(FileSystemSupport.class);

  private static final Pattern DELETED_WHILE_OPEN =
      Pattern.compile("\\.nfs.+|\\.smbdelete.+|\\.__smb.+|cifs\\p{XDigit}{4}|\\.fuse_hidden.+");

  private FileSystemSupport() {}

  /**
   * Makes the entries of a directory durable. Windows cannot open one, and journals them itself.
   */
  static void syncDirectory(Path directory) throws IOException {
    if (WINDOWS) {
      return;
    }
    try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(directory, READ)) {
      try {
        channel.force(true);
      } catch (IOException e) {
        throw new IOException(
            ("cannot fsync the directory %s: %s. Check the disk, and use a file system that can"
                    + " sync directories")
                .formatted(directory.normalize(), e.getMessage()),
            e);
      }
    }
  }

  /** Creates a hard link. Returns false if the file system does not allow it. */
  public static boolean tryHardLink(Path link, Path existing) throws IOException {
    return tryLink(link, () -> Files.createLink(link, existing));
  }

  /** Creates a symbolic link. Returns false if the file system or the user's rights forbid it. */
  public static boolean trySymbolicLink(Path link, Path target) throws IOException {
    return tryLink(link, () -> Files.createSymbolicLink(link, target));
  }

  private static boolean tryLink(Path link, UninterruptibleIo.Operation<Path> creation)
      throws IOException {
    try {
      creation.run();
      return true;
    } catch (NoSuchFileException | FileAlreadyExistsException e) {
      throw e;
    } catch (UnsupportedOperationException | FileSystemException e) {
      log.debug("Cannot create the link {}", link, e);
      return false;
    }
  }

  /** Sets permissions. Returns false where the mount or an access control list decides them. */
  public static boolean trySetPermissions(Path path, Set<PosixFilePermission> permissions)
      throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(path, PosixFileAttributeView.class, NOFOLLOW_LINKS);
    if (view == null) {
      return false;
    }
    try {
      view.setPermissions(permissions);
      return true;
    } catch (NoSuchFileException e) {
      throw e;
    } catch (FileSystemException e) {
      log.debug("Cannot set the permissions of {}", path, e);
      return false;
    }
  }

  /** Whether the file system refuses shared memory maps, through which LevelDB writes. */
  public static boolean lacksSharedMaps(Path directory) {
    if (WINDOWS) {
      return false; // Windows has them, and could not delete the mapped probe file
    }
    Path probe = directory.resolve("levee.map");
    try {
      return UninterruptibleIo.call(() -> !canMap(probe));
    } catch (IOException e) {
      log.debug("Cannot create {}, so memory maps are assumed to work", probe, e);
      return false;
    }
  }

  private static boolean canMap(Path probe) throws IOException {
    try (FileChannel file = FileChannel.open(probe, CREATE, READ, WRITE, DELETE_ON_CLOSE)) {
      file.write(ByteBuffer.allocate(1), 0);
      try {
        file.map(FileChannel.MapMode.READ_WRITE, 0, 1);
        return true;
      } catch (IOException e) {
        if (!file.isOpen()) {
          throw e; // interrupted
        }
        log.debug("Cannot map {}", probe, e);
        return false;
      }
    }
  }

  /**
   * Whether {@code file} is the name under which a network client keeps a deleted file while a
   * program has it open. Until then it can be neither deleted nor moved on that host.
   */
  public static boolean isDeletedWhileOpen(Path file) {
    return DELETED_WHILE_OPEN.matcher(file.getFileName().toString()).matches();
  }

  /**
   * Lets this host open a file that it had open under another name when it lost its SMB session.
   * Samba remembers that name for the file's lease key, and refuses the key with any other. Linux
   * keeps the key while it caches the file, but makes a new one when it creates an uncached name.
   *
   * <p>This process must not have the file locked.
   */
  static void renewStaleLease(Path file) throws IOException {
    if (!Files.isRegularFile(file, NOFOLLOW_LINKS)) {
      return;
    }
    try {
      Files.newByteChannel(file, READ).close();
    } catch (NoSuchFileException | AccessDeniedException e) {
      log.debug("Cannot open {}, which its reader reports if it is needed", file, e);
    } catch (FileSystemException refusal) {
      log.debug("Asking for a new lease on {}", file, refusal);
      Path link = file.resolveSibling("levee.lease");
      Files.deleteIfExists(link);
      if (tryHardLink(link, file)) {
        Files.newByteChannel(link, CREATE, WRITE).close();
        Files.delete(link);
      }
    }
  }

  /** Makes an NFS client notice the names that other hosts have changed in {@code directory}. */
  @SuppressWarnings("StreamResourceLeak") // closed at once
  public static void refresh(Path directory) throws IOException {
    Files.newDirectoryStream(directory).close();
  }
}
