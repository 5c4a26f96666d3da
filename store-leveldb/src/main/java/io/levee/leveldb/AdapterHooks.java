package io.levee.leveldb;

import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.engine.StartState;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.Internal;
import java.util.Optional;

/** What Levee's ActiveMQ adapter needs of a store beyond its API. */
@Internal
public final class AdapterHooks {

  private AdapterHooks() {}

  /**
   * Makes all later writes uninterruptible: an interrupted thread keeps waiting for its write
   * instead of failing with {@code INTERRUPTED}, and keeps its interrupt status. Meant for callers
   * that cannot handle an unknown outcome.
   */
  public static void makeWritesUninterruptible(LevelDbMessageStore store) {
    store.parts.gateway.makeUninterruptible();
  }

  /**
   * Returns what was found when the store's files were opened, or empty if the store is read-only
   * or has no files.
   */
  public static Optional<StartState> startState(LevelDbMessageStore store) {
    return store.parts.engine.service(StartState.class);
  }

  /**
   * Returns whether {@code store} was opened without commits that were visible in {@code earlier},
   * a closed instance of the same store.
   */
  public static boolean lacksCommitsOf(LevelDbMessageStore store, LevelDbMessageStore earlier) {
    return store.parts.lacksCommitsOf(earlier.parts);
  }

  /** Declares a dead-letter queue, also at the disk reserve, without a sync. */
  public static DestinationInfo declareInReserve(
      LevelDbMessageStore store, Destination destination, DestinationOptions options) {
    return store.parts.destinations.declare(destination, options, CommitDurability.BUFFERED, true);
  }

  /** Lets {@code editor} apply the edits of the {@code levee} command. */
  public static void acceptEdits(LevelDbMessageStore store, Editor editor) {
    store.parts.edits.accept(editor);
  }
}
