package io.levee.activemq.topic;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.ack.DeadLetterSends;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.limit.RefusalFilter;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.store.StoreException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.ProducerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the producers of one topic share syncs. A send submits its commit under the topic's lock,
 * and waits for it outside. Sends are dispatched in the order of the lock, because the broker sets
 * {@code JMSRedelivered} by the sequence number that a message got there.
 */
final class SendPipeline {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** After so many sends in a row a producer commits on its own thread, which is faster alone. */
  private static final int SENDS_UNTIL_ALONE = 8;

  /** An earlier dispatch can fail, or wait for a lock that this one holds. Neither is reported. */
  private static final long MAX_WAIT_MILLIS = 200;

  private final DestinationStore store;
  private CountDownLatch lastDispatched = new CountDownLatch(0);
  private ProducerId lastProducer;
  private int sendsInARow;

  SendPipeline(DestinationStore store) {
    this.store = store;
  }

  /** Stores {@code message}, or submits its commit. Call under the topic's lock. */
  Send add(ConnectionContext context, Message message) throws IOException {
    CompletableFuture<?> commit = CompletableFuture.completedFuture(null);
    if (!isAlone(message.getProducerId()) && mayWaitLater(context, message)) {
      commit = submit(context, message);
    } else {
      store.addMessage(context, message);
    }
    Send send = new Send(context, message, commit, lastDispatched);
    lastDispatched = send.dispatched;
    return send;
  }

  private boolean isAlone(ProducerId producer) {
    boolean same = lastProducer != null && lastProducer.equals(producer);
    sendsInARow = same ? Math.min(sendsInARow + 1, SENDS_UNTIL_ALONE) : 0;
    lastProducer = producer;
    return sendsInARow == SENDS_UNTIL_ALONE;
  }

  private boolean mayWaitLater(ConnectionContext context, Message message) throws IOException {
    return message.isResponseRequired()
        && DestinationStore.canSubmit(message)
        && !DeadLetterSends.isUnderWay()
        && FiredJob.of(context, message).isEmpty()
        && store.isNeeded();
  }

  private CompletableFuture<?> submit(ConnectionContext context, Message message)
      throws IOException {
    try {
      return store.submit(context, message);
    } catch (IOException e) {
      RefusalFilter.reportIfDeferred(context, message, e);
      throw e;
    }
  }

  /** One message between the topic's lock and the end of its dispatch. */
  final class Send {
    private final ConnectionContext context;
    private final Message message;
    private final CompletableFuture<?> commit;
    private final CountDownLatch previous;
    private final CountDownLatch dispatched = new CountDownLatch(1);
    private boolean hasTurn;

    private Send(
        ConnectionContext context,
        Message message,
        CompletableFuture<?> commit,
        CountDownLatch previous) {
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
      boolean inOrder = awaitPrevious(); // first, so that most sends are woken only once
      boolean diskIsSlow = !inOrder && !commit.isDone();
      try {
        commit.join();
      } catch (CompletionException e) {
        end();
        if (!(e.getCause() instanceof StoreException refusal)) {
          throw e;
        }
        IOException failure = store.gate().translated(refusal);
        RefusalFilter.reportIfDeferred(context, message, failure);
        throw failure;
      }
      if (!inOrder && !(diskIsSlow && awaitPrevious())) {
        LOG.debug("Dispatching {} before an earlier send to its topic", message.getMessageId());
      }
      hasTurn = true;
    }

    private boolean awaitPrevious() {
      try {
        return previous.await(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    /** Lets the next send dispatch. */
    void end() {
      dispatched.countDown();
    }
  }
}
