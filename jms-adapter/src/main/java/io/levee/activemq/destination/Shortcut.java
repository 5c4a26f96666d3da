package io.levee.activemq.destination;

import io.levee.store.Position;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.command.Message;

/** Takes a queue's new message past its backlog to a consumer, before the cursor gets it. */
public interface Shortcut {

  /** Accepts a send that is not stored yet, so that its message can be acknowledged. */
  interface Acceptance {
    /** Returns false if the queue was removed. */
    boolean accept() throws IOException;
  }

  /** Whether {@link #dispatch} is likely to succeed. Does not wait for the queue's dispatch. */
  boolean isWanted(Message message);

  /**
   * Runs {@code send} and dispatches the message, or returns false and has done neither.
   *
   * @param position is done, or completes on the committing thread before a page has the message
   */
  boolean dispatch(Message message, CompletableFuture<Position> position, Acceptance send)
      throws IOException;
}
