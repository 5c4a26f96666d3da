package io.levee.activemq.redelivery;

import static org.apache.activemq.command.RemoveInfo.LAST_DELIVERED_UNKNOWN;
import static org.apache.activemq.command.RemoveInfo.LAST_DELIVERED_UNSET;

import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.PendingSend;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.Protocols;
import io.levee.activemq.redelivery.DeliveryLedger.Account;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.store.Bytes;
import io.levee.store.Position;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.util.BrokerSupport;

/**
 * The deliveries to one consumer of a queue or durable subscription. It does not follow the
 * acknowledgements: the broker's subscription knows what is left at the end. That subscription's
 * lock is taken before this monitor. Thread-safe.
 */
final class Receiver {

  /** A stored message. */
  record Entry(Account account, Position position) {
    long key() {
      return DeliveryLedger.key(position);
    }
  }

  private final ConnectionContext context;
  private final ConsumerInfo info;
  private final CompletableFuture<PrefetchSubscription> subscription = new CompletableFuture<>();
  private final boolean tested; // whether its crash counts against its messages
  private final Isolation isolation;
  private final Map<DestinationStore, Account> accounts = new HashMap<>(2);
  private volatile Opened latest = new Opened(null, null);
  private long[] numbers = new long[2]; // a ring with the broker's numbers of a whole prefetch
  private long sent;
  private Entry onTrial;
  private boolean trialIsRepeated;
  private volatile boolean closed;
  volatile MessagePull lastPull;

  private record Opened(DestinationStore store, Account account) {}

  Receiver(ConnectionContext context, ConsumerInfo info, Semaphore exclusive, int maxCrashes) {
    this.context = context;
    this.info = info;
    // A client that reconnects has survived, and may need its whole transaction again at once.
    this.tested = maxCrashes > 0 && !context.isReconnect() && !info.isNetworkSubscription();
    this.isolation = new Isolation(this, exclusive, maxCrashes);
  }

  ConnectionContext context() {
    return context;
  }

  /** The broker dispatches before it returns the subscription. */
  void subscribed(PrefetchSubscription added) {
    subscription.complete(added);
  }

  PrefetchSubscription subscription() {
    return subscription.join();
  }

  boolean isClosed() {
    return closed;
  }

  /** Whether the consumer has acknowledged all that it got before this message. */
  boolean isOldest(MessageId id) {
    return PrivateMembers.withDispatched(
        subscription(), all -> all.isEmpty() || all.getFirst().getMessageId().equals(id));
  }

  /** Sets the count of a dispatch, and returns when the store has a record that covers it. */
  void dispatching(MessageDispatch dispatch) throws IOException {
    Message message = dispatch.getMessage();
    MessageId id = message.getMessageId();
    long number = id.getBrokerSequenceId();
    DestinationStore store = DestinationStore.of(message);
    PendingSend send = store == null ? null : store.pendingSend(id).orElse(null);
    boolean unstored = send != null && !send.position().isDone();
    Entry entry = unstored ? null : entry(store, id);
    History history =
        entry == null
            ? History.NONE
            : entry
                .account
                .ledger()
                .history(entry.position, number, dispatch.getRedeliveryCounter());
    if (tested && isolation.withholds(dispatch, entry, history)) {
      return;
    }
    boolean oldest = history.count() > 0 && (isSubscribed() ? isOldest(id) : sent == 0);
    CompletableFuture<?> commit = null;
    synchronized (this) {
      if (closed) {
        return;
      }
      if (sent == numbers.length && sent <= Math.min(info.getPrefetchSize(), Short.MAX_VALUE)) {
        numbers = Arrays.copyOf(numbers, 2 * numbers.length);
      }
      numbers[(int) (sent++ % numbers.length)] = number;
      if (unstored) {
        commit = account(store).cover(send, number);
      } else if (entry != null) {
        commit = entry.account.cover(entry.position, message.getPriority());
        commit = oldest && onTrial == null ? entry.account.watch(entry.key(), 0) : commit;
      }
    }
    if (commit != null) {
      DeliveryLedgers.of(store).await(commit);
    }
    if (history.count() > dispatch.getRedeliveryCounter() || history.doubtful()) {
      Redeliveries.setCount(dispatch, history.count(), history.doubtful());
    }
  }

  /** Returns null if the message is not stored. Waits for its send. */
  private Entry entry(MessageReference message) throws IOException {
    return entry(DestinationStore.of(message), message.getMessageId());
  }

  private Entry entry(DestinationStore store, MessageId id) throws IOException {
    Position position = store == null ? null : store.locate(id).orElse(null);
    Account account = position == null ? null : account(store);
    return account == null ? null : new Entry(account, position);
  }

  /** Returns null if the consumer has ended without one. */
  private Account account(DestinationStore store) {
    Opened known = latest;
    if (store.equals(known.store)) {
      return known.account;
    }
    synchronized (this) {
      if (!closed && !accounts.containsKey(store)) {
        accounts.keySet().removeIf(DestinationStore::isRemoved); // a wildcard outlives destinations
        Optional<Bytes> name =
            Optional.ofNullable(
                    store.getDestination().isTopic() ? info.getSubscriptionName() : null)
                .map(it -> JmsSubscriptions.name(context.getClientId(), it));
        // What a subscription's selector skips uses up the block, and is not pending.
        boolean skips = name.isPresent() && info.getSelector() != null;
        int prefetch = skips ? DeliveryLedger.MAX_BLOCK : info.getPrefetchSize();
        boolean embedded = tested && Protocols.mayShareProcess(context);
        accounts.put(
            store, DeliveryLedgers.of(store).of(store, name).open(this, prefetch, embedded));
      }
      latest = new Opened(store, accounts.get(store));
      return latest.account;
    }
  }

