package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.DELIVERY_LAPSED;
import static io.levee.store.StoreException.Code.NOT_A_GROUP;
import static io.levee.store.StoreException.Code.POSITION_OUT_OF_RANGE;
import static io.levee.testkit.model.ModelCommit.refuseUnless;

import io.levee.store.Bytes;
import io.levee.store.StoreException;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicMessage;
import io.levee.testkit.model.ModelGroup.Flight;
import io.levee.testkit.model.ModelGroup.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A group of the model by its name. */
record ModelGroupView(ModelStore model, String topic, String name) implements ConsumerGroup {

  private static final TopicMessage NOTHING = TopicMessage.of(Bytes.EMPTY);
  private static final Deliveries NO_DELIVERIES = new Deliveries(List.of(), 0);

  private ModelGroup group(ModelState state) {
    ModelGroup group = state.topic(topic).groups.get(name);
    refuseUnless(group != null, NOT_A_GROUP, name);
    return group;
  }

  @Override
  public GroupInfo info() {
    ModelState state = model.state();
    return group(state).info(name, state.topic(topic).last);
  }

  @Override
  public Deliveries poll(int limit, long timeoutMillis) {
    if (limit < 1 || limit > GroupOptions.MAX_IN_FLIGHT) {
      throw new IllegalArgumentException("limit must be 1 to 10,000, not " + limit);
    }
    long begin = System.nanoTime();
    while (true) {
      Deliveries deliveries =
          isIdle() ? NO_DELIVERIES : model.changeThroughInterrupts(next -> poll(next, limit));
      boolean any = !deliveries.messages().isEmpty() || deliveries.lapsed() > 0;
      if (any || System.nanoTime() - begin >= TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
        return deliveries;
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new StoreException(
            StoreException.Code.INTERRUPTED, "Interrupted while waiting for a message.");
      }
      LockSupport.parkNanos(100_000);
    }
  }

  /** Whether a poll would change nothing; then nothing is written. */
  private boolean isIdle() {
    model.topic(topic); // has what is due by now
    ModelState state = model.state().copy();
    GroupInfo before = group(state).info(name, 0);
    return poll(state, 1).equals(NO_DELIVERIES) && group(state).info(name, 0).equals(before);
  }

  private Deliveries poll(ModelState next, int limit) {
    ModelGroup group = group(next);
    ModelTopic log = next.topic(topic);
    log.compact(model.nowMillis());
    long first = log.firstHeld(model.nowMillis());
    List<Long> gone = List.copyOf(group.inFlight.headMap(first).keySet());
    gone.forEach(group.inFlight::remove);
    long lapsed = gone.size();
    PollResult out = new PollResult(limit);
    Flight alone = group.inFlight.get(group.alone);
    if (alone != null
        && alone.alone()
        && alone.state() == State.LEASED
        && group.options.deadLetterTopic().isPresent()
        && !next.isHeld(List.of("flight", topic, name, group.alone))) {
      out.only = group.alone;
    }
    for (long position : List.copyOf(group.inFlight.keySet())) {
      Flight flight = group.inFlight.get(position);
      boolean free = !next.isHeld(List.of("flight", topic, name, position));
      boolean allowed = out.only == 0 || out.only == position;
      if (free && allowed && flight.dueAtMillis() <= model.nowMillis() && out.hasRoom()) {
        again(next, group, log, position, out);
      }
    }
    lapsed += log.lapsedBehind(group.position, model.nowMillis());
    group.position = Math.max(group.position, first - 1);
    while (out.hasRoom()
        && out.only == 0
        && group.inFlight.size() < group.options.maxInFlight()
        && group.position < log.last) {
      group.position = log.nextBehind(group.position);
      log.messageAt(group.position)
          .ifPresent(
              message -> handOut(group, message, new Flight(0, 1, 1, 0, false, State.LEASED), out));
    }
    out.deliveries.sort(Comparator.comparingLong(Delivery::position));
    return new Deliveries(out.deliveries, lapsed);
  }

  /** The deliveries of one poll, limited by count and by the size of a page. */
  private static final class PollResult {
    private final List<Delivery> deliveries = new ArrayList<>();
    private final int limit;
    private long bytes;
    private long only; // the suspect that excludes all other messages, or 0

    PollResult(int limit) {
      this.limit = limit;
    }

