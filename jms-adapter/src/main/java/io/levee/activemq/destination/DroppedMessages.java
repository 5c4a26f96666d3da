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
 * Batches one destination's removals that the broker makes itself, often thousands in a row at
 * expiry or purge. Waking the committing thread for each would cost more than writing it, so they
 * are collected for a moment and committed together. A read or a send submits the batch first.
 */
final class DroppedMessages {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final int MOST = 64;
  private static final Executor SOON = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  private final OneWayAcks acknowledgements;
  private final Consumer<Position> whenHeld;
  private final List<Position> gathered = new ArrayList<>();
  private volatile boolean any;
  private boolean expected; // a delayed write is scheduled

  /** Calls {@code whenHeld} for each dropped message that a prepared branch holds. */
  DroppedMessages(OneWayAcks acknowledgements, Consumer<Position> whenHeld) {
    this.acknowledgements = acknowledgements;
    this.whenHeld = whenHeld;
  }

  /**
   * Adds a message to the next batch of removals.
   *
   * @throws IOException if the store is unavailable; the message is then still stored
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
   * Submits the batch. Called before a read, and before a send that might store a dropped message
   * again. If the store is unavailable, a later removal reports that.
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
