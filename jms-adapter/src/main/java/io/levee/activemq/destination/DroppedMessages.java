package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of one destination that the broker drops by itself: thousands in a row when they
 * have expired, or a queue is purged. To wake the committing thread for each takes longer than to
 * write it, so they are gathered for a moment and written together. Who reads, or stores something,
 * has them written first.
 */
final class DroppedMessages {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final int MOST = 64;
  private static final Executor SOON = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  private final OneWayAcks acknowledgements;
  private final Consumer<Position> whenHeld;
  private final List<Position> gathered = new ArrayList<>();
  private volatile boolean any;
  private boolean expected; // somebody comes soon and writes them

  /** Of one destination; {@code whenHeld} is told of those that a prepared branch has. */
  DroppedMessages(OneWayAcks acknowledgements, Consumer<Position> whenHeld) {
    this.acknowledgements = acknowledgements;
    this.whenHeld = whenHeld;
  }

  /**
   * Takes a message out of the store, soon.
   *
   * @throws IOException when the store does not work; it has the message still
   */
  synchronized void add(Position position) throws IOException {
    gathered.add(position);
    any = true;
    if (gathered.size() >= MOST) {
      writeAll();
    } else if (!expected) {
      expected = true;
      SOON.execute(this::writeSoon);
    }
  }

  private void writeAll() throws IOException {
    acknowledgements.drop(List.copyOf(gathered), whenHeld);
    gathered.clear();
    any = false;
  }

  /**
   * Hands all of them to the store, before it is asked for anything, or has a message again that
   * was dropped. Of a store that does not work the next is told that is dropped.
   */
  void write() {
    if (any) {
      writeIfPossible();
    }
  }

  private synchronized void writeIfPossible() {
    try {
      if (any) {
        writeAll();
      }
    } catch (IOException e) {
      LOG.debug("Cannot delete expired or purged messages yet", e);
    }
  }

  private synchronized void writeSoon() {
    expected = false;
    writeIfPossible();
  }
}
