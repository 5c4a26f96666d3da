package io.levee.activemq.deadletter;

import io.levee.activemq.destination.DeadLetterSends;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.schema.MessageKey;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;

/** The copy in a queue or a durable subscription that a dead letter replaces. */
final class StoredOriginal implements DeadLetterSends.Original {

  /** A topic's message in one subscription. */
  record Pending(DestinationStore topic, Bytes subscription, long sequence) {}

  private final DestinationStore source;
  private final MessageKey key;
  private final Position position;
  private final Pending pending; // null in a queue
  private final Consumer<Throwable> whenRefused;
  private final CompletableFuture<Throwable> refusal = new CompletableFuture<>(); // null: none
  private Set<Pending> claimedIn;

  /**
   * @param whenRefused runs if the copy stays in the store although the broker has dropped it
   */
  StoredOriginal(
      DestinationStore source,
      MessageId id,
      Position position,
      Optional<Bytes> subscription,
      Consumer<Throwable> whenRefused) {
    this.source = source;
    this.key = new MessageKey(source.getDestination(), id);
    this.position = position;
    this.pending =
        subscription.map(name -> new Pending(source, name, position.sequence())).orElse(null);
    this.whenRefused = whenRefused;
  }

  /**
   * Returns false if another dead letter is on its way to replace this copy. The store itself
   * refuses to consume a queue's message twice, but accepts a repeated settlement.
   */
  boolean claim(Set<Pending> beingReplaced) {
    claimedIn = pending != null && beingReplaced.add(pending) ? beingReplaced : null;
    return claimedIn != null || pending == null;
  }

  /** Whether a subscription has settled it. Does not wait for commits, which would end a batch. */
  boolean isSettled() throws IOException {
    return pending != null
        && !source
            .gate()
            .call(store ->
                store
                    .subscriptions()
                    .isPending(
                        source.storeDestination(), pending.subscription(), pending.sequence()));
  }

  @Override
  public MessageKey key() {
    return key;
  }

  @Override
  public void write(StoreTransaction transaction) {
    if (pending == null) {
      transaction.consume(position);
    } else {
      transaction.settle(source.storeDestination(), pending.subscription(), pending.sequence());
    }
  }

  @Override
  public void ended(Throwable failure) {
    if (claimedIn != null) {
      claimedIn.remove(pending);
    }
    boolean gone = failure instanceof StoreException e && e.code() == Code.MESSAGE_GONE;
    refusal.complete(gone ? null : failure);
  }

  /**
   * Only a client that waits hears of a refusal. Any other goes on with its next message. The last
   * message of a queue waits too: the queue must not look empty before its dead letters have
   * arrived.
   */
  @Override
  public boolean acknowledged(MessageAck ack) throws IOException {
    boolean clientWaits =
        ack != null
            && ack.isResponseRequired()
            && !(refusal.getNow(null) instanceof RefusedDeadLetters.Postponed);
    if (!clientWaits) {
      var _ = refusal.thenAccept(this::retryIfRefused);
      if (!isLastInQueue()) {
        return false;
      }
    }
    source.acks().writeDropped();
    Throwable failure = refusal.join();
    if (!clientWaits) {
      return failure == null;
    }
    if (failure != null) {
      source.gate().reportIfFailed();
      throw new IOException(
          ack.getLastMessageId()
              + " was not removed because its dead-letter queue refused it. See the broker's log.",
          failure);
    }
    source.gate().run(MessageStore::flush);
    return true;
  }

  private boolean isLastInQueue() {
    return source.getIndexListener() instanceof Queue queue
        && queue.getDestinationStatistics().getMessages().getCount() == 1;
  }

  /** A subscription finds the message again by itself, when it is scanned or activated. */
  private void retryIfRefused(Throwable failure) {
    if (failure != null && pending == null) {
      whenRefused.accept(failure);
    }
  }
}
