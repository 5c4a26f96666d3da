package io.levee.activemq.queue;

import io.levee.activemq.access.CommitsInFlight;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.ack.Acknowledgements;
import io.levee.activemq.codec.JmsMessages;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.limit.DiskRoom;
import io.levee.activemq.limit.RefusalFilter;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.store.Destination;
import io.levee.store.Message.Inline;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.IndexListener;
import org.apache.activemq.store.IndexListener.MessageContext;
import org.apache.activemq.store.ListenableFuture;

/**
 * The messages that a queue may hand out before they are stored. Their producers wait until they
 * are safe all the same.
 *
 * <p>A message is kept from the store for a moment in which its consumer may acknowledge it. The
 * store has them in the order in which the queue has them: whoever lets one begin lets those before
 * it begin, too. Whoever waits for one lets it begin.
 *
 * <p>Consumers must not see what the store might refuse. So this is for messages only of which
 * nothing is known that speaks against them; the others are stored first.
 */
final class EarlyAdditions {

  /**
   * A larger content is streamed into the store before the queue has the message. Smaller ones wait
   * in memory, where they are anyway, for they may not have to be stored.
   */
  static final int STREAMED_BYTES = 4 << 20;

  private final Destination queue;
  private final StoreGate gate;
  private final DiskRoom room;
  private final long maxBodyBytes;
  private final CommitsInFlight inFlight;
  private final SendsInFlight sends;
  private final Acknowledgements acknowledgements;
  private final PendingAdditions pending;
  private final DeliveredWatermark delivered;
  private final Hesitation hesitation = new Hesitation();
  private final Queue<EarlyAddition> notBegun = new ArrayDeque<>();

  /**
   * Additions to the queue of {@code store}.
   *
   * @param pending what the queue has yet to put into its cursor
   * @param delivered what the queue may have had
   */
  EarlyAdditions(
      DestinationStore store,
      SendsInFlight sends,
      PendingAdditions pending,
      DeliveredWatermark delivered) {
    this.queue = store.place();
    this.gate = store.gate();
    this.room = store.session().room();
    this.maxBodyBytes = store.session().earlyBodyBytes();
    this.inFlight = store.inFlight();
    this.sends = sends;
    this.acknowledgements = store.acknowledgements();
    this.pending = pending;
    this.delivered = delivered;
  }

  /** Whether consumers may have {@code message} before it is stored. */
  boolean allow(ConnectionContext context, Message message) throws IOException {
    return maxBodyBytes >= 0
        && room.isThere()
        && !message.isInTransaction()
        && FiredJob.of(context, message).isEmpty()
        && !context.isNetworkConnection()
        && !isOfBroker(context)
        && !(hasTwin(context) && isKnown(message.getMessageId()));
  }

  /** It takes a message out of another place when this one has it, and must not be mistaken. */
  static boolean isOfBroker(ConnectionContext context) {
    return context.getSecurityContext() != null && context.getSecurityContext().isBrokerContext();
  }

  /**
   * Whether the same client may have sent the same over another connection: before this one, or
   * after it, when a full queue has kept a message for longer than its connection lasted.
   */
  private static boolean hasTwin(ConnectionContext context) {
    return context.isReconnect() || context.getStopping().get();
  }

  /**
   * Whether the store may have the message. It forgets producers that were not used for longest,
   * and knows their messages all the same; of one that has come back it knows only the last.
   */
  private boolean isKnown(MessageId id) throws IOException {
    OptionalLong last =
        gate.ask(store -> store.lastProducerSequence(JmsMessages.producer(id.getProducerId())));
    return (last.isPresent() && id.getProducerSequenceId() <= last.getAsLong())
        || gate.ask(store -> store.locate(queue, JmsMessages.identity(id))).isPresent();
  }

  boolean isSmall(io.levee.store.Message stored) {
    return stored.body() instanceof Inline
        && stored.body().size() <= maxBodyBytes
        && stored.header().size() < STREAMED_BYTES;
  }

