package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.DUPLICATE_ID;
import static io.levee.store.StoreException.Code.MESSAGE_GONE;
import static io.levee.store.StoreException.Code.NOT_IN_BRANCH;
import static io.levee.store.StoreException.Code.WRONG_KIND;

import io.levee.store.BranchOperation;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Item;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.Receipt.Outcome;
import io.levee.store.StoreTransaction.OnDuplicate;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.TopicMessage;
import io.levee.testkit.model.ModelDtx.ModelPromise;
import io.levee.testkit.model.ModelSubscriptions.ModelSubscription;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** One prepare of the model under way: what is promised, and why it cannot be. */
final class ModelPrepare {

  private record Identified(Destination destination, MessageIdentity identity) {}

  private final ModelState state;
  private final long preparedAtMillis;
  private final ModelCommit checks;
  private final ModelState trial;
  private final ModelCommit trialCommit;
  private final TreeMap<Integer, ModelPromise> promises = new TreeMap<>();
  private final Set<Identified> identities = new HashSet<>();
  private int ordinal;

  ModelPrepare(ModelState state, ModelStore model) {
    this.state = state;
    this.preparedAtMillis = model.nowMillis();
    this.checks = model.commitOn(state);
    this.trial = state.copy();
    this.trialCommit = model.commitOn(trial);
  }

  /** What is promised so far, by ordinal. */
  SortedMap<Integer, ModelPromise> promises() {
    return promises;
  }

  long nowMillis() {
    return preparedAtMillis;
  }

  /** The next operation begins. */
  void next() {
    ordinal++;
  }

  void enqueue(Destination name, Message message, OnDuplicate onDuplicate, long dueAtMillis) {
    ModelDestination destination = checks.checkEnqueue(name, message);
    boolean first =
        message.identity().map(id -> identities.add(new Identified(name, id))).orElse(true);
    boolean stored =
        message
            .identity()
            .flatMap(destination::find)
            .filter(found -> promises.values().stream().noneMatch(p -> p.holds(found.position())))
            .isPresent();
    boolean delayed = message.identity().flatMap(destination::findDelayed).isPresent();
    if (stored || delayed || !first) {
      ModelCommit.refuseUnless(onDuplicate == OnDuplicate.KEEP_STORED, DUPLICATE_ID, message);
      checks.giveUp(message.body());
      return;
    }
    Bytes body = checks.take(message.body());
    promise(
        new BranchOperation(
            ordinal,
            Kind.ENQUEUE,
            Optional.of(name),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(message.header()),
            message.header().size() + body.size()),
        commit -> commit.enqueuePrepared(name, message, body, dueAtMillis));
  }

  void checkTarget(Destination target) {
    ModelCommit.refuseUnless(
        target.kind() != Destination.Kind.DEAD_LETTER_CHANNEL, WRONG_KIND, target);
    state.require(target);
  }

  void checkChannel(Destination channel) {
    state.require(channel);
  }

  void hold(
      Kind kind,
      Position position,
      Optional<Destination> target,
      Function<ModelCommit, Outcome> keeping) {
    Optional<ModelMessage> found = state.find(position);
    if (found.isEmpty() || promises.values().stream().anyMatch(p -> p.holds(position))) {
      return;
    }
    Destination place = state.holder(position).orElseThrow().destination;
    ModelCommit.refuseUnless(place.kind() != Destination.Kind.TOPIC, WRONG_KIND, position);
    state.requireFree(position);
    promise(
        new BranchOperation(
            ordinal,
            kind,
            Optional.of(place),
            Optional.empty(),
            Optional.of(position),
            Optional.empty(),
            target,
            Optional.empty(),
            found.get().countedBytes()),
        keeping);
  }

  void requireLeased(Position position, boolean valid) {
    checks.requireLeased(
        position, valid && promises.values().stream().noneMatch(p -> p.holds(position)));
  }

  void consume(Position position) {
    boolean there =
        state.find(position).isPresent()
            && promises.values().stream().noneMatch(p -> p.holds(position));
    ModelCommit.refuseUnless(there, MESSAGE_GONE, position);
    hold(Kind.ACKNOWLEDGE, position, Optional.empty(), c -> c.acknowledgeHeld(position));
  }

  void restore(Position position, Optional<Destination> target) {
    state
        .find(position)
        .ifPresent(message -> {
          Destination place = checks.restoreTarget(message, target).destination;
          hold(
              Kind.RESTORE,
              position,
              Optional.of(place),
              commit -> commit.restoreHeld(position, place));
        });
  }

  void settle(Destination name, Bytes subscription, long sequence) {
    ModelCommit.refuseUnless(name.kind() == Destination.Kind.TOPIC, WRONG_KIND, name);
    ModelDestination topic = state.require(name);
    ModelSubscription settling = topic.subscriptions.get(subscription);
    Optional<ModelMessage> waiting =
        Optional.ofNullable(topic.messages.get(sequence))
            .filter(message -> settling != null && settling.waitsFor(sequence));
    boolean taken =
        promises.values().stream()
            .anyMatch(each ->
                each.holds(name, subscription, sequence)
                    || (waiting.isPresent() && each.holds(waiting.get().position())));
    if (waiting.isEmpty() || taken) {
      return;
    }
    state.requireFree(waiting.get().position());
    state.requireFree(name, subscription, sequence);
    promise(
        new BranchOperation(
            ordinal,
            Kind.SETTLE,
            Optional.of(name),
            Optional.empty(),
            Optional.of(waiting.get().position()),
            Optional.of(subscription),
            Optional.empty(),
            Optional.empty(),
            waiting.get().countedBytes()),
        commit -> commit.settleHeld(name, subscription, sequence));
  }

