package io.levee.cli.transfer;

import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.activemq.util.IOHelper;

/**
 * A file or directory that is written under the name {@code TARGET.partial}, and gets its own name
 * only when it is complete and durable. Closing it before that deletes it.
 */
final class StagedOutput implements Closeable {

  private final Path target;
  private final Path partial;
  private boolean created;

  /** Refuses a target that has content, or that is inside the store. */
  StagedOutput(Path name, boolean directory, Path store) throws IOException {
    Path absolute = name.toAbsolutePath().normalize();
    if (absolute.getParent() == null || !Files.isDirectory(absolute.getParent())) {
      throw new IOException(
          "Cannot write " + name + ": its parent directory does not exist. Create it first.");
    }
    target =
        Files.exists(absolute)
            ? absolute.toRealPath()
            : absolute.getParent().toRealPath().resolve(absolute.getFileName());
    partial = target.resolveSibling(target.getFileName() + ".partial");
    if (target.startsWith(store.toRealPath())) {
      throw new IOException(name + " is inside the store. Choose a path outside " + store + ".");
    }
    if (Files.exists(target)) {
      requireEmpty(name, directory);
    }
  }

  private void requireEmpty(Path name, boolean directory) throws IOException {
    if (Files.exists(target.resolve("copied-to-levee"))) {
      throw new IOException(
          name
              + " is the KahaDB directory from before the migration, and its messages are outdated. Choose a new directory.");
    }
    if (Files.isDirectory(target) != directory) {
      throw new IOException(
          name
              + (directory
                  ? " is not a directory."
                  : " is a directory. Name a file, or use --kahadb."));
    }
    if (!directory && Files.size(target) > 0) {
      throw new IOException(name + " already exists. Delete it, or choose another name.");
    }
    if (directory) {
      try (Stream<Path> files = Files.list(target)) {
        if (files.findAny().isPresent()) {
          throw new IOException(name + " is not empty. Choose a new directory.");
        }
      }
      if (!Files.getFileStore(target).equals(Files.getFileStore(target.getParent()))) {
        throw new IOException(name + " is a mount point. Name a new directory inside it.");
      }
    }
  }

  Path target() {
    return target;
  }

  Path partial() {
    return partial;
  }

  /** Creates the partial file or directory. */
  void create(boolean directory) throws IOException {
    try {
      if (directory) {
        Files.createDirectory(partial);
      } else {
        Files.createFile(partial);
      }
      created = true;
    } catch (FileAlreadyExistsException e) {
      throw new IOException(
          partial
              + " exists: another export is running or was interrupted. Delete it if none is running.",
          e);
    } catch (AccessDeniedException e) {
      throw new IOException("Cannot write to " + partial.getParent() + ": permission denied.", e);
    }
  }

  /** Syncs everything and renames it. */
  void publish() throws IOException {
    try (Stream<Path> files = Files.walk(partial)) {
      for (Path file : files.toList()) {
        DurableFiles.force(file);
      }
    }
    if (Files.exists(target)) {
      keepPermissions();
      Files.delete(target);
    }
    Files.move(partial, target);
    created = false;
    DurableFiles.force(target.getParent());
  }

  /** An operator may have prepared the empty target to restrict who can read the messages. */
  private void keepPermissions() throws IOException {
    if (target.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(partial, Files.getPosixFilePermissions(target));
    }
  }

  @Override
  public void close() throws IOException {
    if (created && !IOHelper.deleteFile(partial.toFile())) {
      throw new IOException("Cannot delete the incomplete " + partial);
    }
  }
}
