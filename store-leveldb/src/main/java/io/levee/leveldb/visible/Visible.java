package io.levee.leveldb.visible;

import io.levee.leveldb.change.BranchImage;
import io.levee.leveldb.change.ConfirmedSettlements;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.change.SubscriptionImage;
import io.levee.leveldb.change.UnknownNames;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.Position;
import io.levee.store.SubscriptionInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The committed state that readers see, published after each confirmed write: where every scan may
 * start and must end. The image itself runs ahead and is not for readers.
 */
public final class Visible {

  /** A destination as of its last committed change. */
  public record DestinationView(
      Destination destination,
      int id,
      DestinationOptions options,
      CountersRecord counters,
      long sweepGeneration) {

    DestinationInfo toInfo(Holds.Total held) {
      return new DestinationInfo(
          destination,
          id,
          options,
          counters.count(),
          counters.bytes(),
          held.count(),
          held.bytes(),
          counters.lastSequence(),
          counters.schedule().jobs(),
          counters.schedule().keys().bytes());
    }

    /** Whether a message can be live at a position: it lies between the watermarks of its lane. */
    public boolean holds(Position position) {
      if (position.destinationId() != id || position.lane() >= counters.lanes().size()) {
        return false;
      }
      CountersRecord.Lane lane = counters.lanes().get(position.lane());
      return position.sequence() >= lane.low() && position.sequence() <= lane.tail();
    }

    boolean waitsForErasing() {
      if (counters.removed() || counters.schedule().erasing()) {
        return true;
      }
      for (CountersRecord.Lane lane : counters.lanes()) {
        if (lane.eraseFrom() != 0) {
          return true;
        }
      }
      return false;
    }
  }

  /** A subscription as of its last committed change. */
  public record SubscriptionView(
      SubscriptionImage image, SubscriptionRecord record, long heldCount, long heldBytes) {

    public SubscriptionView(SubscriptionImage image) {
      this(image, image.toRecord(), image.heldCount(), image.heldBytes());
    }

    /** As {@link ConfirmedSettlements#nextPending}. */
    public long nextPending(long sequence) {
      return image.confirmed().nextPending(sequence);
    }

    public SubscriptionInfo toInfo(DestinationView topic) {
      return new SubscriptionInfo(
          topic.destination(),
          record.name(),
          record.data(),
          topic.counters().addedCount() - record.settledCount(),
          topic.counters().addedBytes() - record.settledBytes(),
          heldCount,
          heldBytes,
          record.settledThrough());
    }
  }

  /** What one batch changed, copied out of the image before the next batch changes it again. */
  public record Update(
      Image.Touched touched,
      List<DestinationView> destinations,
      List<SubscriptionView> subscriptions,
      List<ConfirmedSettlements.Delta> settlements) {

    public static Update of(Image.Touched touched) {
      List<DestinationView> destinations = new ArrayList<>(touched.destinations().size());
      for (DestinationImage image : touched.destinations()) {
        destinations.add(
            new DestinationView(
                image.destination(),
                image.id(),
                image.options(),
                image.toRecord(),
                image.sweepGeneration()));
      }
      List<SubscriptionView> subscriptions = new ArrayList<>(touched.subscriptions().size());
      List<ConfirmedSettlements.Delta> settlements = new ArrayList<>();
      for (SubscriptionImage image : touched.subscriptions()) {
        settlements.add(image.takeDelta());
        subscriptions.add(new SubscriptionView(image));
      }
      return new Update(touched, destinations, subscriptions, settlements);
    }
  }

  private final Map<Integer, DestinationView> byId = new ConcurrentHashMap<>();
  private final NavigableMap<Destination, DestinationView> byName = new ConcurrentSkipListMap<>();
  private final Map<Integer, DestinationView> waitingForErasing = new ConcurrentHashMap<>();
  private final Map<Integer, NavigableMap<Bytes, SubscriptionView>> subscriptions =
      new ConcurrentHashMap<>();
  private final NavigableMap<Long, BranchImage> branches = new ConcurrentSkipListMap<>();
  private final Map<BranchId, BranchImage> branchesById = new ConcurrentHashMap<>();
  private final Holds holds = new Holds();
  private final VisibleCollections collections = new VisibleCollections();
  private final VisibleTopics topics = new VisibleTopics(other -> find(other).isPresent());
  private final AtomicLong branchesInDoubt = new AtomicLong();
  private final Traffic traffic = new Traffic();
  private volatile Optional<QueueObserver> listener = Optional.empty();

  /** Sets the one listener. It is told of every batch that is written after this call. */
  public void listen(QueueObserver queues) {
    listener = Optional.of(queues);
  }

  public Optional<QueueObserver> listener() {
    return listener;
  }

  /** Publishes the state that was read from disk. Traffic is counted from here on. */
  public void open(Image.Touched everything) {
    publish(Update.of(everything), true);
    traffic.startOver();
  }

