package io.levee.leveldb.archive.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Tells whose stores an archive holds, from the bases' manifests. Lists no commit files. */
public final class ArchivedBrokers {

  private ArchivedBrokers() {}

  /**
   * Whether {@code archive}, which may be missing, has a base of the broker {@code name}.
   *
   * @throws IOException if it has none that is readable, but one that is not
   */
  public static boolean includes(Path archive, String name) throws IOException {
    IOException unreadable = null;
    for (Path store : Layout.stores(archive)) {
      for (Path run : Layout.list(store)) {
        for (ArchiveFile file : RunFiles.list(run)) {
          try {
            if (file.kind() == ArchiveFile.Kind.BASE
                && Base.open(file).manifest().broker().equals(Optional.of(name))) {
              return true;
            }
          } catch (IOException e) {
            unreadable = e;
          }
        }
      }
    }
    if (unreadable != null) {
      throw unreadable;
    }
    return false;
  }
}
