package io.levee.leveldb.topic;

import io.levee.leveldb.change.GroupImage;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.Settling;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.lease.TrackedRun;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.LeaseSource;
import io.levee.store.worker.LeaseTiming;
import io.levee.store.worker.MonotonicClock;
import io.levee.store.worker.TrackedDelivery;
import io.levee.store.worker.TrackedGroup;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/**
 * A consumer group: dispatches a topic's messages to workers, and commits their acknowledgements,
 * retries and rejections.
 */
public final class StoredGroup implements ConsumerGroup, LeaseSource, TrackedGroup {

  /**
   * The pause after a poll that got nothing although a message is due. A prepared branch may hold
   * that message for a long time.
   */
  private static final long PAUSE_MILLIS = 10;

  private final String topic;
  private final String name;
  private final StoredTopics topics;
  private final StoreGateway gateway;
  private final boolean ofConsumer;
  private final LeaseTiming timing;

  StoredGroup(
      String topic, String name, StoredTopics topics, StoreGateway gateway, boolean ofConsumer) {
    this.topic = topic;
    this.name = Objects.requireNonNull(name, "group");
    this.topics = topics;
    this.gateway = gateway;
    this.ofConsumer = ofConsumer;
    this.timing = ofConsumer ? topics.timing().forConsumer() : topics.timing();
  }

  @Override
  public StoredGroup forConsumer() {
    return new StoredGroup(topic, name, topics, gateway, true);
  }

  @Override
  public int attempt(Delivery delivery) {
    return delivery.deliveries() - stored(delivery).map(InFlightRecord::excused).orElse(0);
  }

  /** A first delivery has neither a mark nor an excuse, and so costs no read. */
  private Optional<InFlightRecord> stored(Delivery delivery) {
    return delivery.deliveries() == 1
        ? Optional.empty()
        : topics.reading(
            topic, view -> topics.pages().inFlight(view, delivery.groupId(), delivery.position()));
  }

  @Override
  public TrackedDelivery track(Delivery delivery) {
    int received = stored(delivery).map(InFlightRecord::unfinished).orElse(0);
    return new TrackedRun(topics.isolation, received) {
      // The consumer then releases the message, whose handler has not run.
      @Override
      public boolean enter(BooleanSupplier wanted) {
        boolean entered = super.enter(wanted);
        if (!entered) {
          amend(delivery, InFlightRecord::excusing);
        }
        return entered;
      }

      // Until a crash, the stored lease serves as the mark.
      @Override
      protected boolean needsMark() {
        return received > 0;
      }

      @Override
      protected void storeMark(int mark) {
        amend(delivery, flight -> flight.marked(mark));
      }

      @Override
      protected String subject() {
        return "%d of topic %s in group %s".formatted(delivery.position(), topic, name);
      }
    };
  }

