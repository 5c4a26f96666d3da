package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.Epoch;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How an opening names its files, and how it reports errors about them.
 *
 * @param directory the name that users know
 * @param epoch empty for a read-only opening
 */
record StoreLocation(Path directory, Optional<Epoch> epoch) {

  /** The directory of the log and the index, as users know it. */
  Path files() {
    return epoch.map(Epoch::files).orElse(directory);
  }

  boolean isOnNetwork() {
    return epoch.filter(Epoch::isOnNetwork).isPresent();
  }

  /** As {@link Epoch#confirm}. Call it between a sync and the confirmation of its commits. */
  void confirm() throws IOException {
    if (epoch.isPresent()) {
      epoch.get().confirm();
    }
  }

  /** The name to reach files by. It stops working when another process takes the store over. */
  Path fencedPath() {
    return epoch.map(Epoch::fencedPath).orElse(directory);
  }

  /** Refuses with {@code TAKEN_OVER} if another process has opened the store since. */
  void requireOwned() {
    epoch.ifPresent(Epoch::requireCurrent);
  }

  /** The error's message, with the file names that users know. */
  String plain(Exception e) {
    boolean onlyAFileName = e instanceof FileSystemException failed && failed.getReason() == null;
    String message = onlyAFileName || e.getMessage() == null ? e.toString() : e.getMessage();
    return message.replace(fencedPath().toString(), files().toString());
  }

  /** {@code TAKEN_OVER} if that is the cause of {@code failure}; otherwise {@code failure}. */
  EngineException explain(EngineException failure) {
    return epoch.map(current -> current.explain(failure)).orElse(failure);
  }

  EngineException failure(Code code, String what, IOException e) {
    return explain(new EngineException(code, what + plain(e), e));
  }
}
