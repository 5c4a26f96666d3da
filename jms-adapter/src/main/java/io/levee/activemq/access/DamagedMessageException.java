package io.levee.activemq.access;

import io.levee.leveldb.damage.DamagedRecords.Damaged;
import io.levee.store.Bytes;
import io.levee.store.Position;
import java.io.IOException;
import java.util.Optional;

/**
 * One message or job cannot be read, and the rest of the store works. It is logged already, and the
 * text has the command that sets it aside.
 */
public final class DamagedMessageException extends IOException {

  private static final long serialVersionUID = 1L;

  private final transient PausedDestinations.Pause pause;

  DamagedMessageException(String message, Throwable cause, PausedDestinations.Pause pause) {
    super(message, cause);
    this.pause = pause;
  }

  /** Present for a message of a queue or JMS topic. */
  public Optional<Position> position() {
    return damaged().position();
  }

  /** The key in its collection, for a job. */
  public Optional<Bytes> item() {
    return damaged().item();
  }

  /** Its ordinal in the prepared branch, for a message that the branch sends. */
  public Optional<Integer> operation() {
    return damaged().operation();
  }

  private Damaged damaged() {
    return pause.damaged();
  }

  PausedDestinations.Pause pause() {
    return pause;
  }
}
