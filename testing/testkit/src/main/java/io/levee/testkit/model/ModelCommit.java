package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.ALREADY_EXPIRED;
import static io.levee.store.StoreException.Code.CONTENT_NOT_READY;
import static io.levee.store.StoreException.Code.DUPLICATE_ID;
import static io.levee.store.StoreException.Code.IDENTITY_EXISTS;
import static io.levee.store.StoreException.Code.MESSAGE_GONE;
import static io.levee.store.StoreException.Code.MESSAGE_TOO_LARGE;
import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.NO_ORIGIN;
import static io.levee.store.StoreException.Code.OUT_OF_ORDER_SEQUENCE;
import static io.levee.store.StoreException.Code.TOPIC_MESSAGE_TOO_LARGE;
import static io.levee.store.StoreException.Code.TOPIC_RETAIN_EXCEEDED;
import static io.levee.store.StoreException.Code.UNKNOWN_LANE;
import static io.levee.store.StoreException.Code.VALUE_TOO_LARGE;
import static io.levee.store.StoreException.Code.WRONG_KIND;

import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions.Expiry;
import io.levee.store.Item;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction.OnDuplicate;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.ProducerSequence;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.StoreLimits;
import io.levee.testkit.model.ModelDestination.ModelDelayedJob;
import io.levee.testkit.model.ModelMessage.ModelOrigin;
import io.levee.testkit.model.ModelSubscriptions.ModelSubscription;
import io.levee.testkit.model.ModelTopic.ModelProducer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** One commit of the model under way: what every operation does to a copy of the state. */
final class ModelCommit {

  private final ModelState state;
  private final StoreLimits limits;
  private final long nowMillis;
  private final Map<String, long[]> appendedHere = new HashMap<>();
  private final List<Runnable> committed = new ArrayList<>();

  ModelCommit(ModelState state, StoreLimits limits, long nowMillis) {
    this.state = state;
    this.limits = limits;
    this.nowMillis = nowMillis;
  }

  Outcome enqueue(Destination name, Message message, OnDuplicate onDuplicate, long dueAtMillis) {
    ModelDestination destination = checkEnqueue(name, message);
    Optional<Outcome> duplicate = duplicate(destination, message);
    if (duplicate.isPresent()) {
      refuseUnless(onDuplicate == OnDuplicate.KEEP_STORED, DUPLICATE_ID, message);
      giveUp(message.body());
      return duplicate.get();
    }
    return store(destination, message, take(message.body()), dueAtMillis);
  }

  /** A prepared message is stored; one of its identity may have been stored meanwhile. */
  Outcome enqueuePrepared(Destination name, Message message, Bytes body, long dueAtMillis) {
    ModelDestination destination = state.require(name);
    return duplicate(destination, message)
        .orElseGet(() -> store(destination, message, body, dueAtMillis));
  }

  private static Optional<Outcome> duplicate(ModelDestination destination, Message message) {
    return message
        .identity()
        .filter(destination::uses)
        .map(id -> new Outcome(Status.DUPLICATE, destination.find(id).map(ModelMessage::position)));
  }

  Outcome cancelDelayed(Destination name, MessageIdentity identity) {
    ModelDestination queue = state.require(name);
    return outcomeOfCancel(queue.findDelayed(identity).map(queue.delayed::remove).orElse(false));
  }

  Outcome cancelJob(Destination name, DelayedJob.Key key) {
    return outcomeOfCancel(state.require(name).takeDelayed(key).isPresent());
  }

  Outcome runJobNow(Destination name, DelayedJob.Key key) {
    ModelDestination queue = state.require(name);
    return queue
        .takeDelayed(key)
        .map(job -> outcome(true, queue.append(job.message(), job.body(), nowMillis)))
        .orElseGet(() -> outcomeOfCancel(false));
  }

