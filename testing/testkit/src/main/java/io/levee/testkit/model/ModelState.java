package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.BRANCH_IN_DOUBT;
import static io.levee.store.StoreException.Code.DEAD_LETTER_IS_THE_TOPIC;
import static io.levee.store.StoreException.Code.MESSAGE_HELD;
import static io.levee.store.StoreException.Code.UNKNOWN_COLLECTION;
import static io.levee.store.StoreException.Code.UNKNOWN_DESTINATION;

import io.levee.store.BranchId;
import io.levee.store.BranchOperation;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.topic.GroupOptions;
import io.levee.testkit.model.ModelDtx.ModelBranch;
import io.levee.testkit.model.ModelDtx.ModelPromise;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Everything the model holds at one commit. A commit alters a copy, which then takes the place of
 * the state before: so a refusal in the middle leaves nothing behind, and readers need no lock.
 */
final class ModelState {

  final TreeMap<Destination, ModelDestination> destinations = new TreeMap<>();
  final Map<Bytes, Long> lastProducerSequences = new HashMap<>();

  /** Streamed payloads that no message took so far. */
  final Map<Long, Bytes> contents = new HashMap<>();

  /** Branches in the order of their prepares. */
  final TreeMap<Long, ModelBranch> branches = new TreeMap<>();

  /** Programs' own keys and values. */
  final TreeMap<String, TreeMap<Bytes, Bytes>> collections = new TreeMap<>();

  /** Topics that keep their messages. */
  final TreeMap<String, ModelTopic> topics = new TreeMap<>();

  long lastTopicId;
  int lastGroupId;
  long lastBranchNumber;
  long lastJobNumber;
  int lastDestinationId;
  long commitNumber;

  ModelState copy() {
    ModelState copy = new ModelState();
    destinations.forEach((name, destination) -> copy.destinations.put(name, destination.copy()));
    copy.lastProducerSequences.putAll(lastProducerSequences);
    copy.contents.putAll(contents);
    copy.branches.putAll(branches);
    collections.forEach((name, items) -> copy.collections.put(name, new TreeMap<>(items)));
    topics.forEach((name, topic) -> copy.topics.put(name, topic.copy()));
    copy.lastTopicId = lastTopicId;
    copy.lastGroupId = lastGroupId;
    copy.lastBranchNumber = lastBranchNumber;
    copy.lastJobNumber = lastJobNumber;
    copy.lastDestinationId = lastDestinationId;
    copy.commitNumber = commitNumber;
    return copy;
  }

  Optional<ModelDestination> find(Destination destination) {
    return Optional.ofNullable(destinations.get(destination));
  }

  ModelDestination require(Destination destination) {
    return find(destination)
        .orElseThrow(() ->
            new StoreException(
                UNKNOWN_DESTINATION, "Destination " + destination + " does not exist"));
  }

  NavigableMap<Bytes, Bytes> collection(String name) {
    NavigableMap<Bytes, Bytes> items = collections.get(name);
    ModelCommit.refuseUnless(items != null, UNKNOWN_COLLECTION, name);
    return items;
  }

  ModelTopic topic(String name) {
    return ModelTopics.require(this, name);
  }

  void checkDeadLetter(String topic, GroupOptions options) {
    Optional<String> target = options.deadLetterTopic();
    ModelCommit.refuseUnless(!target.equals(Optional.of(topic)), DEAD_LETTER_IS_THE_TOPIC, topic);
    target.ifPresent(this::topic);
  }

  void makeDurable() {
    topics.values().forEach(topic -> topic.durable = topic.last);
  }

  Optional<ModelDestination> holder(Position position) {
    return destinations.values().stream()
        .filter(destination -> destination.id == position.destinationId())
        .findFirst();
  }

  Optional<ModelBranch> find(BranchId id) {
    return branches.values().stream().filter(branch -> branch.id().equals(id)).findFirst();
  }

  private Stream<ModelPromise> promises() {
    return branches.values().stream().flatMap(branch -> branch.promises().values().stream());
  }

  boolean isHeld(Position position) {
    return promises().anyMatch(promise -> promise.holds(position));
  }

  /** What is held of a destination for everybody. */
  Stream<ModelMessage> held(ModelDestination destination) {
    return destination.messages.values().stream().filter(message -> isHeld(message.position()));
  }

  boolean isHeld(Destination topic, Bytes subscription, long sequence) {
    return promises().anyMatch(promise -> promise.holds(topic, subscription, sequence));
  }

  void requireFree(Position position) {
    if (isHeld(position)) {
      throw new StoreException(
          MESSAGE_HELD, "A prepared XA branch holds the message at " + position);
    }
  }

  void requireFree(Destination topic, Bytes subscription, long sequence) {
    if (isHeld(topic, subscription, sequence)) {
      throw new StoreException(
          MESSAGE_HELD, "A prepared XA branch holds message " + sequence + " of " + topic);
    }
  }

  /** Refuses to let a destination go that a branch needs. */
  void requireNoBranch(Destination destination) {
    if (promises().anyMatch(promise -> promise.needs(destination))) {
      throw new StoreException(BRANCH_IN_DOUBT, "A prepared XA branch uses " + destination);
    }
  }

  /**
   * Refuses to change what a branch holds in a collection or in a topic that keeps its messages.
   */
  void requireFree(Object... key) {
    if (isHeld(List.of(key))) {
      throw new StoreException(MESSAGE_HELD, "A prepared XA branch holds " + List.of(key));
    }
  }

  /** Refuses to decide from what a branch will change; others may have decided from it too. */
  void requireUnwritten(Object... key) {
    if (promises()
        .filter(promise -> promise.operation().kind() != BranchOperation.Kind.EXPECT)
        .anyMatch(promise -> promise.keys().contains(List.of(key)))) {
      throw new StoreException(MESSAGE_HELD, "A prepared XA branch holds " + List.of(key));
    }
  }

  boolean isHeld(List<Object> key) {
    return promises().anyMatch(promise -> promise.keys().contains(key));
  }

  /** Refuses to let a collection go, or a topic that keeps its messages, that a branch needs. */
  void requireUnneeded(boolean collection, String name) {
    if (promises().anyMatch(promise -> promise.needs(collection, name))) {
      throw new StoreException(BRANCH_IN_DOUBT, "A prepared XA branch uses " + name);
    }
  }

  /** The first branch that has promised to settle something for a subscription. */
  Optional<ModelBranch> needing(Destination topic, Bytes subscription) {
    return branches.values().stream()
        .filter(branch ->
            branch.promises().values().stream()
                .anyMatch(promise -> promise.needs(topic, subscription)))
        .findFirst();
  }

  Optional<ModelMessage> find(Position position) {
    return holder(position).flatMap(destination -> destination.find(position));
  }
}
