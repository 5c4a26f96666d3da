package io.levee.leveldb.tools.repair;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DeadLetterRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.leveldb.tools.repair.context.LossLedger;
import io.levee.leveldb.tools.repair.context.LostAndFound;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Copies the messages of destinations, and derives their index entries. */
final class MessageCopier {

  private static final String LOST_REASON = "unknown: the record was lost in a repair";

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final TargetWriter target;
  private final BodyCopier bodies;
  private final DeliveryStateWriter deliveryStates;
  private final Map<Integer, DestinationState> destinations;
  private final long expected;
  private long visited;
  private long lostReasons;

  /** The first sequence number of the current lane that no key so far accounts for. */
  private long next;

  MessageCopier(Rebuild rebuild, Map<Integer, DestinationState> destinations) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.target = rebuild.target();
    this.bodies = new BodyCopier(rebuild);
    this.deliveryStates = new DeliveryStateWriter(rebuild);
    this.destinations = destinations;
    this.expected =
        destinations.values().stream()
            .flatMap(state -> state.oldCounters().stream())
            .mapToLong(CountersRecord::count)
            .sum();
  }

  /** The keys of a lane from its low watermark on, without the fence. */
  static KeyRange live(DestinationState state, int lane) {
    return Keys.entries(state.id, lane, state.oldLow(lane), Long.MAX_VALUE);
  }

  void copy(DestinationState state) {
    lostReasons = 0;
    for (int lane = 0; lane < state.options.lanes(); lane++) {
      RedeliveryCursor redeliveries = new RedeliveryCursor(source);
      next = state.oldLow(lane);
      source.scan(
          live(state, lane),
          EntryRecord::fromBytes,
          (key, entry, stored) -> copy(state, key, entry, stored, redeliveries),
          key -> noteDamaged(state, key));
      gapThrough(
          state,
          lane,
          state.currentCounters().isPresent()
              ? state.currentCounters().get().lanes().get(lane).tail()
              : Long.MAX_VALUE);
    }
    if (lostReasons > 0) {
      state.losses.note("%d dead letters lost their reason.", lostReasons);
    }
  }

  private void noteDamaged(DestinationState state, byte[] key) {
    boolean certain = !source.isUncertain(key);
    if (certain) {
      state.losses.addUnreadable();
    }
    gapThrough(state, KeyShapes.laneOf(key), Keys.sequenceOf(key) - 1);
    next = Keys.sequenceOf(key) + 1;
    rebuild.ledger().add(key, certain, LossLedger.DAMAGED, Optional.empty());
  }

  /** A gap is left by consumed messages, unless keys are lost there. */
  private void gapThrough(DestinationState state, int lane, long last) {
    if (next <= last && source.isUncertain(Keys.entries(state.id, lane, next, last))) {
      rebuild.ledger().addGap(Keys.entry(state.id, lane, next), last);
    }
  }

  private void copy(
      DestinationState state,
      byte[] key,
      EntryRecord entry,
      byte[] stored,
      RedeliveryCursor redeliveries) {
    visited++;
    rebuild.progress().progress("Copying messages", visited, visited > expected ? 0 : expected);
    Position position = Keys.positionOf(key);
    state.sawSequence(position.sequence());
    gapThrough(state, position.lane(), entry.firstCovered(position.sequence()) - 1);
    next = position.sequence() + 1;
    Liveness liveness = liveness(state, position, entry);
    if (liveness == Liveness.REMOVED) {
      return;
    }
    Optional<EntryRecord> copy = bodies.copy(entry);
    if (copy.isEmpty()) {
      if (liveness == Liveness.LIVE) {
        state.losses.addUnreadable();
      }
      rebuild
          .ledger()
          .add(key, liveness == Liveness.LIVE, LossLedger.BODY_DAMAGED, rebuild.ids().of(entry));
      return;
    }
    target.put(key, entry.chunked() ? copy.get().toBytes(key) : stored);
    state.count(position, entry, 1, liveness == Liveness.DOUBTFUL);
    entry.identity().ifPresent(identity -> index(identity, position));
    if (entry.expiresAtMillis() != 0 && state.isExpiryIndexed()) {
      target.mark(Keys.expiry(entry.expiresAtMillis(), position));
    }
    redeliveries.at(position).ifPresent(found -> deliveryStates.put(state, position, found));
    if (entry.originId() != 0) {
      copyDeadLetter(position, entry);
    }
  }

  private void index(MessageIdentity identity, Position position) {
    target.put(
        Keys.identity(identity, position.destinationId()),
        new IdentityRecord(position.lane(), position.sequence())::toBytes);
  }

  /** Only an entry with an uncertain key can have come back, and other records may tell. */
  Liveness liveness(DestinationState state, Position position, EntryRecord entry) {
    if (!source.isUncertain(Keys.entry(position)) || state.isGapless(position.lane())) {
      return Liveness.LIVE;
    }
    Optional<byte[]> indexKey =
        entry
            .identity()
            .map(identity -> Keys.identity(identity, state.id))
            .filter(key -> !source.isUncertain(key));
    if (indexKey.isPresent()) {
      Optional<IdentityRecord> indexed = source.find(indexKey.get(), IdentityRecord::fromBytes);
      if (indexed.isPresent() || !source.contains(indexKey.get())) {
        IdentityRecord here = new IdentityRecord(position.lane(), position.sequence());
        return indexed.equals(Optional.of(here)) ? Liveness.LIVE : Liveness.REMOVED;
      }
    }
    boolean swept = state.currentCounters().filter(now -> now.sweepFrom() == 0).isPresent();
    return swept && state.subscriptions.isSettledByAll(position.sequence())
        ? Liveness.REMOVED
        : Liveness.DOUBTFUL;
  }

  private void copyDeadLetter(Position position, EntryRecord entry) {
    byte[] key = letterKey(position, entry);
    Optional<DeadLetterRecord> found = source.find(key, DeadLetterRecord::fromBytes);
    lostReasons += found.isEmpty() ? 1 : 0;
    DeadLetterRecord letter =
        found.orElseGet(() ->
            new DeadLetterRecord(origin(entry.originId()), 0, rebuild.nowMillis(), 0, LOST_REASON));
    target.put(key, letter::toBytes);
    target.mark(Keys.deadLetter(position.destinationId(), entry.originId(), Keys.FENCE));
  }

  private static byte[] letterKey(Position position, EntryRecord entry) {
    return Keys.deadLetter(position.destinationId(), entry.originId(), position.sequence());
  }

  private Destination origin(int originId) {
    DestinationState origin = destinations.get(originId);
    return origin != null
        ? origin.name
        : Destination.queue(LostAndFound.name(originId, name -> false));
  }

  /**
   * Of copied messages that share an identity, keeps the last. The store accepted that one only
   * because the earlier ones had been removed.
   */
  void removeDuplicates(DestinationState state) {
    target.flush();
    for (int lane = 0; lane < state.options.lanes(); lane++) {
      source.scan(
          live(state, lane),
          EntryRecord::fromBytes,
          (key, entry, stored) ->
              entry.identity().ifPresent(id -> keepLater(state, id, Keys.positionOf(key))));
    }
  }

  private void keepLater(DestinationState state, MessageIdentity identity, Position position) {
    Optional<Position> indexed =
        target
            .find(Keys.identity(identity, state.id), IdentityRecord::fromBytes)
            .map(place -> new Position(state.id, place.lane(), place.sequence()));
    if (indexed.isEmpty()
        || indexed.get().equals(position)
        || !target.contains(Keys.entry(position))) {
      return;
    }
    if (position.sequence() < indexed.get().sequence()) {
      remove(state, position);
    } else {
      remove(state, indexed.get());
      index(identity, position);
    }
    target.flush();
  }

  /** Takes a flushed message out of the new store. The caller updates the identity index. */
  void remove(DestinationState state, Position position) {
    EntryRecord entry = target.find(Keys.entry(position), EntryRecord::fromBytes).orElseThrow();
    state.count(position, entry, -1, liveness(state, position, entry) == Liveness.DOUBTFUL);
    deliveryStates.remove(state, position);
    target.delete(Keys.entry(position));
    target.delete(Keys.expiry(entry.expiresAtMillis(), position));
    target.delete(letterKey(position, entry));
    bodies.delete(entry.contentId(), entry.chunkCount());
  }

  /** Reads the redelivery counts of a lane in pages, in step with the scan of its messages. */
  private static final class RedeliveryCursor {

    private static final int PAGE = 1_000;

    private final SourceRecords source;
    private final Map<Long, RedeliveryRecord> page = new HashMap<>();
    private long readThrough;

    RedeliveryCursor(SourceRecords source) {
      this.source = source;
    }

    /** The count of a message; positions must be of one lane, and ascend. */
    Optional<RedeliveryRecord> at(Position position) {
      if (position.sequence() > readThrough) {
        page.clear();
        readThrough = Long.MAX_VALUE;
        source.scanWhile(
            Keys.redeliveries(
                position.destinationId(), position.lane(), position.sequence(), Long.MAX_VALUE),
            RedeliveryRecord::fromBytes,
            this::add);
      }
      return Optional.ofNullable(page.get(position.sequence()));
    }

    private boolean add(byte[] key, RedeliveryRecord record) {
      page.put(Keys.sequenceOf(key), record);
      if (page.size() == PAGE) {
        readThrough = Keys.sequenceOf(key);
      }
      return page.size() < PAGE;
    }
  }
}