  void refuse(String operation) {
    ModelCommit.refuseUnless(false, NOT_IN_BRANCH, "an XA branch: " + operation);
  }

  private void promise(BranchOperation operation, Function<ModelCommit, Outcome> keeping) {
    promises.put(ordinal, new ModelPromise(operation, Set.of(), keeping));
  }

  // Collections, and topics that keep their messages.

  void put(String collection, Item item) {
    checks.checkPut(collection, item);
    long bytes = item.key().size() + (long) item.value().size();
    promise(
        Kind.PUT,
        collection,
        bytes,
        Set.of(List.of("item", collection, item.key())),
        commit -> commit.putHeld(collection, item));
  }

  void delete(String collection, Bytes key) {
    checks.checkDelete(collection, key);
    promise(
        Kind.DELETE,
        collection,
        key.size(),
        Set.of(List.of("item", collection, key)),
        commit -> commit.deleteHeld(collection, key));
  }

  void expect(String collection, Bytes key, Consumer<ModelState> check) {
    check.accept(state);
    state.requireUnwritten("item", collection, key);
    promise(
        Kind.EXPECT, collection, key.size(), Set.of(List.of("item", collection, key)), c -> null);
  }

  /** Reads see those before them, so they are tried on a copy. */
  void read(String topic, String reader, long to, Consumer<ModelState> move) {
    move.accept(trial);
    promise(
        Kind.READ,
        topic,
        0,
        Set.of(List.of("reader", topic, reader)),
        commit -> commit.moveReader(topic, reader, to));
  }

  void append(String topic, List<TopicMessage> messages, ModelAppend appended) {
    ModelAppend tried = new ModelAppend();
    trialCommit.append(topic, messages, tried);
    trialCommit.answerAppends();
    List<TopicMessage> kept = new ArrayList<>();
    Set<List<Object>> keys = new HashSet<>();
    for (int i = 0; i < messages.size(); i++) {
      if (!tried.repeated().containsKey(i)) {
        TopicMessage message = messages.get(i);
        kept.add(message);
        message.identity().ifPresent(name -> keys.add(List.of("identity", topic, name)));
        message
            .producerSequence()
            .ifPresent(mine -> keys.add(List.of("producer", topic, mine.producer())));
        message.deduplicationKey().ifPresent(key -> keys.add(List.of("repetition", topic, key)));
      }
    }
    long lastStored = state.topic(topic).last;
    promise(
        Kind.APPEND,
        topic,
        kept.stream().mapToLong(TopicMessage::size).sum(),
        keys,
        commit ->
            commit.appendHeld(
                topic, messages, tried.repeated(), lastStored, preparedAtMillis, appended));
  }

  void delay(DelayedMessage delayed) {
    trialCommit.delay(delayed);
    String topic = delayed.append().topic();
    promise(
        Kind.APPEND_LATER,
        topic,
        delayed.message().size(),
        keys(delayed.append(), Optional.of(delayed)),
        commit -> commit.delayHeld(delayed));
  }

  /** It is taken out now, and given back by a rollback. */
  void cancel(DelayedAppend delayed) {
    Optional<DelayedMessage> taken = checks.takeDelayed(delayed);
    taken.ifPresent(message -> trialCommit.takeDelayed(delayed));
    promise(
        Kind.CANCEL_DELAYED,
        delayed.topic(),
        taken.map(message -> message.message().size()).orElse(0),
        keys(delayed, taken),
        commit -> commit.cancelHeld(delayed, taken.isPresent()));
    taken.ifPresent(message ->
        promises.computeIfPresent(
            ordinal, (same, promise) -> promise.givingBack(c -> c.delayHeld(message))));
  }

  private static Set<List<Object>> keys(DelayedAppend append, Optional<DelayedMessage> delayed) {
    Set<List<Object>> keys = new HashSet<>();
    keys.add(List.of("delayed", append.topic(), append));
    delayed
        .flatMap(each -> each.message().identity())
        .ifPresent(name -> keys.add(List.of("identity", append.topic(), name)));
    return keys;
  }

  void acknowledge(ModelGroupView group, Delivery delivery) {
    group.settleOrRefuse(trial, delivery);
    promise(
        Kind.ACKNOWLEDGE_DELIVERY,
        delivery.topic(),
        0,
        Set.of(List.of("flight", delivery.topic(), delivery.group(), delivery.position())),
        commit -> commit.acknowledgeHeld(delivery));
  }

  private void promise(
      Kind kind,
      String name,
      long bytes,
      Set<List<Object>> keys,
      Function<ModelCommit, Outcome> keeping) {
    BranchOperation operation =
        new BranchOperation(
            ordinal,
            kind,
            Optional.empty(),
            Optional.of(name),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            bytes);
    promises.put(ordinal, new ModelPromise(operation, keys, keeping));
  }
}