  /**
   * Publishes the changes of a written batch. If it is {@code durable}, so are all earlier batches.
   */
  public void publish(Update update, boolean durable) {
    Image.Touched touched = update.touched();
    collections.publish(touched.collections());
    topics.publish(touched.topics(), durable);
    // Before the topics, so that a reader that sees a due sweep no longer sees the removed
    // subscription.
    for (SubscriptionImage image : touched.removedSubscriptions()) {
      if (touched.subscriptions().stream().anyMatch(image::hasNameOf)) {
        continue; // replaced below, so that a reader always finds one of the two
      }
      ofTopic(image.topicId())
          .computeIfPresent(image.name(), (name, view) -> view.image() == image ? null : view);
    }
    // Before the topics, so that a message that its own batch settles is never seen as pending.
    update.settlements().forEach(ConfirmedSettlements.Delta::publish);
    update.destinations().forEach(this::publish);
    for (int id : touched.forgottenDestinations()) {
      waitingForErasing.remove(id);
    }
    // After the topics, so that a subscription's pending count is never negative.
    for (SubscriptionView view : update.subscriptions()) {
      ofTopic(view.image().topicId()).put(view.image().name(), view);
    }
    // Last, so that the messages a branch removed are gone before their holds are released.
    touched.branches().forEach(this::publish);
  }

  /**
   * Replaces a heuristically completed branch in place, so that a concurrent lookup finds either
   * its old or its new state.
   */
  private void publish(long number, Optional<BranchImage> branch) {
    BranchImage before = branches.get(number);
    branchesInDoubt.addAndGet(inDoubt(branch) - inDoubt(Optional.ofNullable(before)));
    branch.ifPresent(now -> {
      now.heldInPlace().forEach(held -> holds.add(held.position(), held.bytes()));
      branches.put(number, now);
      branchesById.put(now.record().id(), now);
    });
    if (before == null) {
      return;
    }
    before.heldInPlace().forEach(held -> release(held.position(), held.bytes()));
    if (branch.isEmpty()) {
      branches.remove(number);
      branchesById.remove(before.record().id(), before);
    }
  }

  private void release(Position position, long bytes) {
    holds.remove(position, bytes);
    listener.ifPresent(queues -> queues.holdReleased(position));
  }

  private static int inDoubt(Optional<BranchImage> branch) {
    return branch.filter(image -> image.record().state() == BranchInfo.State.PREPARED).isPresent()
        ? 1
        : 0;
  }

  private void publish(DestinationView view) {
    DestinationView before = byId.get(view.id());
    if (before != null || !view.counters().removed()) { // a removal is counted only once
      traffic.changed(before == null ? CountersRecord.NONE : before.counters(), view.counters());
    }
    if (view.counters().removed()) {
      byId.remove(view.id());
      byName.computeIfPresent(
          view.destination(), (name, current) -> current.id() == view.id() ? null : current);
      subscriptions.remove(view.id());
    } else {
      byId.put(view.id(), view);
      byName.put(view.destination(), view);
    }
    if (view.waitsForErasing()) {
      waitingForErasing.put(view.id(), view);
    } else {
      waitingForErasing.remove(view.id());
    }
    listener.ifPresent(queues -> queues.destinationChanged(view));
  }

  private NavigableMap<Bytes, SubscriptionView> ofTopic(int topicId) {
    return subscriptions.computeIfAbsent(topicId, id -> new ConcurrentSkipListMap<>());
  }

  /** The messages that entered and left since the store was opened. */
  public Traffic traffic() {
    return traffic;
  }

  /** How many branches wait for their outcome. */
  public long branchesInDoubt() {
    return branchesInDoubt.get();
  }

  public VisibleCollections collections() {
    return collections;
  }

  public VisibleTopics topics() {
    return topics;
  }

  /** What prepared branches hold. */
  public Holds holds() {
    return holds;
  }

  /** Returns the first branch that uses a destination. Scans all branches. */
  public Optional<BranchImage> branchNeeding(int destinationId) {
    return branches.values().stream()
        .filter(branch -> branch.record().destinations().contains(destinationId))
        .findFirst();
  }

  /** Returns the first branch that will settle a message for a subscription. Scans all branches. */
  public Optional<BranchImage> branchSettlingFor(SubscriptionImage subscription) {
    return branches.values().stream().filter(branch -> branch.settlesFor(subscription)).findFirst();
  }

  public Optional<BranchImage> branch(BranchId id) {
    return Optional.ofNullable(branchesById.get(id));
  }

  /** Returns the branches after {@code number}, in the order of their prepares. */
  public Collection<BranchImage> branchesAfter(long number) {
    return branches.tailMap(number, false).values();
  }

  public DestinationInfo info(DestinationView view) {
    return view.toInfo(holds.total(view.id()));
  }

  public Optional<DestinationView> find(Destination destination) {
    return Optional.ofNullable(byName.get(destination));
  }

  /** Returns the destination's view, or throws if it is not declared. */
  public DestinationView require(Destination destination) {
    return find(destination)
        .orElseThrow(() ->
            UnknownNames.destination(destination, topics.find(destination.name()).isPresent()));
  }

  public Optional<DestinationView> find(int id) {
    return Optional.ofNullable(byId.get(id));
  }

  public Collection<DestinationView> destinations() {
    return byName.values();
  }

  public List<DestinationView> waitingForErasing() {
    return List.copyOf(waitingForErasing.values());
  }

  public Optional<SubscriptionView> subscription(int topicId, Bytes name) {
    NavigableMap<Bytes, SubscriptionView> ofTopic = subscriptions.get(topicId);
    return ofTopic == null ? Optional.empty() : Optional.ofNullable(ofTopic.get(name));
  }

  public Collection<SubscriptionView> subscriptions(int topicId) {
    NavigableMap<Bytes, SubscriptionView> ofTopic = subscriptions.get(topicId);
    return ofTopic == null ? List.of() : ofTopic.values();
  }
}
