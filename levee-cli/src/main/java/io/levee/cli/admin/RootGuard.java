package io.levee.cli.admin;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Keeps root from writing another user's store, whose broker could not open root's files. */
public final class RootGuard {

  private static final String ROOT = "root";

  /** Root must run the command as another user. */
  public static final class WrongUserException extends IOException {

    private static final long serialVersionUID = 1L;

    private final String owner;

    private WrongUserException(Path path, String owner) {
      super(
          ("%s belongs to user %s, who could not use files that root writes there. Nothing was"
                  + " changed. Run the command as that user:")
              .formatted(path, owner));
      this.owner = owner;
    }

    /** Returns the line that runs {@code levee} with {@code arguments} as the owner. */
    public String sudoLine(List<String> arguments) {
      // The launcher passes its path, because sudo has a PATH of its own.
      String launcher = System.getProperty("levee.launcher", "levee");
      return "sudo -u %s %s %s"
          .formatted(
              PlainText.quote(owner.matches("\\d+") ? "#" + owner : owner),
              PlainText.quote(launcher),
              arguments.stream().map(PlainText::quote).collect(Collectors.joining(" ")));
    }
  }

  private RootGuard() {}

  /**
   * Call it before a store is created or changed in {@code directory}. If that is missing, its
   * nearest parent counts.
   *
   * @throws WrongUserException if this process is root's, and the place is not
   */
  public static void requireOwn(Path directory) throws IOException {
    if (!runsAsRoot()) {
      return;
    }
    Path place = directory.toAbsolutePath();
    while (!Files.exists(place)) {
      place = place.getParent();
    }
    String owner = owner(place);
    if (!owner.equals(ROOT)) {
      throw new WrongUserException(place, owner);
    }
  }

  /**
   * The same for a backup of {@code store} that belongs to the store's user. Any other may be
   * root's own, on a mount that maps root to another user.
   */
  public static void requireOwnBackup(Path backup, Path store) throws IOException {
    if (runsAsRoot()
        && Files.exists(backup)
        && Files.exists(store)
        && owner(backup).equals(owner(store))) {
      requireOwn(backup);
    }
  }

  private static String owner(Path place) throws IOException {
    // No opening replaces the lock file, and the directory may be a mount point of root's.
    Path lock = BrokerLayout.storeIn(place).resolve(DirectoryLock.FILE);
    return Files.getOwner(Files.isRegularFile(lock, NOFOLLOW_LINKS) ? lock : place).getName();
  }

  private static boolean runsAsRoot() {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("unix")
        && ROOT.equals(System.getProperty("user.name"));
  }
}
