package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.log.LogRecovery;
import io.levee.leveldb.engine.log.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state of a store at open: the index's checkpoint, and the log after it replayed into an
 * overlay. Reading it changes no file.
 *
 * <p>An index that lost its newest writes has an older checkpoint. Replay then either restores
 * everything, or needs a segment that has since been freed. In that case the open fails, even if it
 * tolerates damage.
 *
 * @param damage the missing or truncated segments that were tolerated
 */
record RecoveredState(
    Checkpoint checkpoint, LogRecovery log, Overlay overlay, List<String> damage) {

  static RecoveredState read(
      Path directory, IndexReader index, boolean wasClosed, boolean toleratesDamage)
      throws IOException {
    Overlay overlay = new Overlay();
    Optional<Checkpoint> stored = Checkpoint.read(index, directory);
    Optional<String> lostWrites = LostIndexWrites.find(directory, stored);
    if (lostWrites.isPresent()) {
      throw new EngineException(Code.CORRUPT, lostWrites.get());
    }
    LogRecovery log =
        stored.isPresent()
            ? LogRecovery.after(directory, stored.get().storeId(), stored.get().position(), overlay)
            : LogRecovery.fromStart(directory, overlay);
    overlay.publish();
    Checkpoint checkpoint = stored.orElseGet(() -> new Checkpoint(log.storeId()));
    List<String> damage = new ArrayList<>();
    for (Map.Entry<Long, String> lost : lostSegments(directory, checkpoint, log).entrySet()) {
      String loss = lost.getValue();
      // After a power cut, the tail does not show how far the newest segment went.
      if (!wasClosed && log.segments().tailMap(lost.getKey() + 1).isEmpty()) {
        throw new EngineException(
            Code.CORRUPT, loss + ", and may have held later commits; put it back if you can");
      }
      if (!toleratesDamage) {
        throw new EngineException(
            Code.CORRUPT,
            loss
                + "; put it back, or set skipDamagedMessages to open the store without the"
                + " messages in it");
      }
      damage.add(loss + ". The messages in this segment are unreadable.");
    }
    if (!wasClosed && log.uncheckedEnd().isPresent()) {
      throw new EngineException(
          Code.CORRUPT,
          log.uncheckedEnd().get()
              + " and the store was not closed, so its log may have lost confirmed commits. Put the"
              + " file back if you can, or run 'levee repair' to go on with what the log holds");
    }
    return new RecoveredState(checkpoint, log, overlay, damage);
  }

  /** The state of a store that is being created. */
  static RecoveredState empty(Path directory) throws IOException {
    Overlay overlay = new Overlay();
    LogRecovery log = LogRecovery.fromStart(directory, overlay);
    return new RecoveredState(new Checkpoint(log.storeId()), log, overlay, List.of());
  }

  private static Map<Long, String> lostSegments(
      Path directory, Checkpoint checkpoint, LogRecovery log) throws IOException {
    Map<Long, String> lost = new TreeMap<>();
    for (Map.Entry<Long, Checkpoint.Usage> segment : checkpoint.segments().entrySet()) {
      Path file = log.segments().get(segment.getKey());
      long length = segment.getValue().length();
      if (file == null) {
        lost.put(
            segment.getKey(),
            SegmentFiles.path(directory, segment.getKey())
                + " belongs to the store and is missing");
      } else if (Files.size(file) < length) {
        lost.put(
            segment.getKey(), file + " has " + Files.size(file) + " bytes instead of " + length);
      }
    }
    return lost;
  }

  /** The length of each segment's file; 0 if it is gone. After a kill, it includes unused space. */
  Map<Long, Long> fileLengths() {
    Map<Long, Long> lengths = new HashMap<>();
    log.segments().forEach((segment, file) -> lengths.put(segment, file.toFile().length()));
    return lengths;
  }

  /** Returns the segments that the checkpoint no longer lists, and that a crash left undeleted. */
  List<Long> deadSegments() {
    return log.segments().headMap(checkpoint.position().segment()).keySet().stream()
        .filter(segment -> !checkpoint.segments().containsKey(segment))
        .toList();
  }
}