  /** Hands {@code message} to the queue, which {@code listener} is, and soon to the store. */
  ListenableFuture<Object> add(
      ConnectionContext context,
      Message message,
      io.levee.store.Message stored,
      IndexListener listener)
      throws IOException {
    MessageId id = message.getMessageId();
    CursorEntry entry = new CursorEntry(pending);
    StoreTransaction transaction = gate.ask(MessageStore::begin);
    transaction.enqueue(queue, stored, OnDuplicate.KEEP_STORED);
    EarlyAddition addition =
        new EarlyAddition(
            queue, stored, transaction, DestinationStore.durability(message.isResponseRequired()));
    transaction.beforeVisible(receipt -> place(id, receipt.outcomes().get(0), addition, entry));
    id.setEntryLocator(addition);
    id.setFutureOrSequenceLong(new ExpectedPlace(addition, this));
    synchronized (this) {
      dropConsumed();
      notBegun.add(addition);
      sends.add(id.getProducerId(), addition, this);
      listener.onAdd(new MessageContext(context, message, entry::entered));
    }
    if (!message.isResponseRequired()) {
      CompletableFuture<?> unused =
          addition.answer().exceptionally(failure -> RefusalFilter.report(context, failure));
      begin(addition); // nobody will wait for it
    }
    return new ProducerAnswer(addition, this, gate);
  }

  /** How long a producer that waits gives the consumers. */
  long hesitationNanos() {
    return hesitation.nanos();
  }

  /** Lets the store write {@code addition} and all before it. */
  synchronized void begin(EarlyAddition addition) {
    while (addition.isUndecided()) {
      beginFirst();
    }
  }

  private void beginFirst() {
    EarlyAddition first = notBegun.remove();
    first.begin();
    inFlight.add(first.answer());
  }

  private void dropConsumed() {
    while (!notBegun.isEmpty() && !notBegun.peek().isUndecided()) {
      notBegun.remove();
    }
  }

  /** Lets the store write them all. */
  synchronized void beginAll() {
    while (!notBegun.isEmpty()) {
      beginFirst();
    }
  }

  /** Where the message lies, once it does; empty when it does not come to that. */
  Optional<Position> awaitPlace(EarlyAddition addition) {
    begin(addition);
    try {
      return Optional.of(addition.place().join());
    } catch (CancellationException | CompletionException e) {
      return Optional.empty();
    }
  }

  /**
   * A consumer has acknowledged a message outside of a transaction.
   *
   * @param waits whether its client is answered when this returns; then the message does not come
   *     again, whatever happens
   * @return {@code false} when it has to be taken from the store, and the client waits for that
   */
  boolean consumed(EarlyAddition addition, boolean waits) throws IOException {
    hesitation.consumed(addition.ageNanos());
    boolean takenBack = addition.takeBack(gate.ask(MessageStore::begin), waits);
    if (takenBack && waits) {
      addition.awaitAnswer();
    } else if (!takenBack && !waits) {
      acknowledgements.takeWhenStored(addition.place());
    }
    return takenBack || !waits;
  }

  /** Runs on the store's committing thread, before a page can hold the message. */
  private void place(MessageId id, Outcome outcome, EarlyAddition addition, CursorEntry entry) {
    if (outcome.status() != Status.APPLIED) {
      id.setFutureOrSequenceLong(DestinationStore.SEQUENCE_OF_DUPLICATE);
      addition.place().cancel(false); // to acknowledge this one must not take the stored one
      return;
    }
    if (!addition.isConsumed()) {
      hesitation.stored();
    }
    Position position = outcome.position().orElseThrow();
    delivered.raise(position);
    entry.placed(position.sequence());
    id.setEntryLocator(position);
    id.setFutureOrSequenceLong(position.sequence());
    addition.place().complete(position);
  }
}
