package io.levee.leveldb.read;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.change.EntryOutlines;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.key.ChunkRecord;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.visible.Holds;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.MessageIdentity;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoredMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * Reads messages between a lane's committed low watermark and its tail. A scan never leaves that
 * range, because deleted entries are on both sides of it.
 */
public final class MessageReader {

  private final Engine engine;
  private final Visible visible;
  private final int inlineBytes;
  private final DamagedMessages damaged;
  private final EntryOutlines outlines;
  private final DamageErrors errors;

  public MessageReader(
      Engine engine,
      Visible visible,
      int inlineBytes,
      DamagedMessages damaged,
      EntryOutlines outlines) {
    this.engine = engine;
    this.visible = visible;
    this.inlineBytes = inlineBytes;
    this.damaged = damaged;
    this.outlines = outlines;
    this.errors = new DamageErrors(engine);
  }

  DamageErrors errors() {
    return errors;
  }

  /** A page of a lane. */
  public Page<StoredMessage> page(DestinationView view, PageRequest request) {
    return page(view, request, sequence -> sequence);
  }

  /** Returns a page of the messages whose sequence {@code nextWanted} returns unchanged. */
  Page<StoredMessage> page(
      DestinationView view, PageRequest request, LongUnaryOperator nextWanted) {
    Page<EntryPage.Found> page = entries(view, request, nextWanted);
    List<StoredMessage> messages = new ArrayList<>(page.items().size());
    for (EntryPage.Found found : page.items()) {
      try {
        messages.add(message(found.position(), found.entry(), 0));
      } catch (StoreException e) { // its one chunk is unreadable
        if (damaged.skips(e)) {
          messages.add(found.entry().toMessage(found.position(), 0)); // opening the body fails
        } else if (messages.isEmpty() || !DamagedMessages.isDamage(e)) {
          throw e;
        } else {
          return new Page<>(withRedeliveries(messages, view), true);
        }
      }
    }
    return new Page<>(withRedeliveries(messages, view), page.more());
  }

  /** Converts entries to messages with their redelivery counts, in the same order. */
  List<StoredMessage> messages(List<EntryPage.Found> entries, DestinationView view) {
    List<StoredMessage> messages =
        entries.stream().map(found -> message(found.position(), found.entry(), 0)).toList();
    return withRedeliveries(messages, view);
  }

  /** The records of a page of a lane. */
  Page<EntryPage.Found> entries(
      DestinationView view, PageRequest request, LongUnaryOperator nextWanted) {
    if (request.lane() >= view.counters().lanes().size()) {
      throw new StoreException(
          Code.UNKNOWN_LANE,
          "%s has %d lanes; there is no lane %d."
              .formatted(view.destination(), view.counters().lanes().size(), request.lane()));
    }
    CountersRecord.Lane lane = view.counters().lanes().get(request.lane());
    if (lane.count() == 0 || request.afterSequence() >= lane.tail()) {
      return new Page<>(List.of(), false);
    }
    long seen = outlines.batches();
    Holds holds = visible.holds();
    long version = holds.version();
    long from = Math.max(request.afterSequence() + 1, lane.low());
    LongUnaryOperator nextShown =
        sequence -> nextShown(sequence, nextWanted, view.id(), request.lane());
    Page<EntryPage.Found> page =
        EntryPage.read(engine, view.id(), request, from, lane.tail(), nextShown, damaged, errors);
    page.items().forEach(found -> outlines.read(found.position(), found.entry(), seen));
    return holds.version() == version ? page : withoutWhatWasTaken(page);
  }

  private long nextShown(long sequence, LongUnaryOperator nextWanted, int id, int lane) {
    long before;
    long next = sequence;
    do {
      before = next;
      next = visible.holds().nextFree(id, lane, nextWanted.applyAsLong(next));
    } while (next != before);
    return next;
  }

  /**
   * Drops the messages that no longer exist. A branch that committed during the scan has removed
   * its messages and released their holds.
   */
  private Page<EntryPage.Found> withoutWhatWasTaken(Page<EntryPage.Found> page) {
    List<EntryPage.Found> left =
        page.items().stream()
            .filter(found -> engine.get(Keys.entry(found.position())).isPresent())
            .toList();
    return new Page<>(left, page.more());
  }

  private List<StoredMessage> withRedeliveries(List<StoredMessage> found, DestinationView view) {
    if (found.isEmpty() || view.counters().redelivered() == 0) {
      return found;
    }
    Map<Position, RedeliveryRecord> states =
        states(found.get(0).position(), found.getLast().position());
    return found.stream()
        .map(message ->
            withRedeliveries(
                message, states.getOrDefault(message.position(), RedeliveryRecord.NONE).count()))
        .toList();
  }

  private Map<Position, RedeliveryRecord> states(Position first, Position last) {
    Map<Position, RedeliveryRecord> states = new HashMap<>();
    try {
      engine.scan(
          Keys.redeliveries(first.destinationId(), first.lane(), first.sequence(), last.sequence()),
          (key, value) ->
              states.put(Keys.positionOf(key), RedeliveryRecord.fromBytes(key, value)) == null);
    } catch (StoreException | EngineException e) {
      throw errors.ofScan(e, Keys.redelivery(first));
    }
    return states;
  }

  /** A message with its delivery state. */
  public record Queued(StoredMessage message, RedeliveryRecord state) {}

