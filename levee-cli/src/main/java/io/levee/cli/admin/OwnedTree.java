package io.levee.cli.admin;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A file or directory tree in which root's files change owner. Symbolic links in it are neither
 * followed nor changed.
 *
 * @param top the real path of the file or directory
 * @param newParents its parents that were missing
 * @param vacant whether it was missing or empty, so that {@code top} itself changes owner
 * @param whole whether older files of root change owner too. In a store they do, because a killed
 *     command may have left them.
 * @param since when the command began
 */
record OwnedTree(Path top, List<Path> newParents, boolean vacant, boolean whole, Instant since) {

  private static final String LOST_AND_FOUND = "lost+found";

  /** File systems round time stamps down. */
  private static final long CLOCK_MARGIN_SECONDS = 2;

  static OwnedTree at(Path path, Instant began) throws IOException {
    Path top = TargetChecks.resolve(path);
    List<Path> newParents = new ArrayList<>();
    for (Path up = top.getParent(); up != null && !Files.exists(up); up = up.getParent()) {
      newParents.add(up);
    }
    boolean vacant = isVacant(top);
    boolean whole = vacant || FileOwner.storeFile(top).isPresent();
    return new OwnedTree(top, newParents, vacant, whole, began.minusSeconds(CLOCK_MARGIN_SECONDS));
  }

  /** Whether {@code path} is missing or an empty directory. */
  static boolean isVacant(Path path) throws IOException {
    return Files.isDirectory(path) ? TargetChecks.entries(path).isEmpty() : !Files.exists(path);
  }

  void giveTo(FileOwner owner) throws IOException {
    try {
      if (top.getParent() != null) {
        visitFromParent(top, owner, true);
      }
      for (Path parent : newParents) {
        visitFromParent(parent, owner, false);
      }
    } catch (IOException e) {
      throw new IOException(
          "Cannot give the files in %s to user %s (%s). Run: chown -R %2$s:%s %1$s"
              .formatted(top, owner.user().getName(), e, owner.group().getName()),
          e);
    }
  }

  private void visitFromParent(Path path, FileOwner owner, boolean recursive) throws IOException {
    if (Files.exists(path, NOFOLLOW_LINKS)) {
      try (DirectoryStream<Path> parent = Files.newDirectoryStream(path.getParent())) {
        visit(parent, path, owner, recursive);
      }
    }
  }

  /** Works relative to the open parent, so a directory cannot be swapped for a link meanwhile. */
  private void visit(DirectoryStream<Path> parent, Path path, FileOwner owner, boolean recursive)
      throws IOException {
    try {
      PosixFileAttributeView view =
          parent instanceof SecureDirectoryStream<Path> secure
              ? secure.getFileAttributeView(
                  path.getFileName(), PosixFileAttributeView.class, NOFOLLOW_LINKS)
              : Files.getFileAttributeView(path, PosixFileAttributeView.class, NOFOLLOW_LINKS);
      PosixFileAttributes attributes = view.readAttributes();
      if (path.endsWith(LOST_AND_FOUND)) {
        return;
      }
      if (attributes.isDirectory() && recursive) {
        try (DirectoryStream<Path> entries =
            parent instanceof SecureDirectoryStream<Path> secure
                ? secure.newDirectoryStream(path.getFileName(), NOFOLLOW_LINKS)
                : Files.newDirectoryStream(path)) {
          for (Path entry : entries) {
            visit(entries, entry, owner, true);
          }
        }
      }
      if (FileOwner.isRoot(attributes.owner()) && changesOwner(path, attributes)) {
        boolean inOlderStore = whole && !vacant;
        owner.take(
            view, attributes, path.equals(top) || (attributes.isDirectory() && !inOlderStore));
      }
    } catch (NoSuchFileException e) {
      // It was deleted since it was listed, and needs no owner.
    }
  }

  private boolean changesOwner(Path path, PosixFileAttributes attributes) throws IOException {
    if (path.equals(top)) {
      return vacant && (attributes.isDirectory() || attributes.isRegularFile());
    }
    if (attributes.isRegularFile()) {
      // An older file with another hard link also belongs to some other place.
      if ((int) Files.getAttribute(path, "unix:nlink", NOFOLLOW_LINKS) > 1) {
        return isRecent(attributes.lastModifiedTime());
      }
    } else if (!attributes.isDirectory()) {
      return false;
    }
    return whole || isRecent((FileTime) Files.getAttribute(path, "unix:ctime", NOFOLLOW_LINKS));
  }

  private boolean isRecent(FileTime time) {
    return !time.toInstant().isBefore(since);
  }
}