  Outcome moveJob(Destination name, DelayedJob.Key key, Destination targetName) {
    ModelDestination queue = state.require(name);
    refuseUnless(targetName.kind() == Destination.Kind.QUEUE, WRONG_KIND, targetName);
    ModelDestination target = state.require(targetName);
    Optional<ModelDelayedJob> taken = queue.takeDelayed(key);
    if (taken.isPresent()) {
      ModelDelayedJob job = taken.get();
      Message old = job.message();
      Message moved =
          new Message(
              old.header(),
              old.body(),
              old.identity().filter(id -> !target.uses(id)),
              old.expiresAtMillis(),
              old.lane() < target.options.lanes() ? old.lane() : 0);
      state.lastJobNumber++;
      target.delayed.add(
          new ModelDelayedJob(
              job.dueAtMillis(), state.lastJobNumber, moved, job.body(), job.storedAtMillis()));
    }
    return outcomeOfCancel(taken.isPresent());
  }

  Outcome cancelRetry(Position position) {
    return waitingIn(position).isPresent() ? acknowledge(position) : outcome(false, position);
  }

  Outcome retryNow(Position position) {
    return waitingIn(position)
        .map(queue -> setRetry(position, 0, queue.retryOf(position).unfinishedRuns()))
        .orElseGet(() -> outcome(false, position));
  }

  private Optional<ModelDestination> waitingIn(Position position) {
    return state
        .holder(position)
        .filter(queue -> queue.isWaiting(position, nowMillis) && !state.isHeld(position));
  }

  Outcome setRetry(Position position, long delayMillis, int unfinishedRuns) {
    long availableAtMillis = delayMillis == 0 ? Long.MIN_VALUE : after(nowMillis, delayMillis);
    ModelRetry retry = new ModelRetry(availableAtMillis, unfinishedRuns);
    state.holder(position).ifPresent(queue -> queue.retries.put(position.sequence(), retry));
    return outcome(state.find(position).isPresent(), position);
  }

  long nowMillis() {
    return nowMillis;
  }

  /** Adds a delay to a time without overflowing. */
  static long after(long nowMillis, long delayMillis) {
    return nowMillis + Math.min(delayMillis, Long.MAX_VALUE - nowMillis);
  }

  /** Refuses what the destination does not take. */
  ModelDestination checkEnqueue(Destination name, Message message) {
    ModelDestination destination = state.require(name);
    refuseUnless(!destination.isChannel(), WRONG_KIND, name);
    refuseUnless(message.lane() < destination.options.lanes(), UNKNOWN_LANE, message);
    refuseUnless(fits(message.header()), MESSAGE_TOO_LARGE, message);
    refuseUnless(message.body().size() <= limits.maxBodyBytes(), MESSAGE_TOO_LARGE, message);
    boolean named =
        message
            .identity()
            .filter(identity -> identity.producer().size() > limits.maxNameBytes())
            .isEmpty();
    refuseUnless(named, NAME_TOO_LONG, message);
    refuseUnless(!isTooLate(destination, message), ALREADY_EXPIRED, message);
    return destination;
  }

  Outcome remember(MessageIdentity identity) {
    refuseUnless(identity.producer().size() <= limits.maxNameBytes(), NAME_TOO_LONG, identity);
    advance(identity);
    return new Outcome(Status.APPLIED, Optional.empty());
  }

  private void advance(MessageIdentity identity) {
    state.lastProducerSequences.merge(identity.producer(), identity.sequence(), Math::max);
  }

  private Outcome store(
      ModelDestination destination, Message message, Bytes body, long dueAtMillis) {
    message.identity().ifPresent(this::advance);
    if (dueAtMillis > nowMillis) {
      state.lastJobNumber++;
      destination.delayed.add(
          new ModelDelayedJob(dueAtMillis, state.lastJobNumber, message, body, nowMillis));
      return new Outcome(Status.APPLIED, Optional.empty());
    }
    return new Outcome(Status.APPLIED, Optional.of(destination.append(message, body, nowMillis)));
  }

