package io.levee.leveldb.archive.write;

import io.levee.engine.Engine;
import io.levee.leveldb.commit.BatchStamps;
import io.levee.leveldb.engine.log.LogHistory;
import java.time.InstantSource;

/**
 * Keeps a tool's commits on the timeline of a stopped store. The next opening with the archive
 * copies them, as it copies those of a killed process.
 */
public final class ToolStamps {

  private ToolStamps() {}

  /** Whether the engine keeps its log for an archive, so that a tool's commits can reach it. */
  public static boolean arePossible(Engine engine) {
    return engine.service(LogHistory.class).isPresent();
  }

  /** Stamps only if the engine keeps its log, and the store's last commit was stamped too. */
  public static BatchStamps of(Engine engine, long commitNumber, InstantSource clock) {
    var last =
        engine
            .service(LogHistory.class)
            .flatMap(kept -> TimelineKey.read(engine))
            .filter(stamp -> stamp.commit().number() == commitNumber);
    return last.isPresent()
        ? new Stamper(last, commitNumber, last.get().writer(), clock)
        : BatchStamps.NONE;
  }
}
