package io.levee.leveldb.plan.draft;

import io.levee.leveldb.change.BranchImage;
import io.levee.leveldb.change.Change;
import io.levee.leveldb.change.DelayedEntryChange.ScheduleSet;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.EntryOutline;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.change.SubscriptionImage;
import io.levee.leveldb.change.UnknownNames;
import io.levee.leveldb.change.WriteSet;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PendingValue;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The changes that one transaction has planned so far, on top of the image and the pending batch.
 * It modifies neither until it is accepted, and is discarded if the transaction is rejected.
 */
public final class Draft implements WriteSet {

  private final Image image;
  private final PendingView pending;
  private final Limits limits;
  private final long nowMillis;
  private final Map<Bytes, PendingValue> writes = new LinkedHashMap<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final Map<Integer, Long> lastSequences = new HashMap<>();
  private final Map<Long, Long> tails = new HashMap<>();
  private final Map<Bytes, Long> producers = new HashMap<>();
  private final Set<Settlement> settled = new HashSet<>();
  private final Set<Long> takenContents = new HashSet<>();
  private TopicDraft topics;
  private Map<Integer, QueueSchedule> schedules = Map.of(); // most transactions change none

  private static final int CHANGE_BYTES = 64;

  private long plannedBytes;
  private long promisedBytes;
  private boolean promised;

  private record Settlement(int subscriptionId, long sequence) {}

  /** Creates an empty draft at the time {@code nowMillis}. */
  public Draft(Image image, PendingView pending, Limits limits, long nowMillis) {
    this.image = image;
    this.pending = pending;
    this.limits = limits;
    this.nowMillis = nowMillis;
  }

  // Reads, for planners.

  public Image image() {
    return image;
  }

  public Limits limits() {
    return limits;
  }

  public long nowMillis() {
    return nowMillis;
  }

  /** Returns the time {@code millis} from now, or the largest time if that overflows. */
  public long inMillis(long millis) {
    return nowMillis > Long.MAX_VALUE - millis ? Long.MAX_VALUE : nowMillis + millis;
  }

  /** Returns the declared destination, or throws an error that names it. */
  public DestinationImage require(Destination destination) {
    return image
        .destination(destination)
        .orElseThrow(() ->
            UnknownNames.destination(
                destination, image.topics().find(destination.name()).isPresent()));
  }

  /** Returns the sealed value of a key, including the writes of this and earlier transactions. */
  public Optional<byte[]> get(byte[] key) {
    PendingValue own = writes.get(Bytes.wrap(key));
    return own != null ? own.read() : pending.get(key);
  }

  public PendingView pending() {
    return pending;
  }

  /** The live message at a position. */
  public Optional<EntryRecord> entry(Position position) {
    return isInside(position) ? entry(Keys.entry(position)) : Optional.empty();
  }

  private Optional<EntryRecord> entry(byte[] key) {
    return get(key).map(stored -> EntryRecord.fromBytes(key, stored));
  }

  /**
   * Returns the message without header and body, which is enough to remove it and often needs no
   * read.
   */
  public Optional<EntryOutline> outline(Position position) {
    if (!isInside(position)) {
      return Optional.empty();
    }
    byte[] key = Keys.entry(position);
    boolean changed = writes.containsKey(Bytes.wrap(key)) || pending.isChanged(key);
    Optional<EntryOutline> known = changed ? Optional.empty() : image.outlines().find(position);
    return known.isPresent() ? known : entry(key).map(EntryOutline::of);
  }

  /** Throws if a prepared branch has locked the message. */
  public void requireFree(Position position) {
    image
        .branches()
        .holderOf(position)
        .ifPresent(holder -> {
          throw held("the message at " + position, holder);
        });
  }

  /** Throws if a prepared branch will write the key, or has read it. */
  public void requireFree(byte[] key, String what) {
    image
        .branches()
        .holderOf(key)
        .ifPresent(holder -> {
          throw held(what, holder);
        });
  }

  /**
   * Throws if a prepared branch will write the key, so that no transaction depends on its value.
   */
  public void requireUnwritten(byte[] key, String what) {
    image
        .branches()
        .writerOf(key)
        .ifPresent(holder -> {
          throw held(what, holder);
        });
  }

  /**
   * Throws if a prepared branch needs the collection or log topic, which then cannot be removed.
   */
  public void requireUnneeded(boolean collection, int placeId, String what) {
    image
        .branches()
        .needing(collection, placeId)
        .ifPresent(branch -> {
          throw new StoreException(
              StoreException.Code.BRANCH_IN_DOUBT,
              ("Cannot remove %s: the prepared XA branch %s uses it. Retry after the branch"
                      + " is committed or rolled back.")
                  .formatted(what, branch.record().id()));
        });
  }

  /** Returns the error for something that {@code holder} has locked. */
  public static StoreException held(String what, BranchImage holder) {
    return StoreException.heldBy(
        holder.record().id(),
        ("The prepared XA branch %s holds %s. Retry after the branch is committed or"
                + " rolled back.")
            .formatted(holder.record().id(), what));
  }

  /**
   * Whether the position can hold a live message. Purged messages are still stored, below the low
   * watermark.
   */
  private boolean isInside(Position position) {
    Optional<DestinationImage> found = image.destination(position.destinationId());
    int lane = position.lane();
    if (found.isEmpty() || lane >= found.get().laneCount()) {
      return false;
    }
    DestinationImage destination = found.get();
    return position.sequence() >= destination.low(lane)
        && position.sequence()
            <= lastSequences.getOrDefault(destination.id(), destination.tail(lane));
  }