    boolean hasRoom() {
      return deliveries.size() < limit && ModelTopic.isPageOpen(bytes);
    }

    void add(Delivery delivery) {
      deliveries.add(delivery);
      bytes += delivery.message().message().size();
    }
  }

  private void again(
      ModelState next, ModelGroup group, ModelTopic log, long position, PollResult out) {
    Flight last = group.inFlight.get(position);
    boolean crashed = last.state() == State.INTERRUPTED;
    int counted = last.counted() - (crashed && !last.alone() ? 1 : 0);
    int crashes = crashed ? last.crashes() + 1 : 0;
    boolean alone = crashes >= 2 && group.options.deadLetterTopic().isPresent();
    out.only = 0;
    Optional<StoredTopicMessage> message = log.messageAt(position);
    if (message.isEmpty()) {
      group.inFlight.remove(position); // a newer one of its key has replaced it
    } else if (group.options.deadLetterTopic().isEmpty()
        || counted < group.options.maxDeliveries()
        || !isGivenUp(next, group, log, position)) {
      out.only = alone ? position : 0;
      if (!alone || out.deliveries.isEmpty()) {
        handOut(
            group,
            message.get(),
            new Flight(0, last.deliveries() + 1, counted + 1, crashes, alone, State.LEASED),
            out);
        group.redelivered++;
      }
    }
  }

  private void handOut(
      ModelGroup group, StoredTopicMessage message, Flight flight, PollResult out) {
    long dueAtMillis = inMillis(group.options.ackDeadlineMillis());
    lease(group, message.position(), flight, dueAtMillis);
    out.add(new Delivery(topic, name, group.id, flight.deliveries(), dueAtMillis, message));
  }

  private static void lease(ModelGroup group, long position, Flight flight, long dueAtMillis) {
    group.inFlight.put(position, flight.in(State.LEASED, dueAtMillis));
    group.alone = flight.alone() ? position : group.alone;
  }

  private long inMillis(long millis) {
    long at = model.nowMillis() + millis;
    return at < 0 ? Long.MAX_VALUE : at;
  }

  private boolean isGivenUp(ModelState next, ModelGroup group, ModelTopic log, long position) {
    Flight flight = group.inFlight.get(position);
    try {
      giveUp(next, group, log, position);
      return true;
    } catch (StoreException refusedLetter) {
      group.inFlight.put(position, flight);
      group.givenUp--;
      return false;
    }
  }

  private void giveUp(ModelState next, ModelGroup group, ModelTopic log, long position) {
    int deliveries = group.inFlight.remove(position).deliveries();
    group.givenUp++;
    Optional<TopicMessage> dead = log.messageAt(position).map(StoredTopicMessage::message);
    dead.ifPresent(message -> appendLetter(next, group, position, deliveries, message));
    next.topics.values().forEach(ModelTopic::trim);
  }

  private void appendLetter(
      ModelState next, ModelGroup group, long position, int deliveries, TopicMessage dead) {
    TopicMessage letter =
        dead.anonymous()
            .withHeader(TopicMessage.DEAD_TOPIC, Bytes.utf8(topic))
            .withHeader(TopicMessage.DEAD_GROUP, Bytes.utf8(name))
            .withHeader(TopicMessage.DEAD_POSITION, Bytes.utf8("" + position))
            .withHeader(TopicMessage.DEAD_DELIVERIES, Bytes.utf8("" + deliveries));
    group
        .options
        .deadLetterTopic()
        .ifPresent(target -> model.commitOn(next).appendLetter(target, dead, letter));
  }

  @Override
  public int acknowledge(List<Long> positions) {
    return model.change(
        next -> (int) positions.stream().filter(p -> holds(next, p, 0) && settle(next, p)).count());
  }

  @Override
  public int retry(List<Long> positions, long delayMillis) {
    return model.change(next ->
        (int) positions.stream().distinct().filter(p -> delay(next, p, 0, delayMillis)).count());
  }

  /** Whether the message is in flight, and by that delivery if one is given. */
  private boolean holds(ModelState next, long position, int deliveries) {
    Flight flight = group(next).inFlight.get(position);
    boolean holds = flight != null && (deliveries == 0 || deliveries == flight.deliveries());
    if (holds) {
      next.requireFree("flight", topic, name, position);
    }
    return holds;
  }