  Outcome acknowledge(Position position) {
    requireFreeIfThere(position);
    return acknowledgeHeld(position);
  }

  Outcome consume(Position position) {
    refuseUnless(state.find(position).isPresent(), MESSAGE_GONE, position);
    return acknowledge(position);
  }

  void requireLeased(Position position, boolean valid) {
    refuseUnless(valid && state.find(position).isPresent(), Code.DELIVERY_LAPSED, position);
    state.requireFree(position);
  }

  private void requireFreeIfThere(Position position) {
    if (state.find(position).isPresent()) {
      state.requireFree(position);
    }
  }

  Outcome acknowledgeHeld(Position position) {
    Optional<ModelMessage> taken = take(position);
    return outcome(taken.isPresent(), position);
  }

  Outcome move(Position position, Destination name) {
    refuseUnless(name.kind() != Destination.Kind.DEAD_LETTER_CHANNEL, WRONG_KIND, name);
    state.require(name);
    requireFreeIfThere(position);
    return moveHeld(position, name);
  }

  Outcome moveHeld(Position position, Destination name) {
    ModelDestination target = state.require(name);
    return relocate(position, message -> target, (from, message) -> message);
  }

  Outcome deadLetter(Position position, String channel, String reason) {
    state.require(Destination.deadLetterChannel(channel));
    requireFreeIfThere(position);
    return deadLetterHeld(position, channel, reason);
  }

  Outcome deadLetterHeld(Position position, String channel, String reason) {
    ModelDestination target = state.require(Destination.deadLetterChannel(channel));
    return relocate(
        position,
        message -> target,
        (from, message) -> {
          Destination origin = message.origin().map(ModelOrigin::destination).orElse(from);
          long sequence = message.origin().map(ModelOrigin::sequence).orElse(position.sequence());
          return message.from(
              new ModelOrigin(origin, sequence, reason, nowMillis, message.redeliveries()));
        });
  }

  Outcome restore(Position position, Optional<Destination> target) {
    requireFreeIfThere(position);
    return relocate(
        position, message -> restoreTarget(message, target), (from, message) -> message.fresh());
  }

  /** Where a dead letter goes back to. */
  ModelDestination restoreTarget(ModelMessage message, Optional<Destination> target) {
    return target.map(this::restorable).orElseGet(() -> originOf(message));
  }

  Outcome restoreHeld(Position position, Destination place) {
    return relocate(position, message -> state.require(place), (from, message) -> message.fresh());
  }

  Outcome recordRedelivery(Position position) {
    requireFreeIfThere(position);
    return replace(position, ModelMessage::redelivered);
  }

  Outcome updateHeader(Position position, Bytes header) {
    boolean fits = state.find(position).isEmpty() || fits(header);
    requireFreeIfThere(position);
    refuseUnless(fits, MESSAGE_TOO_LARGE, position);
    return replace(position, message -> message.withHeader(header));
  }

  Outcome retain(Destination name, Message message) {
    ModelDestination destination = state.require(name);
    long size = message.header().size() + message.body().size();
    boolean readable = message.body() instanceof Message.Inline;
    refuseUnless(readable && size <= limits.maxRetainedBytes(), MESSAGE_TOO_LARGE, message);
    destination.retained = Optional.of(message);
    return new Outcome(Status.APPLIED, Optional.empty());
  }

  Outcome clearRetained(Destination name) {
    ModelDestination destination = state.require(name);
    boolean there = destination.retained.isPresent();
    destination.retained = Optional.empty();
    return new Outcome(there ? Status.APPLIED : Status.ABSENT, Optional.empty());
  }

  Outcome put(String collection, Item item) {
    checkPut(collection, item);
    return putHeld(collection, item);
  }

  void checkPut(String collection, Item item) {
    state.collection(collection);
    refuseUnless(item.key().size() <= limits.maxNameBytes(), NAME_TOO_LONG, item);
    refuseUnless(item.value().size() <= limits.maxValueBytes(), VALUE_TOO_LARGE, item);
    state.requireFree("item", collection, item.key());
  }

