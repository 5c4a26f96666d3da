package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.limit.CommitPart;
import io.levee.store.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.broker.SuppressReplyException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches one destination's removals that the broker makes itself, often thousands in a row at
 * expiry or purge, and the dead letters that replace them. Waking the committing thread for each
 * would cost more than writing it, so they are collected for a moment and committed together. A
 * read or a send submits the batch first.
 */
final class DroppedMessages {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final int MOST = 256;
  private static final long MOST_BYTES = 1 << 20;

  /** On two cores, the default executor starts a thread for each task. */
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, SendPath.UPDATERS);

  private final OneWayAcks acknowledgements;
  private final Consumer<Position> whenHeld;
  private final List<CommitPart> gathered = new ArrayList<>();
  private long bytes;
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
    if (gather(acknowledgements.removal(position, whenHeld), 0)) {
      writeAll();
    }
  }

  /** Adds a message and its dead letters to the next batch, which always ends {@code sends}. */
  synchronized void add(DeadLetterSends sends) {
    if (gather(sends, sends.bytes())) {
      writeIfPossible();
    }
  }

  /** Returns whether the batch is full. */
  private boolean gather(CommitPart removal, long removalBytes) {
    gathered.add(removal);
    bytes += removalBytes;
    any = true;
    if (!expected) {
      expected = true;
      SOON.execute(this::writeSoon);
    }
    return gathered.size() >= MOST || bytes >= MOST_BYTES;
  }

  /** Plain removals wait for an unavailable store. Dead letters end, since a consumer may wait. */
  private void writeAll() throws IOException {
    bytes = 0;
    try {
      acknowledgements.drop(List.copyOf(gathered));
    } catch (IOException | SuppressReplyException e) {
      gathered.stream().filter(DeadLetterSends.class::isInstance).forEach(each -> each.ended(e));
      gathered.removeIf(DeadLetterSends.class::isInstance);
      throw e;
    }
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
