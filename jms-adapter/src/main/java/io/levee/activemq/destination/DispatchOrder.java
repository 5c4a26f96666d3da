package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.limit.RefusalReports;
import io.levee.store.StoreException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders the dispatches of a topic whose sends submit their commits under its lock, and wait for
 * them outside. They are dispatched in the order of the lock, because the broker sets {@code
 * JMSRedelivered} by the sequence number that a message got there.
 */
final class DispatchOrder {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** An earlier dispatch can fail, or wait for a lock that this one holds. Neither is reported. */
  private static final long MAX_WAIT_MILLIS = 200;

  /** The wait is counted in steps, so that a pause of the whole JVM uses up only one. */
  private static final long STEP_MILLIS = 20;

  private final StoreGate gate;
  private Progress last = new Progress(new CountDownLatch(0));

  DispatchOrder(StoreGate gate) {
    this.gate = gate;
  }

  /**
   * Takes the next turn for a message that is stored or {@code pending}. Call under the topic's
   * lock.
   */
  Send add(ConnectionContext context, Message message, Optional<PendingSend> pending) {
    CompletableFuture<?> commit =
        pending.isPresent() ? pending.get().completion() : CompletableFuture.completedFuture(null);
    Send send = new Send(context, message, commit, last);
    last = send.progress;
    return send;
  }

  /** What the next send waits on. Separate from the send, so that it retains no message. */
  private static final class Progress {
    final CountDownLatch dispatched;
    volatile boolean awaitsTurn;

    Progress(CountDownLatch dispatched) {
      this.dispatched = dispatched;
    }
  }

  /** One message between the topic's lock and the end of its dispatch. */
  final class Send {
    private final ConnectionContext context;
    private final Message message;
    private final CompletableFuture<?> commit;
    private final Progress previous;
    private final Progress progress = new Progress(new CountDownLatch(1));
    private boolean hasTurn;

    private Send(
        ConnectionContext context,
        Message message,
        CompletableFuture<?> commit,
        Progress previous) {
      this.context = context;
      this.message = message;
      this.commit = commit;
      this.previous = previous;
    }

    Message message() {
      return message;
    }

    /** Returns when the message is stored and the previous one is dispatched. */
    void awaitTurn() throws IOException {
      if (hasTurn) {
        return;
      }
      progress.awaitsTurn = true;
      try {
        // First, so that most sends are woken only once and a refused one keeps its place.
        if (!awaitPrevious()) {
          LOG.debug("Dispatching {} before an earlier send to its topic", message.getMessageId());
        }
        commit.join();
      } catch (CompletionException e) {
        end();
        if (!(e.getCause() instanceof StoreException refusal)) {
          throw e;
        }
        IOException failure = gate.translated(refusal);
        RefusalReports.reportIfDeferred(context, message, failure);
        throw failure;
      } finally {
        progress.awaitsTurn = false;
      }
      hasTurn = true;
    }

    /**
     * Returns false if the previous send is stuck. A wait for the disk or for still earlier sends
     * does not count, because it ends by itself.
     */
    private boolean awaitPrevious() {
      try {
        long stuckMillis = 0;
        while (!previous.dispatched.await(STEP_MILLIS, TimeUnit.MILLISECONDS)) {
          boolean endsByItself = previous.awaitsTurn || !commit.isDone();
          stuckMillis = endsByItself ? 0 : stuckMillis + STEP_MILLIS;
          if (stuckMillis > MAX_WAIT_MILLIS) {
            return false;
          }
        }
        return true;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    /** Lets the next send dispatch. */
    void end() {
      progress.dispatched.countDown();
    }
  }
}
