package io.levee.activemq.lifecycle;

import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.engine.StartState;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/** The line that a broker logs once its store is open. Reads no message. */
final class StartLine {

  private StartLine() {}

  static String of(Path storeDirectory, MessageStore store, boolean rewritten) {
    String version = StartLine.class.getPackage().getImplementationVersion();
    Optional<StartState> state =
        store instanceof LevelDbMessageStore files
            ? AdapterHooks.startState(files)
            : Optional.empty();
    return "The store in "
        + storeDirectory
        + " is open, "
        + store.status().diskBytes()
        + " bytes on disk."
        + " Levee: "
        + Objects.requireNonNullElse(version, "unknown")
        + ", index: "
        + state.map(found -> found.index().toString()).orElse("unknown")
        + ", messages: "
        + store.destinations().stream().mapToLong(DestinationInfo::messageCount).sum()
        + ", in-doubt XA branches: "
        + store.metrics().branchesInDoubt()
        + ", last stop: "
        + state.filter(found -> !rewritten).map(StartLine::lastStop).orElse("unknown");
  }

  private static String lastStop(StartState state) {
    return switch (state.lastStop()) {
      case NONE -> "none (new store)";
      case CLEAN -> "clean";
      case UNCLEAN -> "not clean";
    };
  }
}