  Outcome putHeld(String collection, Item item) {
    state.collection(collection).put(item.key(), item.value());
    return new Outcome(Status.APPLIED, Optional.empty());
  }

  Outcome delete(String collection, Bytes key) {
    checkDelete(collection, key);
    return deleteHeld(collection, key);
  }

  void checkDelete(String collection, Bytes key) {
    state.collection(collection);
    state.requireFree("item", collection, key);
  }

  Outcome deleteHeld(String collection, Bytes key) {
    boolean there = state.collection(collection).remove(key) != null;
    return new Outcome(there ? Status.APPLIED : Status.ABSENT, Optional.empty());
  }

  /** A read has no outcome. */
  Outcome moveReader(String topic, String reader, long to) {
    state.topic(topic).readers.put(reader, to);
    return null;
  }

  /**
   * What was delayed and came to be due since the prepare may be the same message.
   *
   * @param leftOut the duplicates that the prepare found. A position after {@code lastStored} is
   *     provisional: the original belongs to the same branch
   */
  Outcome appendHeld(
      String name,
      List<TopicMessage> messages,
      Map<Integer, Long> leftOut,
      long lastStored,
      long preparedAtMillis,
      ModelAppend appended) {
    ModelTopic topic = state.topic(name);
    for (int i = 0; i < messages.size(); i++) {
      TopicMessage message = messages.get(i);
      Long found = leftOut.get(i);
      if (found == null && !topic.repeatsOneSince(message, preparedAtMillis)) {
        long position = topic.append(message, nowMillis).position();
        committed.add(() -> appended.appended(position));
      } else {
        long position = found != null && found <= lastStored ? found : original(topic, message);
        committed.add(() -> appended.repeated(position));
      }
    }
    return new Outcome(Status.APPLIED, Optional.empty());
  }

  private static long original(ModelTopic topic, TopicMessage message) {
    return message
        .producerSequence()
        .flatMap(sequence -> known(topic, sequence))
        .or(() ->
            message.deduplicationKey().map(topic.standing::get).map(StoredTopicMessage::position))
        .orElse(0L);
  }

  Outcome acknowledgeHeld(Delivery delivery) {
    ModelGroup group = state.topic(delivery.topic()).groups.get(delivery.group());
    boolean there =
        group != null
            && group.id == delivery.groupId()
            && group.inFlight.remove(delivery.position()) != null;
    return new Outcome(there ? Status.APPLIED : Status.ABSENT, Optional.empty());
  }

  /**
   * Messages that are checked together: one that may be a repetition is checked alone, and those of
   * a producer for as long as their numbers follow each other.
   */
  Outcome append(String name, List<TopicMessage> messages, ModelAppend appended) {
    ModelTopic topic = state.topic(name);
    List<TopicMessage> together = new ArrayList<>();
    for (TopicMessage message : messages) {
      if (!together.isEmpty() && !follows(message, together.getLast())) {
        appendNew(topic, together, appended);
        together.clear();
      }
      together.add(message);
    }
    appendNew(topic, together, appended);
    return new Outcome(Status.APPLIED, Optional.empty());
  }

  private static boolean follows(TopicMessage message, TopicMessage before) {
    Optional<ProducerSequence> sequence = message.producerSequence();
    boolean inSequence =
        before
            .producerSequence()
            .map(last -> sequence.filter(next -> next.follows(last)).isPresent())
            .orElse(sequence.isEmpty());
    return inSequence
        && message.deduplicationKey().isEmpty()
        && before.deduplicationKey().isEmpty();
  }

  private void appendNew(ModelTopic topic, List<TopicMessage> together, ModelAppend appended) {
    List<TopicMessage> left = new ArrayList<>(together);
    together.get(0).producerSequence().ifPresent(first -> checkSequence(topic, first));
    left.removeIf(message -> isRepeated(topic, message, appended));
    append(topic, left, appended);
  }