  private void requireNothingHeld(ModelState next) {
    group(next).inFlight.keySet().forEach(p -> next.requireFree("flight", topic, name, p));
  }

  private boolean holds(ModelState next, Delivery delivery) {
    return group(next).id == delivery.groupId()
        && holds(next, delivery.position(), delivery.deliveries());
  }

  private boolean delay(ModelState next, Delivery delivery, long delayMillis) {
    return holds(next, delivery)
        && delay(next, delivery.position(), delivery.deliveries(), delayMillis);
  }

  private boolean delay(ModelState next, long position, int deliveries, long delayMillis) {
    ModelGroup group = group(next);
    boolean held = holds(next, position, deliveries);
    if (held) {
      Flight flight = group.inFlight.get(position);
      long delay = delayMillis < 0 ? group.options.backoffMillis(flight.deliveries()) : delayMillis;
      group.inFlight.put(position, flight.in(State.WAITING, delay == 0 ? 0 : inMillis(delay)));
    }
    return held;
  }

  @Override
  public boolean acknowledge(Delivery delivery) {
    return model.change(next -> settle(next, delivery));
  }

  private boolean settle(ModelState next, Delivery delivery) {
    return holds(next, delivery) && settle(next, delivery.position());
  }

  private boolean settle(ModelState next, long position) {
    return group(next).inFlight.remove(position) != null;
  }

  /** Those of these messages that are in flight now, each once; the topic may have let them go. */
  List<Delivery> inFlight(List<Long> positions) {
    ModelGroup group = group(model.state());
    return positions.stream()
        .distinct()
        .filter(group.inFlight::containsKey)
        .map(position -> delivery(group, new StoredTopicMessage(position, 0, NOTHING)))
        .toList();
  }

  private Delivery delivery(ModelGroup group, StoredTopicMessage message) {
    Flight flight = group.inFlight.get(message.position());
    return new Delivery(topic, name, group.id, flight.deliveries(), flight.dueAtMillis(), message);
  }

  /** As part of a transaction. */
  void settleOrRefuse(ModelState next, Delivery delivery) {
    refuseUnless(settle(next, delivery), DELIVERY_LAPSED, delivery);
  }

  @Override
  public boolean retry(Delivery delivery) {
    return model.change(next -> delay(next, delivery, -1));
  }

  @Override
  public boolean retry(Delivery delivery, long delayMillis) {
    return model.change(next -> delay(next, delivery, delayMillis));
  }

  @Override
  public boolean extend(Delivery delivery, long millis) {
    return model.change(next -> {
      boolean held = holds(next, delivery);
      if (held) {
        Flight flight = group(next).inFlight.get(delivery.position());
        lease(group(next), delivery.position(), flight, inMillis(millis));
      }
      return held;
    });
  }

  @Override
  public boolean reject(Delivery delivery) {
    return model.change(next -> {
      boolean held = holds(next, delivery);
      GroupOptions options = group(next).options;
      if (held && options.deadLetterTopic().isEmpty()) {
        long backoff = options.backoffMillis(delivery.deliveries());
        delay(next, delivery, backoff > 0 ? backoff : options.ackDeadlineMillis());
      } else if (held) {
        giveUp(next, group(next), next.topic(topic), delivery.position());
      }
      return held;
    });
  }

  @Override
  public void startAt(Seek place) {
    model.change(next -> {
      ModelTopic log = next.topic(topic);
      long position = log.resolve(place, model.nowMillis());
      refuseUnless(position <= log.last, POSITION_OUT_OF_RANGE, place);
      requireNothingHeld(next);
      group(next).inFlight.clear();
      group(next).id = ++next.lastGroupId;
      group(next).position = position;
      return position;
    });
  }

  @Override
  public void alter(GroupOptions options) {
    model.change(next -> {
      next.checkDeadLetter(topic, options);
      group(next).options = options;
      return options;
    });
  }

  @Override
  public boolean drop() {
    return model.change(next -> {
      ModelTopic log = next.topic(topic);
      if (log.groups.containsKey(name)) {
        requireNothingHeld(next);
      }
      ModelGroup group = log.groups.remove(name);
      if (group != null) {
        log.readers.put(name, group.committed());
      }
      return group != null;
    });
  }
}
