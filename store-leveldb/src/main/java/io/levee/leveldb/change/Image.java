package io.levee.leveldb.change;

import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.ProducerRecord;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * The in-memory state that planners use: destinations, subscriptions, producers, streamed bodies,
 * collections, log topics and the next ids. It has no entry per stored message.
 *
 * <p>Used only under the writer lock, and by recovery before the first commit. It is ahead of the
 * disk by the pending batch, and by those whose sync is running.
 */
public final class Image {

  private final Map<Integer, DestinationImage> byId = new HashMap<>();
  private final Map<Destination, DestinationImage> byName = new HashMap<>();
  private final Map<Integer, TopicSubscriptions> subscriptions = new HashMap<>();
  private final UnfinishedContents unfinished = new UnfinishedContents();
  private final BranchTable branches = new BranchTable();
  private final EntryOutlines outlines = new EntryOutlines();
  private final CollectionTable collections = new CollectionTable();
  private final ScheduleTable queueSchedules = new ScheduleTable();
  private final TopicTable topics;
  private final ProducerTable<ProducerRecord> producers;
  private final Set<Integer> touchedDestinations = new LinkedHashSet<>();
  private final Set<SubscriptionImage> touchedSubscriptions = new LinkedHashSet<>();
  private final List<SubscriptionImage> removedSubscriptions = new ArrayList<>();
  private final List<Integer> forgottenDestinations = new ArrayList<>();
  private final Map<Long, Optional<BranchImage>> touchedBranches = new LinkedHashMap<>();
  private final AtomicLong nextContentId;
  private HeadRecord head;

  /**
   * A streamed body that no message has claimed.
   *
   * @param size the bytes so far
   * @param chunkBytes the bytes in each chunk but the last
   * @param chunkCount the chunks so far
   * @param finished whether its last chunk was written
   */
  public record UnfinishedContent(long size, int chunkBytes, int chunkCount, boolean finished) {}

  /** An empty image that starts from {@code head}. */
  public Image(HeadRecord head, int producerCapacity) {
    this.head = head;
    this.nextContentId = new AtomicLong(head.nextContentId());
    this.topics = new TopicTable(producerCapacity);
    topics.groupsFrom(head.nextSubscriptionId());
    this.producers = new ProducerTable<>(producerCapacity);
  }

  // Reads, for planners.

  /** The numbers that the next commit starts from. */
  public HeadRecord head() {
    return head;
  }

  /** The declared destination of that kind and name. */
  public Optional<DestinationImage> destination(Destination destination) {
    return Optional.ofNullable(byName.get(destination));
  }