  private void checkSequence(ModelTopic topic, ProducerSequence first) {
    String producer = first.producer();
    refuseUnless(Bytes.utf8(producer).size() <= limits.maxNameBytes(), NAME_TOO_LONG, first);
    state.requireFree("producer", topic.name, producer);
    ModelProducer known = topic.producers.get(producer);
    refuseUnless(
        known == null || first.sequence() <= known.last() + 1, OUT_OF_ORDER_SEQUENCE, first);
  }

  private boolean isRepeated(ModelTopic topic, TopicMessage message, ModelAppend appended) {
    Optional<Long> standing =
        standing(topic, message)
            .map(StoredTopicMessage::position)
            .or(() -> message.producerSequence().flatMap(sequence -> known(topic, sequence)));
    standing.ifPresent(position -> committed.add(() -> appended.repeated(position)));
    return standing.isPresent();
  }

  private static Optional<Long> known(ModelTopic topic, ProducerSequence sequence) {
    return Optional.ofNullable(topic.producers.get(sequence.producer()))
        .filter(producer -> sequence.sequence() <= producer.last())
        .map(producer -> producer.position(sequence.sequence()));
  }

  /** Tells those who appended where their messages are, once nothing refuses them any more. */
  void answerAppends() {
    committed.forEach(Runnable::run);
  }

  private Optional<StoredTopicMessage> standing(ModelTopic topic, TopicMessage message) {
    Optional<Bytes> key =
        message.deduplicationKey().filter(any -> topic.options.deduplicateMillis() > 0);
    key.ifPresent(
        repeats -> refuseUnless(repeats.size() <= limits.maxNameBytes(), NAME_TOO_LONG, message));
    key.ifPresent(repeats -> state.requireFree("repetition", topic.name, repeats));
    return key.map(topic.standing::get)
        .filter(first -> nowMillis - first.appendedAtMillis() < topic.options.deduplicateMillis());
  }

  private void append(ModelTopic topic, List<TopicMessage> messages, ModelAppend appended) {
    for (TopicMessage message : messages) {
      refuseUnless(fits(topic.options, message), TOPIC_MESSAGE_TOO_LARGE, message);
    }
    long[] own = appendedHere.computeIfAbsent(topic.name, name -> new long[2]);
    own[0] += messages.stream().mapToLong(TopicMessage::size).sum();
    own[1] += messages.size();
    boolean kept =
        (topic.options.retainBytes() == 0 || own[0] <= topic.options.retainBytes())
            && (topic.options.retainMessages() == 0 || own[1] <= topic.options.retainMessages());
    refuseUnless(kept, TOPIC_RETAIN_EXCEEDED, topic.name);
    for (TopicMessage message : messages) {
      checkIdentity(topic, message);
      long position = topic.append(message, nowMillis).position();
      committed.add(() -> appended.appended(position));
    }
  }

  Outcome delay(DelayedMessage delayed) {
    ModelTopic topic = state.topic(delayed.append().topic());
    TopicMessage message = delayed.message();
    refuseUnless(fits(topic.options, message), TOPIC_MESSAGE_TOO_LARGE, message);
    checkIdentity(topic, message);
    int keySize = message.deduplicationKey().map(Bytes::size).orElse(0);
    refuseUnless(keySize <= limits.maxNameBytes(), NAME_TOO_LONG, message);
    return delayHeld(delayed);
  }

  Outcome delayHeld(DelayedMessage delayed) {
    state.topic(delayed.append().topic()).delayed.put(delayed.append(), delayed.message());
    return new Outcome(Status.APPLIED, Optional.empty());
  }

  Outcome cancel(DelayedAppend delayed) {
    return outcomeOfCancel(takeDelayed(delayed).isPresent());
  }

  Outcome appendNow(DelayedAppend delayed) {
    Optional<DelayedMessage> taken = takeDelayed(delayed);
    ModelTopic topic = state.topic(delayed.topic());
    taken.ifPresent(each -> topic.appendUnlessRepeated(each.message(), nowMillis));
    topic.trim();
    return outcomeOfCancel(taken.isPresent());
  }