  private List<MessageReference> unacknowledged() {
    return isSubscribed() ? PrivateMembers.dispatched(subscription()) : List.of();
  }

  private boolean isSubscribed() {
    return subscription.state() == Future.State.SUCCESS;
  }

  /** Returns when the store has a record that blames {@code suspect} for a crash. */
  void beginTrial(Entry suspect, History history) throws IOException {
    MessageReference first =
        PrivateMembers.withDispatched(subscription(), all -> all.isEmpty() ? null : all.getFirst());
    Entry oldest = first == null ? null : entry(first);
    CompletableFuture<?> commit;
    synchronized (this) {
      onTrial = suspect;
      trialIsRepeated = history.blames() > 0;
      boolean isHere = oldest != null && oldest.account.equals(suspect.account);
      commit = suspect.account.watch(isHere ? oldest.key() : 0, suspect.key());
    }
    suspect.account.ledger().ledgers.await(commit);
  }

  synchronized void endTrial(Entry suspect, boolean timedOut) {
    onTrial = null;
    suspect.account.endTrial(timedOut);
  }

  void acknowledged(MessageAck ack) throws IOException {
    isolation.wake();
    if (!ack.isRedeliveredAck()) {
      return;
    }
    boolean inRange = ack.getFirstMessageId() == null;
    for (MessageReference message : unacknowledged()) {
      inRange |= message.getMessageId().equals(ack.getFirstMessageId());
      Entry entry = inRange ? entry(message) : null;
      if (entry != null) {
        entry.account.ledger().rolledBack(entry.key());
      }
      if (message.getMessageId().equals(ack.getLastMessageId())) {
        break;
      }
    }
    writeSoon();
  }

  /**
   * Acknowledges a message that was not sent. A consumer without a prefetch still waits for one.
   */
  void settle(MessageAck ack) throws Exception {
    subscription().acknowledge(BrokerSupport.getConnectionContext(context.getBroker()), ack);
    if (lastPull != null && !lastPull.isAlwaysSignalDone()) { // else it has been answered
      subscription().pullMessage(context, lastPull);
    }
  }

  /** Ends a consumer whose messages are unknown. They stay marked. */
  void abandon() {
    subscription.cancel(false);
    close(Map.of());
  }

  /**
   * Counts the deliveries of the messages that the broker is about to take back.
   *
   * @param last the number of the last message that was delivered, if the client has told it
   * @return the same for the broker, which adds 1 to the counts up to that message
   */
  long end(long last, boolean brokerStops) throws IOException {
    boolean lost = context.getStopping().get();
    boolean failed = lost && last == LAST_DELIVERED_UNKNOWN && !brokerStops;
    Entry accused;
    Set<Long> prefetched;
    synchronized (this) {
      closed = true;
      accused = failed ? onTrial : null;
      // The AMQP connector reports the last message that was settled, and an edit reports none.
      prefetched = lost || Protocols.isAmqp(context) ? Set.of() : numbersAfter(last);
    }
    Map<Account, Map<Long, UnaryOperator<History>>> returned = new HashMap<>();
    long forBroker = LAST_DELIVERED_UNSET;
    try {
      List<MessageReference> all = unacknowledged();
      MessageId unsent = isolation.firstWithheld();
      int certain = 1 + all.stream().map(Receiver::number).toList().indexOf(last);
      boolean isSent = true;
      for (int i = 0; i < all.size(); i++) {
        long number = number(all.get(i));
        isSent &= !all.get(i).getMessageId().equals(unsent);
        Entry entry = entry(all.get(i));
        if (entry == null) {
          forBroker = isSent ? number : forBroker; // only the broker counts for this message
          continue;
        }
        boolean oldest = i == 0 && (accused == null || !trialIsRepeated);
        UnaryOperator<History> change;
        if (entry.equals(accused)) {
          change = History::blamed;
        } else if (last == LAST_DELIVERED_UNKNOWN) {
          boolean sole = failed && all.size() == 1; // the client's own limit applies, as ever
          change = history -> history.ended(failed && tested, oldest).certainIf(sole);
        } else if (prefetched.contains(number)) {
          change = UnaryOperator.identity();
        } else if (info.isDurable() ? number <= last : i < certain) { // the broker's own rule
          change = History::delivered;
        } else {
          change = History::perhapsDelivered;
        }
        returned.computeIfAbsent(entry.account, _ -> new HashMap<>()).put(entry.key(), change);
      }
    } finally {
      close(returned);
    }
    return failed && !returned.isEmpty() ? forBroker : last;
  }

  private static long number(MessageReference message) {
    return message.getMessageId().getBrokerSequenceId();
  }

  /**
   * The messages that the client has only prefetched. A session or connection that closes reports
   * the highest number of all its consumers. Then any message up to that may have been delivered.
   */
  private Set<Long> numbersAfter(long last) {
    long first = Math.max(0, sent - numbers.length);
    long[] recent =
        LongStream.range(first, sent).map(i -> numbers[(int) (i % numbers.length)]).toArray();
    boolean isOwn = Arrays.stream(recent).anyMatch(number -> number == last);
    int delivered = recent.length;
    while (delivered > 0
        && (isOwn ? recent[delivered - 1] != last : recent[delivered - 1] > last)) {
      delivered--;
    }
    return Arrays.stream(recent, delivered, recent.length).boxed().collect(Collectors.toSet());
  }

  private void close(Map<Account, Map<Long, UnaryOperator<History>>> returned) {
    synchronized (this) {
      closed = true;
      accounts.values().forEach(each -> each.close(returned.getOrDefault(each, Map.of())));
      writeSoon();
    }
    isolation.wake();
  }

  private synchronized void writeSoon() {
    accounts.values().forEach(account -> account.ledger().writeSoon());
  }
}