  private void amend(Delivery delivery, UnaryOperator<InFlightRecord> change) {
    Intent amend =
        new Intent.AmendDelivery(settling(delivery, true, extension(), 0, _ -> {}), change);
    gateway.executeThroughInterrupts(List.of(amend), CommitDurability.BUFFERED);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public GroupInfo info() {
    return topics.reading(
        topic, view -> StoredTopics.group(name, state(view), view.record().last()));
  }

  private GroupImage.State state(View view) {
    return state(view, name);
  }

  /** Returns the group's state, or throws {@code NOT_A_GROUP}. */
  public static GroupImage.State state(View view, String name) {
    GroupImage.State state = view.groups().get(name);
    if (state == null) {
      throw new StoreException(
          Code.NOT_A_GROUP,
          "Topic %s has no group %s. Create it first.".formatted(view.record().name(), name));
    }
    return state;
  }

  @Override
  public Deliveries poll(int limit, long timeoutMillis) {
    if (limit < 1 || limit > GroupOptions.MAX_IN_FLIGHT) {
      throw new IllegalArgumentException("limit must be 1 to 10,000, not " + limit);
    }
    long begin = System.nanoTime();
    long left = timeoutMillis;
    while (topics.await(topic, this::millisUntilPoll, left)) {
      Deliveries deliveries = pollOnce(limit);
      if (!deliveries.messages().isEmpty() || deliveries.lapsed() > 0) {
        return deliveries;
      }
      awaitIdle(Math.min(PAUSE_MILLIS, millisLeft(begin, timeoutMillis)));
      left = millisLeft(begin, timeoutMillis);
      if (left <= 0) {
        break;
      }
    }
    return new Deliveries(List.of(), 0);
  }

  private static long millisLeft(long beginNanos, long timeoutMillis) {
    return timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
  }

  /**
   * Pauses only while a message still appears to be available. A worker that lost the race to other
   * workers therefore goes straight back to waiting for the next message.
   */
  private void awaitIdle(long timeoutMillis) {
    topics.await(topic, () -> millisUntilPoll() > 0 ? 0 : Long.MAX_VALUE, timeoutMillis);
  }

  /**
   * Returns the time until a poll may find something if the topic does not change, or 0 if it may
   * now. An earlier poll would have nothing to write.
   */
  private long millisUntilPoll() {
    return topics.reading(
        topic,
        view -> {
          GroupImage.State state = state(view);
          boolean full = state.inFlight() >= state.record().options().maxInFlight();
          boolean atEnd = state.record().position() >= view.record().last();
          boolean lapsed = state.committed() + 1 < topics.pages().firstHeld(view);
          return (full || atEnd) && !lapsed ? millisUntilRedelivery(state) : 0;
        });
  }

  private long millisUntilRedelivery(GroupImage.State state) {
    long stored = state.nextDueAtMillis().orElse(Long.MAX_VALUE) - topics.pages().nowMillis();
    long leased =
        state.nextLeaseEndMillis().orElse(Long.MAX_VALUE) - MonotonicClock.INSTANCE.millis();
    return Math.max(0, Math.min(stored, leased));
  }

  /** The commit is not synced. If a power cut loses it, the messages are dispatched again. */
  private Deliveries pollOnce(int limit) {
    PollResult handedOut = new PollResult(topic, name);
    Intent.Poll poll =
        topics.reading(
            topic,
            view -> {
              long first = topics.pages().firstHeld(view);
              long lapsed = topics.pages().lapsedBefore(view, first);
              return new Intent.Poll(
                  view.id(),
                  name,
                  limit,
                  first,
                  lapsed,
                  timing.isMonotonic(),
                  ofConsumer,
                  handedOut);
            });
    gateway.executeThroughInterrupts(List.of(poll), CommitDurability.BUFFERED);
    handedOut.logWarnings();
    return topics.reading(topic, view -> handedOut.read(require(poll, view), topics.pages()));
  }

  /**
   * Throws if the topic was dropped and recreated, because the new topic has other messages at
   * these positions.
   */
  private View require(Intent.Poll poll, View view) {
    if (view.id() != poll.topicId()) {
      throw new StoreException(
          Code.NOT_A_TOPIC, "Topic " + topic + " was dropped during the poll.");
    }
    return view;
  }

  @Override
  public int acknowledge(List<Long> positions) {
    return settle(counted ->
        new Intent.SettleDeliveries(
            topic, name, positions, 0, 0, false, Settling.ACKNOWLEDGE, 0, counted));
  }

  @Override
  public int retry(List<Long> positions, long delayMillis) {
    requireDelay(delayMillis);
    return settle(counted ->
        new Intent.SettleDeliveries(
            topic, name, positions, 0, 0, false, Settling.RETRY, delayMillis, counted));
  }

  private static void requireDelay(long millis) {
    if (millis < 0) {
      throw new IllegalArgumentException("The delay must be 0 ms or more, not " + millis);
    }
  }

  @Override
  public boolean acknowledge(Delivery delivery) {
    return settle(delivery, Settling.ACKNOWLEDGE, 0);
  }

  @Override
  public boolean retry(Delivery delivery) {
    return settle(delivery, Settling.RETRY, -1);
  }

  @Override
  public boolean retry(Delivery delivery, long delayMillis) {
    requireDelay(delayMillis);
    return settle(delivery, Settling.RETRY, delayMillis);
  }

  @Override
  public boolean extend(Delivery delivery, long millis) {
    requireDelay(millis);
    return settle(delivery, extension(), millis);
  }

  @Override
  public void extendAll(List<Delivery> deliveries, long millis) {
    requireDelay(millis);
    gateway.execute(
        deliveries.stream()
            .<Intent>map(each -> settling(each, false, extension(), millis, count -> {}))
            .toList(),
        CommitDurability.BUFFERED);
  }

  private Settling extension() {
    return timing.isMonotonic() ? Settling.EXTEND_MONOTONIC : Settling.EXTEND;
  }

  @Override
  public boolean reject(Delivery delivery) {
    boolean deadLetters = info().options().deadLetterTopic().isPresent();
    boolean rejected = settle(delivery, Settling.REJECT, 0);
    if (rejected) {
      ConsumerLog.warn(
          (deadLetters
                  ? "Group %s gave up on message %d of topic %s: it was rejected."
                  : "Group %s keeps the rejected message %d of topic %s and redelivers it. It has no dead-letter topic. Give it one, or acknowledge the message.")
              .formatted(delivery.group(), delivery.position(), delivery.topic()));
    }
    return rejected;
  }

  private boolean settle(Delivery delivery, Settling how, long delayMillis) {
    return settle(counted -> settling(delivery, false, how, delayMillis, counted)) == 1;
  }

  /**
   * Returns an intent that settles this delivery only, and not a later redelivery of its message.
   */
  public static Intent.SettleDeliveries settling(
      Delivery delivery, boolean strict, Settling how, long delayMillis, IntConsumer counted) {
    return new Intent.SettleDeliveries(
        delivery.topic(),
        delivery.group(),
        List.of(delivery.position()),
        delivery.groupId(),
        delivery.deliveries(),
        strict,
        how,
        delayMillis,
        counted);
  }

  private interface Request {
    Intent counting(IntConsumer counted);
  }

  private int settle(Request request) {
    AtomicInteger counted = new AtomicInteger();
    gateway.execute(request.counting(counted::set));
    return counted.get();
  }

  @Override
  public void startAt(Seek place) {
    gateway.execute(
        topics.reading(
            topic,
            view -> new Intent.PlaceGroup(view.id(), name, topics.pages().resolve(view, place))));
  }

  @Override
  public void alter(GroupOptions options) {
    gateway.execute(new Intent.AlterGroup(topic, name, Objects.requireNonNull(options)));
  }

  @Override
  public boolean drop() {
    return gateway.execute(new Intent.DropGroup(topic, name)).appliedCount() == 1;
  }
}