  /** The destination with this id, also one that was removed and not yet erased. */
  public Optional<DestinationImage> destination(int id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** The subscription of that name. */
  public Optional<SubscriptionImage> subscription(int topicId, Bytes name) {
    return Optional.ofNullable(subscriptions.get(topicId)).flatMap(topic -> topic.find(name));
  }

  /** The subscriptions of a topic, in the order of their names. */
  public Collection<SubscriptionImage> subscriptions(int topicId) {
    TopicSubscriptions ofTopic = subscriptions.get(topicId);
    return ofTopic == null ? List.of() : ofTopic.all();
  }

  /** Whether {@code wanted} holds for any subscription of a topic. */
  public boolean anySubscription(int topicId, Predicate<SubscriptionImage> wanted) {
    TopicSubscriptions ofTopic = subscriptions.get(topicId);
    return ofTopic != null && ofTopic.any(wanted);
  }

  /** The cache of message outlines. Readers add to it too. */
  public EntryOutlines outlines() {
    return outlines;
  }

  /** The branches of distributed transactions. */
  public BranchTable branches() {
    return branches;
  }

  /** Returns the queues with delayed jobs or waiting retries, ordered by due time. */
  public ScheduleTable queueSchedules() {
    return queueSchedules;
  }

  /** The key-value collections. */
  public CollectionTable collections() {
    return collections;
  }

  /** The log topics. */
  public TopicTable topics() {
    return topics;
  }

  /** Allocates an id for a body. Thread-safe. The id of a rejected transaction stays unused. */
  public long takeContentId() {
    return nextContentId.getAndIncrement();
  }

  /** What is remembered of a producer. */
  public Optional<ProducerRecord> producer(Bytes producer) {
    return producers.find(Bytes.wrap(Keys.producer(producer)));
  }

  /** A streamed body that no message has claimed. */
  public Optional<UnfinishedContent> unfinished(long contentId) {
    return unfinished.find(contentId);
  }

  // Updates, for changes and recovery.

  void declare(Destination destination, DestinationRecord record) {
    DestinationImage image = new DestinationImage(destination, record);
    byId.put(record.id(), image);
    byName.put(destination, image);
    touch(record.id());
    head = head.withDestination(record.id());
  }

  /** Adds a destination that was read from disk. */
  public void restore(Destination destination, DestinationRecord record, CountersRecord counters) {
    DestinationImage image = new DestinationImage(destination, record, counters);
    byId.put(record.id(), image);
    queueSchedules.restore(record.id(), counters.schedule().keys());
    if (!counters.removed()) {
      byName.put(destination, image);
    }
  }

  void remove(DestinationImage destination) {
    byName.remove(destination.destination());
    destination.markRemoved();
    setSchedule(destination.id(), destination.schedule().purged());
  }

  void setSchedule(int queueId, QueueSchedule schedule) {
    change(queueId).setSchedule(schedule);
    queueSchedules.change(queueId, schedule.keys());
  }

  void forget(int destinationId) {
    byId.remove(destinationId);
    subscriptions.remove(destinationId);
    touchedDestinations.remove(destinationId);
    forgottenDestinations.add(destinationId);
  }

  /**
   * Returns a destination for modification, and marks its counters to be written with this batch.
   */
  DestinationImage change(int destinationId) {
    touch(destinationId);
    return byId.get(destinationId);
  }

  private void touch(int destinationId) {
    touchedDestinations.add(destinationId);
  }

  /** Adds a subscription that was read from disk, or was made. */
  public SubscriptionImage addSubscription(int topicId, int id, SubscriptionRecord record) {
    SubscriptionImage image = new SubscriptionImage(topicId, id, record);
    subscriptions.computeIfAbsent(topicId, topic -> new TopicSubscriptions()).put(image);
    return image;
  }

  void touch(SubscriptionImage subscription) {
    touchedSubscriptions.add(subscription);
    touch(subscription.topicId());
  }

  void removeSubscription(SubscriptionImage subscription) {
    touchedSubscriptions.remove(subscription);
    TopicSubscriptions ofTopic = subscriptions.get(subscription.topicId());
    if (ofTopic != null) {
      ofTopic.remove(subscription.name());
    }
    removedSubscriptions.add(subscription);
    touch(subscription.topicId());
  }

  /** Adds a branch that was read from disk. */
  public void restoreBranch(BranchImage branch) {
    branches.add(branch);
  }

  void addBranch(BranchImage branch) {
    branches.add(branch);
    touchedBranches.put(branch.number(), Optional.of(branch));
    touchSubscriptionsOf(branch);
  }

  void endBranch(BranchImage branch, Optional<BranchRecord> remembered) {
    branches.remove(branch);
    touchedBranches.put(branch.number(), Optional.empty());
    touchSubscriptionsOf(branch);
    remembered.ifPresent(record -> addBranch(branch.forced(record)));
  }

  /**
   * Marks the subscriptions as changed, so that readers see their new counts of locked messages.
   */
  private void touchSubscriptionsOf(BranchImage branch) {
    branch.holds().values().forEach(held -> held.subscription().ifPresent(this::touch));
  }

  /** Adds the producers that were read from disk. */
  public void restoreProducers(Map<Bytes, ProducerRecord> records) {
    producers.restore(records);
  }

  void advanceProducer(Bytes producer, long lastSequence, boolean complete) {
    producers.advance(
        Bytes.wrap(Keys.producer(producer)),
        new ProducerRecord(lastSequence, head.commitNumber() + 1, complete));
  }

  /** Adds a streamed body that was read from disk. It can no longer be finished. */
  public void restoreUnfinished(long contentId, int chunkBytes) {
    unfinished.put(contentId, new UnfinishedContent(0, chunkBytes, 0, false));
  }

  /** The numbers of streamed bodies that no message has claimed. */
  public List<Long> unfinishedContents() {
    return unfinished.ids();
  }

  /** The streamed bodies that no message has claimed; their totals are for any thread. */
  public UnfinishedContents unfinished() {
    return unfinished;
  }

  void putUnfinished(long contentId, UnfinishedContent content) {
    unfinished.put(contentId, content);
  }

  void removeUnfinished(long contentId) {
    unfinished.remove(contentId);
  }

  void usedContentId(long contentId) {
    head = head.withContent(contentId);
  }

  void usedSubscriptionId(int id) {
    head = head.withSubscription(id);
  }

  // Called once per batch, by the committer and by recovery.

  /** Returns the whole state as if one batch had changed it, to publish to readers at open. */
  public Touched everything() {
    List<SubscriptionImage> allSubscriptions =
        subscriptions.values().stream().flatMap(ofTopic -> ofTopic.all().stream()).toList();
    Map<Long, Optional<BranchImage>> allBranches = new LinkedHashMap<>();
    branches.all().forEach(branch -> allBranches.put(branch.number(), Optional.of(branch)));
    return new Touched(
        List.copyOf(byId.values()),
        List.of(),
        allSubscriptions,
        List.of(),
        allBranches,
        collections.all(),
        topics.all());
  }

  /**
   * What a batch changed, to publish to readers after the write.
   *
   * @param destinations those whose counters changed
   * @param forgottenDestinations the ids of those that are completely erased
   * @param subscriptions those that were created or advanced
   * @param removedSubscriptions those that were removed
   * @param branches those that were prepared or ended by an operator, by number; empty if removed
   * @param collections those whose counters changed, by id; empty if erased
   * @param topics those that changed or whose readers did, by id
   */
  public record Touched(
      List<DestinationImage> destinations,
      List<Integer> forgottenDestinations,
      List<SubscriptionImage> subscriptions,
      List<SubscriptionImage> removedSubscriptions,
      Map<Long, Optional<BranchImage>> branches,
      Map<Integer, Optional<CollectionRecord>> collections,
      Map<Integer, TopicTable.Touched> topics) {

    /** The result when no batch had to be written. */
    public static final Touched NOTHING =
        new Touched(List.of(), List.of(), List.of(), List.of(), Map.of(), Map.of(), Map.of());
  }

  /** Whether an applied change has counters or other shared values that are not written yet. */
  public boolean isTouched() {
    return !(touchedDestinations.isEmpty()
        && forgottenDestinations.isEmpty()
        && touchedSubscriptions.isEmpty()
        && removedSubscriptions.isEmpty()
        && touchedBranches.isEmpty()
        && !producers.isTouched()
        && !collections.isTouched()
        && !topics.isTouched());
  }

  /** Counts the batch, and writes the counters and other shared values that it changed. */
  public Touched writeTouched(WriteSet out) {
    List<DestinationImage> destinations = new ArrayList<>(touchedDestinations.size());
    for (int id : touchedDestinations) {
      DestinationImage destination = byId.get(id);
      if (destination != null) {
        destinations.add(destination);
        byte[] key = Keys.counters(id);
        out.put(key, destination.toRecord().toBytes(key));
      }
    }
    touchedSubscriptions.forEach(subscription -> subscription.writeTo(out));
    if (producers.writeTouched(out)) {
      head = head.withProducersForgotten();
    }
    head = head.nextCommit();
    byte[] headKey = Keys.store(HeadRecord.NAME);
    out.put(headKey, head.toBytes(headKey));
    Touched touched =
        new Touched(
            destinations,
            List.copyOf(forgottenDestinations),
            List.copyOf(touchedSubscriptions),
            List.copyOf(removedSubscriptions),
            new LinkedHashMap<>(touchedBranches),
            collections.writeTouched(out),
            topics.writeTouched(out));
    touchedDestinations.clear();
    forgottenDestinations.clear();
    touchedSubscriptions.clear();
    removedSubscriptions.clear();
    touchedBranches.clear();
    return touched;
  }
}
