package io.levee.cli.admin;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.attribute.PosixFilePermission.OWNER_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;

import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DirectoryLock;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The user and group that a store's files should have.
 *
 * @param fileMode the permissions of the store's files, if there is a store to take them from
 * @param directoryMode the same for directories
 */
record FileOwner(
    UserPrincipal user,
    GroupPrincipal group,
    Optional<Set<PosixFilePermission>> fileMode,
    Optional<Set<PosixFilePermission>> directoryMode) {

  private static final String ROOT = "root";

  static boolean runsAsRoot() {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("unix")
        && ROOT.equals(System.getProperty("user.name"));
  }

  static boolean isRoot(UserPrincipal user) {
    return user.getName().equals(ROOT);
  }

  /** The owner of the first of {@code paths} that exists and is not root's. */
  static Optional<FileOwner> firstOf(List<Path> paths) throws IOException {
    for (Path path : paths) {
      Optional<FileOwner> owner = Files.exists(path) ? of(path) : Optional.empty();
      if (owner.isPresent()) {
        return owner;
      }
    }
    return Optional.empty();
  }

  /** A store's files come first: its directory may be a mount point that belongs to root. */
  private static Optional<FileOwner> of(Path path) throws IOException {
    PosixFileAttributes directory = Files.readAttributes(path, PosixFileAttributes.class);
    Optional<Path> sample = storeFile(path).or(() -> storeFile(path.resolve(BrokerLayout.STORE)));
    if (sample.isPresent()) {
      PosixFileAttributes file =
          Files.readAttributes(sample.get(), PosixFileAttributes.class, NOFOLLOW_LINKS);
      if (!isRoot(file.owner())) {
        return Optional.of(
            new FileOwner(
                file.owner(),
                file.group(),
                Optional.of(file.permissions()),
                Optional.of(directory.permissions())));
      }
    }
    return Optional.of(directory)
        .filter(found -> !isRoot(found.owner()))
        .map(found ->
            new FileOwner(found.owner(), found.group(), Optional.empty(), Optional.empty()));
  }

  /** The lock file, which no opening replaces, or another file that only a store has. */
  static Optional<Path> storeFile(Path directory) {
    return List.of(DirectoryLock.FILE, "FORMAT-2").stream()
        .map(directory::resolve)
        .filter(file -> Files.isRegularFile(file, NOFOLLOW_LINKS))
        .findFirst();
  }

  /**
   * Changes the user last, so that an interrupted change is repeated by the next command.
   *
   * @param guard whether the current mode protects a copy, and may only become stricter
   */
  void take(PosixFileAttributeView view, PosixFileAttributes current, boolean guard)
      throws IOException {
    Set<PosixFilePermission> mode = EnumSet.noneOf(PosixFilePermission.class);
    mode.addAll((current.isDirectory() ? directoryMode : fileMode).orElse(current.permissions()));
    if (guard) {
      mode.retainAll(current.permissions());
    }
    mode.addAll(List.of(OWNER_READ, OWNER_WRITE));
    if (current.isDirectory()) {
      mode.add(OWNER_EXECUTE);
    }
    if (!mode.equals(current.permissions())) {
      view.setPermissions(mode);
    }
    view.setGroup(group);
    view.setOwner(user);
  }
}
