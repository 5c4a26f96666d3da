package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.SettledRecord;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.leveldb.tools.repair.context.HeadRebuilder;
import io.levee.leveldb.tools.repair.context.LostAndFound;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.NameResolver.Declaration;
import io.levee.store.NameResolver.Subscriber;
import io.levee.store.RepairReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The durable subscriptions of one JMS topic. A lost subscription is replaced by a placeholder, or
 * the store would delete the messages that only it was waiting for.
 */
final class SubscriptionSet {

  private final int topicId;
  private final SourceRecords source;
  private final SortedMap<Integer, SubscriptionState> byId = new TreeMap<>();
  private final boolean uncertain;
  private boolean hasTraces;
  private long unclaimed;

  SubscriptionSet(int topicId, SourceRecords source) {
    this.topicId = topicId;
    this.source = source;
    this.uncertain = source.isUncertain(KeyShapes.ownedBy(KeyFamily.SUBSCRIPTION, topicId));
  }

  /** Reads the subscriptions; {@code settling} are the ids that XA branches refer to. */
  void load(Set<Integer> settling, HeadRebuilder head) {
    Set<Integer> mentioned = new TreeSet<>(settling);
    Map<Bytes, Integer> byName = new HashMap<>();
    Set<Integer> superseded = new HashSet<>();
    source.scan(
        KeyShapes.ownedBy(KeyFamily.SUBSCRIPTION, topicId),
        SubscriptionRecord::fromBytes,
        (key, record, stored) -> {
          int id = Keys.subscriptionOf(key);
          add(id, Optional.of(record));
          Optional.ofNullable(byName.put(record.name(), id)).ifPresent(superseded::add);
        },
        key -> add(Keys.subscriptionOf(key), Optional.empty()));
    source.scan(
        KeyShapes.ownedBy(KeyFamily.SETTLED, topicId),
        SettledRecord::fromBytes,
        (key, range, stored) -> mentioned.add(Keys.subscriptionOf(key)));
    for (int id : mentioned) {
      if (!byId.containsKey(id) && source.isUncertain(Keys.subscription(topicId, id))) {
        add(id, Optional.empty());
      }
    }
    hasTraces = !byId.isEmpty() || !mentioned.isEmpty();
    byId.keySet().forEach(head::sawSubscription);
    byId.keySet().removeAll(superseded);
  }

  private SubscriptionState add(int id, Optional<SubscriptionRecord> record) {
    SubscriptionState state = new SubscriptionState(topicId, id, record, source);
    byId.put(id, state);
    return state;
  }

  /** Whether anything shows that the destination has or had subscriptions. */
  boolean hasTraces() {
    return hasTraces;
  }

  boolean hasRecords() {
    return !subscribers().isEmpty();
  }

  List<Subscriber> subscribers() {
    return byId.values().stream()
        .flatMap(state -> state.old.stream())
        .map(record -> new Subscriber(record.name(), record.data()))
        .toList();
  }

  Optional<SubscriptionState> find(int id) {
    return Optional.ofNullable(byId.get(id));
  }

  long highestSettled() {
    return byId.values().stream().mapToLong(SubscriptionState::highestSettled).max().orElse(0);
  }

  /** Whether there are subscriptions, none can be missing, and none waits for the message. */
  boolean isSettledByAll(long sequence) {
    return !uncertain
        && !byId.isEmpty()
        && byId.values().stream().noneMatch(state -> state.waitsFor(sequence));
  }

  /** Counts a copied message, or takes one back if {@code change} is -1. */
  void count(long sequence, long bytes, int change, boolean doubtful) {
    boolean claimed = false;
    for (SubscriptionState state : byId.values()) {
      if (state.waitsFor(sequence)) {
        state.addPending(change, change * bytes, doubtful);
        claimed = true;
      }
    }
    unclaimed += claimed ? 0 : change;
  }

  /**
   * Decides about the messages that no subscription waits for. Returns whether the store should
   * sweep them, because a removed subscription explains them.
   */
  boolean protectUnclaimed(DestinationState topic, Rebuild rebuild) {
    if (topic.name.kind() != Destination.Kind.TOPIC) {
      return false;
    }
    boolean noSweepDue = topic.currentCounters().filter(now -> now.sweepFrom() == 0).isPresent();
    if (unclaimed > 0 && (uncertain || (noSweepDue && !byId.isEmpty()))) {
      add(rebuild.head().takeSubscriptionId(), Optional.empty())
          .addPending(topic.losses.saved(), topic.bytes(), true);
      unclaimed = 0;
    }
    if (uncertain) {
      topic.losses.note(
          "Subscriptions may be lost, or back after their removal. Check its list of subscriptions.");
    }
    return unclaimed > 0 && !byId.isEmpty();
  }

  /** Writes and reports the subscriptions. */
  void write(
      DestinationState topic,
      CountersRecord counters,
      RepairReport.Entry outcome,
      Rebuild rebuild) {
    Set<Bytes> taken = new HashSet<>();
    subscribers().forEach(subscriber -> taken.add(subscriber.name()));
    Function<String, Subscriber> placeholder =
        name ->
            rebuild
                .names()
                .subscriber(new Declaration(topic.name, topic.options), name)
                .orElseGet(() -> new Subscriber(Bytes.utf8(name), Bytes.EMPTY));
    for (SubscriptionState state : byId.values()) {
      Subscriber who =
          state
              .old
              .map(record -> new Subscriber(record.name(), record.data()))
              .orElseGet(() ->
                  placeholder.apply(
                      LostAndFound.name(
                          state.id, name -> taken.contains(placeholder.apply(name).name()))));
      state.write(topicId, who, counters, rebuild.target());
      String name = who.name().toUtf8() + " on " + topic.name;
      rebuild.report().add(state.outcome(name, outcome, topic.currentCounters()));
    }
  }
}
