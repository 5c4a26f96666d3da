package io.levee.activemq.queue;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.limit.RefusalFilter;
import io.levee.activemq.reflect.PrivateMembers;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits a queue's asynchronous sends without blocking their connection, so that those of one
 * producer share Raft round trips. The queue gets each message only after its commit.
 */
final class PipelinedSends {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** Beyond this a send waits for its commit. Flow control does not see what is in flight. */
  private static final long WINDOW_BYTES = 2 << 20;

  /** The update takes the queue's locks, for which the committing thread must not wait. */
  private static final Executor UPDATERS =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "levee-cursor-update");
            thread.setDaemon(true);
            return thread;
          });

  private final DestinationStore store;
  private final SendsInFlight sends;
  private final AtomicLong bytesInFlight = new AtomicLong();
  private final AtomicBoolean updateScheduled = new AtomicBoolean();

  PipelinedSends(DestinationStore store, SendsInFlight sends) {
    this.store = store;
    this.sends = sends;
  }

  /** Starts the commit of {@code message}, or returns false if its sender has to wait for it. */
  boolean tryAdd(Queue queue, ConnectionContext context, Message message) throws IOException {
    if (!isAsyncSendOfClient(context, message) || !fits(message)) {
      return false;
    }
    int bytes = message.getSize();
    CompletableFuture<?> submitted = store.submit(context, message);
    bytesInFlight.addAndGet(bytes);
    CompletableFuture<?> commit =
        submitted.whenComplete(
            (receipt, failure) -> {
              bytesInFlight.addAndGet(-bytes);
              if (failure == null) {
                scheduleUpdate(queue);
              } else {
                PrivateMembers.abandonSend(queue, message);
                UPDATERS.execute(() -> reportFailure(context, message, failure));
              }
            });
    sends.add(message.getMessageId().getProducerId(), commit);
    return true;
  }

  /** A bridge, and the broker itself, remove the original once the send has returned. */
  private static boolean isAsyncSendOfClient(ConnectionContext context, Message message) {
    return !message.isResponseRequired()
        && !message.isInTransaction()
        && context != null
        && context.getConnection() != null
        && !context.isNetworkConnection()
        && !EarlyAdditions.isOfBroker(context);
  }

  private boolean fits(Message message) {
    return DestinationStore.canSubmit(message)
        && bytesInFlight.get() + message.getSize() <= WINDOW_BYTES
        && store.session().room().isThere();
  }

  private void scheduleUpdate(Queue queue) {
    if (updateScheduled.compareAndSet(false, true)) {
      UPDATERS.execute(() -> update(queue));
    }
  }

  private void update(Queue queue) {
    updateScheduled.set(false);
    try {
      PrivateMembers.updateCursor(queue);
    } catch (ReflectiveOperationException e) {
      LOG.warn("Cannot add stored messages to the cursor of {}", queue.getActiveMQDestination(), e);
    }
  }

  /** The producer hears of a refusal. Any other failure ends the leadership, which is logged. */
  private void reportFailure(ConnectionContext context, Message message, Throwable failure) {
    if (!RefusalFilter.report(context, failure)) {
      LOG.debug("{} may not have been stored", message.getMessageId(), failure);
    }
  }
}