  /** Takes a message out of the delayed ones; empty when it is not there. */
  Optional<DelayedMessage> takeDelayed(DelayedAppend delayed) {
    ModelTopic topic = state.topic(delayed.topic());
    state.requireFree("delayed", topic.name, delayed);
    return Optional.ofNullable(topic.delayed.remove(delayed))
        .map(message -> new DelayedMessage(delayed, message));
  }

  /** One that the branch itself has appended for later is there only now. */
  Outcome cancelHeld(DelayedAppend delayed, boolean taken) {
    return outcomeOfCancel(taken || state.topic(delayed.topic()).delayed.remove(delayed) != null);
  }

  private static Outcome outcomeOfCancel(boolean there) {
    return new Outcome(there ? Status.APPLIED : Status.ABSENT, Optional.empty());
  }

  private void checkIdentity(ModelTopic topic, TopicMessage message) {
    String identity = message.identity().orElse("");
    refuseUnless(Bytes.utf8(identity).size() <= limits.maxNameBytes(), NAME_TOO_LONG, message);
    if (!identity.isEmpty()) {
      state.requireFree("identity", topic.name, identity);
    }
    refuseUnless(identity.isEmpty() || !topic.holds(identity), IDENTITY_EXISTS, message);
  }

  /** What a message became that was given up on; it counts as large as that was. */
  void appendLetter(String name, TopicMessage dead, TopicMessage letter) {
    ModelTopic topic = state.topic(name);
    long retained = topic.options.retainBytes();
    refuseUnless(fits(topic.options, dead), TOPIC_MESSAGE_TOO_LARGE, dead);
    refuseUnless(retained == 0 || letter.size() <= retained, TOPIC_RETAIN_EXCEEDED, letter);
    topic.append(letter, nowMillis);
  }

  Outcome acknowledge(ModelGroupView group, Delivery delivery) {
    group.settleOrRefuse(state, delivery);
    return new Outcome(Status.APPLIED, Optional.empty());
  }

  private boolean fits(TopicOptions options, TopicMessage message) {
    int size = message.size();
    return size <= limits.maxValueBytes()
        && (options.maxMessageBytes() == 0 || size <= options.maxMessageBytes())
        && (options.retainBytes() == 0 || size <= options.retainBytes());
  }

  Outcome settle(Destination name, Bytes subscription, long sequence) {
    refuseUnless(name.kind() == Destination.Kind.TOPIC, WRONG_KIND, name);
    ModelDestination topic = state.require(name);
    ModelSubscription settling = topic.subscriptions.get(subscription);
    boolean pending =
        settling != null
            && topic.pending(subscription).anyMatch(m -> m.position().sequence() == sequence);
    if (pending) {
      state.requireFree(topic.messages.get(sequence).position());
      state.requireFree(name, subscription, sequence);
    }
    return settleHeld(name, subscription, sequence);
  }

  Outcome settleHeld(Destination name, Bytes subscription, long sequence) {
    ModelDestination topic = state.require(name);
    ModelSubscription settling = topic.subscriptions.get(subscription);
    boolean pending =
        topic.pending(subscription).anyMatch(m -> m.position().sequence() == sequence);
    if (pending) {
      topic.subscriptions.put(subscription, settling.settling(sequence));
      if (!topic.isWaitedFor(sequence)) {
        topic.messages.remove(sequence);
      }
    }
    return new Outcome(pending ? Status.APPLIED : Status.ABSENT, Optional.empty());
  }

  /** Discards or dead-letters at most {@code limit} messages; answers how many. */
  int expire(long atMillis, int limit) {
    List<Position> expired = expired(state, atMillis, limit);
    for (Position position : expired) {
      Optional<String> channel = state.holder(position).orElseThrow().options.deadLetterChannel();
      channel.ifPresentOrElse(
          name -> deadLetter(position, name, "expired"), () -> acknowledge(position));
    }
    return expired.size();
  }