  /**
   * Like {@link #page(DestinationView, PageRequest)}, with the delivery states. A message whose
   * state is damaged is logged and shown as waiting, because it may not be due.
   */
  public Page<Queued> queued(DestinationView view, PageRequest request) {
    Page<EntryPage.Found> page = entries(view, request, sequence -> sequence);
    List<EntryPage.Found> found = page.items();
    Optional<Map<Position, RedeliveryRecord>> states =
        found.isEmpty() || !hasStates(view.id())
            ? Optional.of(Map.of())
            : CorruptionErrors.readUnlessCorrupt(
                () -> states(found.get(0).position(), found.getLast().position()));
    List<Queued> queued = new ArrayList<>(found.size());
    for (EntryPage.Found each : found) {
      RedeliveryRecord state =
          states.isPresent()
              ? states.get().getOrDefault(each.position(), RedeliveryRecord.NONE)
              : stateOrWaiting(each.position());
      queued.add(queued(each.position(), each.entry(), state));
    }
    return new Page<>(queued, page.more());
  }

  /** Like {@link #read}, with the delivery state. A damaged state is treated as in a page. */
  public Optional<Queued> queued(Position position) {
    return entry(position).map(entry -> queued(position, entry, stateOrWaiting(position)));
  }

  private RedeliveryRecord stateOrWaiting(Position position) {
    try {
      return state(position);
    } catch (StoreException e) {
      if (!DamagedMessages.isDamage(e)) {
        throw e;
      }
      damaged.logSkipped(Keys.redelivery(position), e, errors);
      return new RedeliveryRecord(0, Long.MAX_VALUE, 0);
    }
  }

  private Queued queued(Position position, EntryRecord entry, RedeliveryRecord state) {
    return new Queued(message(position, entry, state.count()), state);
  }

  private static StoredMessage withRedeliveries(StoredMessage message, int redeliveries) {
    return new StoredMessage(
        message.position(),
        message.header(),
        message.body(),
        message.bodySize(),
        message.identity(),
        message.expiresAtMillis(),
        message.storedAtMillis(),
        redeliveries);
  }

  /** The message at a position. */
  public Optional<StoredMessage> read(Position position) {
    return entry(position).map(entry -> message(position, entry, state(position).count()));
  }

  /**
   * Includes a small body even if it is stored as a chunk, as the body of a message from an XA
   * branch is.
   */
  private StoredMessage message(Position position, EntryRecord entry, int redeliveries) {
    StoredMessage message = entry.toMessage(position, redeliveries);
    if (!entry.chunked() || entry.bodySize() > inlineBytes || entry.chunkCount() > 1) {
      return message;
    }
    byte[] key = Keys.chunk(entry.contentId(), 0);
    try {
      return engine
          .get(key)
          .map(stored -> message.withBody(ChunkRecord.fromBytes(key, stored).bytes()))
          .orElse(message);
    } catch (StoreException | EngineException e) {
      throw errors.of(e, Keys.entry(position));
    }
  }

  private boolean hasStates(int destinationId) {
    return visible
        .find(destinationId)
        .filter(view -> view.counters().redelivered() > 0)
        .isPresent();
  }

  RedeliveryRecord state(Position position) {
    byte[] key = Keys.redelivery(position);
    try {
      Optional<byte[]> stored =
          hasStates(position.destinationId()) ? engine.get(key) : Optional.empty();
      return stored
          .map(value -> RedeliveryRecord.fromBytes(key, value))
          .orElse(RedeliveryRecord.NONE);
    } catch (StoreException | EngineException e) {
      throw errors.of(e, key);
    }
  }

  /** The record of the message at a position. */
  Optional<EntryRecord> entry(Position position) {
    if (!isLive(position)) {
      return Optional.empty();
    }
    return errors.read(Keys.entry(position), EntryRecord::fromBytes);
  }

  /** Also true for a message whose record is unreadable. */
  boolean exists(Position position) {
    try {
      return entry(position).isPresent();
    } catch (StoreException e) {
      if (DamagedMessages.keyOf(e).isEmpty()) {
        throw e;
      }
      return true;
    }
  }

  boolean isLive(Position position) {
    return visible.find(position.destinationId()).filter(view -> view.holds(position)).isPresent();
  }

  /** Returns the positions of the messages with this identity, in all destinations. */
  public List<Position> locate(MessageIdentity identity) {
    List<Position> found = new ArrayList<>();
    engine.scan(
        Keys.identities(identity),
        (key, value) -> {
          place(key, value).ifPresent(found::add);
          return true;
        });
    found.removeIf(position -> !isLive(position));
    return List.copyOf(found);
  }

  /** Returns the position of the message with this identity in one destination. */
  public Optional<Position> locate(DestinationView view, MessageIdentity identity) {
    byte[] key = Keys.identity(identity, view.id());
    return engine.get(key).flatMap(value -> place(key, value)).filter(this::isLive);
  }

  /** Returns empty for a delayed job. */
  private static Optional<Position> place(byte[] key, byte[] value) {
    IdentityRecord record = IdentityRecord.fromBytes(key, value);
    return record.isDelayed()
        ? Optional.empty()
        : Optional.of(
            new Position(Keys.destinationOfIdentity(key), record.lane(), record.sequence()));
  }
}
