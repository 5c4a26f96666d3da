package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.leveldb.archive.write.TimelineKey;
import io.levee.leveldb.archive.write.ToolStamps;
import io.levee.leveldb.commit.Committer;
import io.levee.leveldb.edit.ArchiveHint;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.Internal;
import io.levee.store.StoreException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a store from ending its archive by accident. A store has an archive if its last commit was
 * stamped for one, which every node of a cluster sees. A restore leaves the stamp out.
 *
 * <p>The store does not resume the archive by itself: it may be a copy of the original's files.
 */
@Internal
public final class ArchiveSwitch {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final byte[] HEAD = Keys.store(HeadRecord.NAME);

  private ArchiveSwitch() {}

  /**
   * Returns why the store must not start with the archive settings in {@code options}. It changes
   * nothing, so a read-only engine of a stopped store gives the same answer.
   *
   * @param directory the store's, if it has one of its own
   */
  public static Optional<String> refusal(
      Engine engine, StoreOptions options, Optional<Path> directory) {
    if (options.archive().isPresent()
        || options.endsArchive()
        || ToolStamps.arePossible(engine) // the next opening archives a tool's commits
        || stampedHead(engine).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        ("The store%s has an archive%s, but none is configured. Set it again. To switch it off,"
                + " as you must for a copy of the store's files, start once with"
                + " archiveDirectory=none (LEVEE_ARCHIVE_DIRECTORY, levee.archive.directory,"
                + " --archive, the chart's archive.switchOff), or with StoreOptions.withoutArchive().")
            .formatted(
                directory.map(path -> " in " + path).orElse(""),
                directory.flatMap(ArchiveHint::read).map(path -> " in " + path).orElse("")));
  }

  /** Throws the {@link #refusal}, if there is one. */
  public static void require(Engine engine, StoreOptions options, Optional<Path> directory) {
    Optional<String> refusal = refusal(engine, options, directory);
    if (refusal.isPresent()) {
      throw new StoreException(StoreException.Code.DIRECTORY_UNUSABLE, refusal.get());
    }
  }

  /**
   * Ends the archive with an empty commit that has no stamp. Returns false if there was none. Call
   * it before the store's writer starts.
   */
  static boolean switchOff(Engine engine) {
    Optional<HeadRecord> head = stampedHead(engine);
    if (head.isPresent()) {
      Committer.commitNothing(engine, head.get());
      log.info(
          "The archive is switched off. It gets no commit after {}.", head.get().commitNumber());
    }
    return head.isPresent();
  }

  private static Optional<HeadRecord> stampedHead(Engine engine) {
    return engine
        .get(HEAD)
        .map(value -> HeadRecord.fromBytes(HEAD, value))
        .filter(head -> TimelineKey.isStamped(engine, head.commitNumber()));
  }
}
