package io.levee.leveldb.visible;

import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.Position;

/**
 * Follows the changes to queues. The publisher calls it before the commit returns, so it must be
 * quick and must not throw. Except in {@link #beforeVisible}, the change is visible by then.
 */
public interface QueueObserver {

  /**
   * Called for each key of a confirmed batch, before the batch is visible. A receiver that sees
   * that no retry is due any more must already find the messages whose wait has ended.
   */
  void beforeVisible(byte[] key, boolean deleted);

  /** The counters of a destination have changed, or it was removed. */
  void destinationChanged(DestinationView view);

  /** The branch that held this message has committed or rolled back. */
  void holdReleased(Position position);

  /** Called for each key of a batch, after the other notifications. */
  void keyWritten(byte[] key, boolean deleted);

  /** The store has failed or is closing. May be called on any thread. */
  void storeStopped();
}
