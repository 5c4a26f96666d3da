package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.leveldb.archive.write.ArchivePresence;
import io.levee.leveldb.archive.write.TimelineKey;
import io.levee.leveldb.archive.write.ToolStamps;
import io.levee.leveldb.commit.Committer;
import io.levee.leveldb.edit.ArchiveHint;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.session.EditEndpoint;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.Internal;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a store from ending or leaving its archive by accident. A store has an archive if its last
 * commit was stamped for one, which every node of a cluster sees, and a restore or a repair keeps.
 *
 * <p>The store does not resume the archive by itself: it may be a copy of the original's files.
 */
@Internal
public final class ArchiveSwitch {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final byte[] HEAD = Keys.store(HeadRecord.NAME);

  /** The file with which an operator switches the archive off. */
  private static final String REQUEST = "levee.archive-off";

  private ArchiveSwitch() {}

  /**
   * Returns why the store must not start with the archive settings in {@code options}. It changes
   * nothing, so a read-only engine of a stopped store gives the same answer.
   *
   * @param directory the store's, if it has one of its own
   */
  public static Optional<String> refusal(
      Engine engine, StoreOptions options, Optional<Path> directory) {
    if (stampedHead(engine).isEmpty()) {
      return Optional.empty();
    }
    Optional<Path> home = home(engine, directory);
    String known =
        "The store%s has an archive%s, but "
            .formatted(
                home.map(path -> " in " + path).orElse(""),
                home.flatMap(ArchiveHint::read).map(path -> " in " + path).orElse(""));
    if (options.archive().isPresent()) {
      Path archive = options.archive().get().directory();
      return home.flatMap(path -> ArchivePresence.objection(engine, path, archive))
          .map(known::concat);
    }
    if (ToolStamps.arePossible(engine) // the next opening archives a tool's commits
        || isAskedToEnd(engine, options, directory)) {
      return Optional.empty();
    }
    return Optional.of(
        known
            + "none is configured. A restored or copied store inherits that need. Configure an"
            + " archive. To stop archiving instead, start once with archiveDirectory=none, the"
            + " chart's archive.switchOff or StoreOptions.withoutArchive()"
            + home.map(path -> ", or create the empty file " + request(path)).orElse("."));
  }

  /**
   * Throws the {@link #refusal}, if there is one. Otherwise deletes a request to switch off that
   * has no effect now, so that it cannot excuse a later mistake.
   */
  public static void require(Engine engine, StoreOptions options, Optional<Path> directory) {
    Optional<String> refusal = refusal(engine, options, directory);
    if (refusal.isPresent()) {
      throw new StoreException(StoreException.Code.DIRECTORY_UNUSABLE, refusal.get());
    }
    if (options.archive().isPresent()
        && directory.filter(ArchiveSwitch::deleteRequest).isPresent()) {
      log.warn(
          "Deleted {}. The archive stays on, because one is still configured.",
          request(directory.get()));
    }
  }

  /**
   * Ends the archive if that is asked for, with an empty commit that has no stamp. Returns whether
   * it wrote that commit. Call it before the store's writer starts.
   */
  static boolean switchOffIfAsked(Engine engine, StoreOptions options, Optional<Path> directory) {
    if (!isAskedToEnd(engine, options, directory)) {
      return false;
    }
    Optional<HeadRecord> head = stampedHead(engine);
    if (head.isPresent()) {
      Committer.commitNothing(engine, head.get());
      log.info(
          "The archive is switched off. It gets no commit after {}.", head.get().commitNumber());
    }
    home(engine, directory).ifPresent(ArchiveSwitch::deleteRequest);
    return head.isPresent();
  }

  /** An engine that keeps its log has an archive, or is a tool's. */
  private static boolean isAskedToEnd(
      Engine engine, StoreOptions options, Optional<Path> directory) {
    return options.endsArchive()
        || (options.archive().isEmpty()
            && !ToolStamps.arePossible(engine)
            && home(engine, directory).filter(path -> Files.exists(request(path))).isPresent());
  }

  private static Optional<Path> home(Engine engine, Optional<Path> directory) {
    return directory.or(() -> engine.service(EditEndpoint.class).map(EditEndpoint::directory));
  }

  /** Beside the store of a broker, service or node: a leader's copy may replace that directory. */
  private static Path request(Path store) {
    Path path = store.toAbsolutePath().normalize();
    return path.endsWith(BrokerLayout.STORE) ? path.resolveSibling(REQUEST) : path.resolve(REQUEST);
  }

  private static boolean deleteRequest(Path store) {
    try {
      return Files.deleteIfExists(request(store));
    } catch (IOException e) {
      log.warn("Cannot delete {}: {}. Delete it yourself.", request(store), e.toString());
      return false;
    }
  }

  private static Optional<HeadRecord> stampedHead(Engine engine) {
    return engine
        .get(HEAD)
        .map(value -> HeadRecord.fromBytes(HEAD, value))
        .filter(head -> TimelineKey.isStamped(engine, head.commitNumber()));
  }
}
