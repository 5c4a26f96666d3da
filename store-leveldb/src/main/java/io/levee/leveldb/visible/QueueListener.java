package io.levee.leveldb.visible;

import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.Position;

/**
 * Follows the changes to queues. The writer calls it once a change is visible and before the commit
 * returns, so it must be quick and must not throw.
 */
public interface QueueListener {

  /** The counters of a destination have changed, or it was removed. */
  void destinationChanged(DestinationView view);

  /** The branch that held this message has committed or rolled back. */
  void holdReleased(Position position);

  /** Called for each key of a batch, after the two other notifications. */
  void keyWritten(byte[] key, boolean deleted);

  /** The store has failed or is closing. May be called on any thread. */
  void storeStopped();
}
