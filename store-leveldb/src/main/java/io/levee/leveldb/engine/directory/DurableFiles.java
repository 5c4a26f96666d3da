package io.levee.leveldb.engine.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Forces to stable storage what LevelDB 1.13 leaves in memory: the file {@code CURRENT}, and the
 * entries of files in their directory.
 *
 * <p>An {@code fsync} works on whatever descriptor of the file or directory it is given, so ours
 * covers what LevelDB wrote.
 */
public final class DurableFiles {

  /** Opens no directory, and forces no file that is open for reading; elsewhere both work. */
  public static final boolean WINDOWS = System.getProperty("os.name").startsWith("Windows");

  private DurableFiles() {}

  /** What every open of LevelDB has written anew: its manifest, and the name of it. */
  public static void forceRoots(Path directory) throws IOException {
    Path current = directory.resolve("CURRENT");
    force(directory.resolve(Files.readString(current, ISO_8859_1).strip()));
    force(current);
    force(directory);
  }

  public static void force(Path path) throws IOException {
    if (!WINDOWS || !Files.isDirectory(path)) {
      try (AsynchronousFileChannel file = openToForce(path, WINDOWS ? WRITE : READ)) {
        file.force(true);
      }
    }
  }

  /**
   * A channel whose force no interrupt ends. Another kind would be closed by one, also after the
   * disk has failed; and of that the system tells only who asks first.
   */
  public static AsynchronousFileChannel openToForce(Path path, OpenOption option)
      throws IOException {
    return AsynchronousFileChannel.open(path, option);
  }

  /** Forces a directory that this process may not be allowed to read. */
  public static boolean forceIfPossible(Path directory) {
    try {
      force(directory);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the entries of {@code directory}, sorted. */
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Deletes a file or a directory tree if it exists. Follows no symbolic link, and does not sync.
   */
  public static void deleteTree(Path root) throws IOException {
    try {
      if (Files.isDirectory(root, NOFOLLOW_LINKS)) {
        for (Path entry : list(root)) {
          deleteTree(entry);
        }
      }
      Files.delete(root);
    } catch (NoSuchFileException e) {
      // It is already gone.
    }
  }
}