  /** How often the message at a position was redelivered. */
  public int redeliveries(Position position) {
    return deliveryState(position).count();
  }

  public RedeliveryRecord deliveryState(Position position) {
    byte[] key = Keys.redelivery(position);
    boolean any =
        writes.containsKey(Bytes.wrap(key))
            || image
                .destination(position.destinationId())
                .filter(destination -> destination.redelivered() > 0)
                .isPresent();
    if (!any) {
      return RedeliveryRecord.NONE; // looking up an absent key is the most expensive read
    }
    return get(key)
        .map(stored -> RedeliveryRecord.fromBytes(key, stored))
        .orElse(RedeliveryRecord.NONE);
  }

  /** Returns a queue's schedule as this transaction leaves it so far. */
  public QueueSchedule schedule(int queueId) {
    QueueSchedule own = schedules.get(queueId);
    return own != null ? own : image.destination(queueId).orElseThrow().schedule();
  }

  public void setSchedule(int queueId, QueueSchedule schedule) {
    if (schedules.isEmpty()) {
      schedules = new HashMap<>();
    }
    schedules.put(queueId, schedule);
    add(new ScheduleSet(queueId, schedule));
  }

  /** Allocates the next position at the end of a lane. */
  public Position nextPosition(DestinationImage destination, int lane) {
    long sequence = lastSequences.getOrDefault(destination.id(), destination.lastSequence()) + 1;
    lastSequences.put(destination.id(), sequence);
    return new Position(destination.id(), lane, sequence);
  }

  /** Makes {@code position} the end of its lane, and returns the link to the previous message. */
  public long linkToPrevious(DestinationImage destination, Position position) {
    if (destination.laneCount() == 1) {
      return EntryRecord.DENSE;
    }
    long lane = ((long) destination.id() << 8) | position.lane();
    Long previous = tails.put(lane, position.sequence());
    return previous != null ? previous : destination.tail(position.lane());
  }

  /** Allocates an id for a body. */
  public long nextContentId() {
    return image.takeContentId();
  }

  /** Returns the highest sequence of a producer that this transaction stored; negative if none. */
  public long producerSequence(Bytes producer) {
    return producers.getOrDefault(producer, -1L);
  }

  public void producerSequence(Bytes producer, long sequence) {
    producers.merge(producer, sequence, Math::max);
  }

  public boolean isSettled(SubscriptionImage subscription, long sequence) {
    return subscription.isSettled(sequence)
        || settled.contains(new Settlement(subscription.id(), sequence));
  }

  public void settled(SubscriptionImage subscription, long sequence) {
    settled.add(new Settlement(subscription.id(), sequence));
  }

  /** Claims a streamed body. Returns false if another message of this transaction already has. */
  public boolean takeContent(long contentId) {
    return takenContents.add(contentId);
  }

  /** The topics as this transaction leaves them so far. */
  public TopicDraft topics() {
    if (topics == null) { // most transactions use no log topic
      topics = new TopicDraft(image.topics(), other -> image.destination(other).isPresent());
    }
    return topics;
  }

  // Results, from planners.

  /**
   * Exempts this transaction from the size limit. Either it commits a branch, which was checked at
   * the prepare, or it removes something that the caller cannot remove in parts.
   */
  public void keepPromise() {
    promised = true;
  }

  public void add(Change change) {
    change.writeTo(this);
    changes.add(change);
    plannedBytes += CHANGE_BYTES;
    if (!promised) {
      requireWithinLimit(plannedBytes);
    }
  }

  /** Throws if {@code bytes}, written now or at a branch's commit, exceed the transaction limit. */
  public void requireWithinLimit(long bytes) {
    if (bytes > limits.maxPlannedBytes()) {
      throw new StoreException(
          StoreException.Code.TRANSACTION_TOO_LARGE,
          ("The transaction would write at least %d bytes: the limit is %d bytes. Split"
                  + " it into smaller transactions.")
              .formatted(bytes, limits.maxPlannedBytes()));
    }
  }

  /** Counts bytes that a branch's commit will write. The disk must have room for them now. */
  public void promiseBytes(long bytes) {
    promisedBytes += bytes;
  }

  /** Estimates the disk space that this transaction needs, including a branch's later commit. */
  public long diskBytes() {
    return plannedBytes + promisedBytes;
  }

  /** About how many bytes this transaction writes, and takes in memory until it is written. */
  public long plannedBytes() {
    return plannedBytes;
  }

  public void outcome(Status status, Position position) {
    outcomes.add(new Outcome(status, Optional.ofNullable(position)));
  }

  @Override
  public void put(byte[] key, PendingValue value) {
    plannedBytes += key.length + value.size();
    writes.put(Bytes.wrap(key), value);
  }

  @Override
  public void delete(byte[] key) {
    plannedBytes += key.length;
    writes.put(Bytes.wrap(key), PendingValue.DELETED);
  }

  // For the committer.

  /** One outcome for each operation so far. */
  public List<Outcome> outcomes() {
    return outcomes;
  }

  /** The stored form of each planned value of at least {@code bytes}. */
  public List<byte[]> valuesOfAtLeast(int bytes) {
    return writes.values().stream()
        .filter(value -> !value.isDeleted() && value.size() >= bytes)
        .flatMap(value -> value.read().stream())
        .toList();
  }

  /** Applies the planned changes to the image and the pending batch. */
  public void accept() {
    changes.forEach(change -> change.applyTo(image));
    pending.absorb(writes);
  }

  /** The changes so far, in order. */
  public List<Change> changes() {
    return List.copyOf(changes);
  }
}