  /** What may be removed because its time has come, the longest expired first. */
  static List<Position> expired(ModelState state, long atMillis, int limit) {
    return state.destinations.values().stream()
        .filter(destination -> destination.options.expiry() != Expiry.KEEP)
        .flatMap(destination -> destination.messages.values().stream())
        .filter(message -> message.isExpired(atMillis) && !state.isHeld(message.position()))
        .sorted(
            Comparator.comparingLong(ModelMessage::expiresAtMillis)
                .thenComparing(ModelMessage::position))
        .limit(limit)
        .map(ModelMessage::position)
        .toList();
  }

  private interface Alteration {
    ModelMessage of(Destination from, ModelMessage message);
  }

  private Outcome relocate(
      Position position, Function<ModelMessage, ModelDestination> to, Alteration alteration) {
    Optional<ModelMessage> found = state.find(position);
    if (found.isEmpty()) {
      return outcome(false, position);
    }
    ModelMessage message = found.get();
    ModelDestination target = to.apply(message);
    ModelDestination from = state.holder(position).orElseThrow();
    from.messages.remove(position.sequence());
    int lane = position.lane() < target.options.lanes() ? position.lane() : 0;
    boolean taken = message.identity().filter(target::uses).isPresent();
    ModelMessage altered = alteration.of(from.destination, message);
    return add(target, altered.at(target.nextPosition(lane), !taken, target.isChannel()));
  }

  private static Outcome add(ModelDestination destination, ModelMessage message) {
    destination.messages.put(message.position().sequence(), message);
    return new Outcome(Status.APPLIED, Optional.of(message.position()));
  }

  private Outcome replace(Position position, Function<ModelMessage, ModelMessage> change) {
    Optional<ModelMessage> found = state.find(position);
    found.ifPresent(message ->
        state
            .holder(position)
            .orElseThrow()
            .messages
            .put(position.sequence(), change.apply(message)));
    return outcome(found.isPresent(), position);
  }

  private Optional<ModelMessage> take(Position position) {
    Optional<ModelMessage> found = state.find(position);
    found.ifPresent(
        message -> state.holder(position).orElseThrow().messages.remove(position.sequence()));
    return found;
  }

  void giveUp(Message.Body body) {
    if (body instanceof Content content) {
      state.contents.remove(content.contentId());
    }
  }

  Bytes take(Message.Body body) {
    if (body instanceof Message.Inline inline) {
      return inline.bytes();
    }
    Content content = (Content) body;
    Bytes bytes = state.contents.remove(content.contentId());
    refuseUnless(bytes != null && bytes.size() == content.size(), CONTENT_NOT_READY, content);
    return bytes;
  }

  private ModelDestination restorable(Destination target) {
    refuseUnless(target.kind() != Destination.Kind.DEAD_LETTER_CHANNEL, WRONG_KIND, target);
    return state.require(target);
  }

  private ModelDestination originOf(ModelMessage message) {
    return message
        .origin()
        .flatMap(origin -> state.find(origin.destination()))
        .orElseThrow(() ->
            new StoreException(
                NO_ORIGIN, "The message at " + message.position() + " has no origin"));
  }

  private boolean isTooLate(ModelDestination destination, Message message) {
    return destination.options.expiry() != Expiry.KEEP
        && message.expiresAtMillis() != 0
        && message.expiresAtMillis() <= nowMillis;
  }

  private boolean fits(Bytes header) {
    return header.size() <= limits.maxHeaderBytes();
  }

  private static Outcome outcome(boolean applied, Position position) {
    return new Outcome(applied ? Status.APPLIED : Status.ABSENT, Optional.of(position));
  }

  static void refuseUnless(boolean granted, StoreException.Code code, Object subject) {
    if (!granted) {
      throw new StoreException(code, "The model refused the operation on " + subject);
    }
  }
}
