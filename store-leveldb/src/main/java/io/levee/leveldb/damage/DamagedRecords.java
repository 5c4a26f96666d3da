package io.levee.leveldb.damage;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.visible.Visible;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells damage that affects one message, pack or collection item from all other damage, and sets
 * such records aside without destroying a byte. Thread-safe.
 *
 * <p>A message with an intact record, whose body or header is the problem, moves to the dead-letter
 * channel {@link #CHANNEL}. An unreadable record cannot move, because its size and its other keys
 * are unknown. It stays, and {@link DamagedMessages} skips it.
 */
public final class DamagedRecords {

  /** The dead-letter channel of the messages that were set aside. */
  public static final Destination CHANNEL = Destination.deadLetterChannel("damaged");

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final int MAX_PER_COMMIT = 10_000;

  /** Decodes a message as its application would. */
  public interface Decoder {
    void decode(Bytes header, InputStream body) throws IOException;
  }

  /** A damaged record. If it is {@code intact}, only its message's body or header is unusable. */
  public record Damaged(Bytes key, boolean intact) {

    /** The message at {@code position}, which was read but cannot be decoded. */
    public static Damaged undecodable(Position position) {
      return new Damaged(Bytes.wrap(Keys.entry(position)), true);
    }

    /** Present for a message of a queue or JMS topic. */
    public Optional<Position> position() {
      return of(KeyFamily.ENTRY).map(Keys::positionOf);
    }

    /** The key in its collection, for an item. */
    public Optional<Bytes> item() {
      return of(KeyFamily.ITEM).map(Keys::userKeyOf);
    }

    /** Its ordinal in the prepared branch, for a message that the branch sends. */
    public Optional<Integer> operation() {
      return of(KeyFamily.PREPARED).map(Keys::ordinalOfOperation);
    }

    private Optional<byte[]> of(KeyFamily family) {
      return Optional.of(key.toArray()).filter(bytes -> bytes[0] == family.tag());
    }
  }

  private final MessageStore store;
  private final Engine engine;
  private final Visible visible;
  private final DamagedMessages skipped;
  private final Runnable declareChannel;
  private final RecordNames names;

  /** {@code declareChannel} must also work at the disk reserve. */
  public DamagedRecords(
      MessageStore store,
      Engine engine,
      Visible visible,
      DamagedMessages skipped,
      Runnable declareChannel) {
    this.declareChannel = declareChannel;
    this.store = store;
    this.engine = engine;
    this.visible = visible;
    this.skipped = skipped;
    this.names = RecordNames.online(engine);
  }

  /** Empty if {@code failure} has another cause, such as a damaged index or a lost segment. */
  public Optional<Damaged> causeOf(Throwable failure) {
    return namedBy(failure);
  }

  /** As {@link #causeOf}, when the store is closed. */
  public static Optional<Damaged> namedBy(Throwable failure) {
    List<byte[]> keys = new ArrayList<>();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NoSuchFileException) {
        return Optional.empty();
      }
      if (cause instanceof EngineException e) {
        e.key().ifPresent(keys::add);
      }
    }
    // A chunk's error is the cause of its message's.
    return keys.stream()
        .findFirst()
        .filter(DamagedRecords::isRecord)
        .map(key -> new Damaged(Bytes.wrap(key), !Arrays.equals(key, keys.getLast())));
  }

  private static boolean isRecord(byte[] key) {
    return KeyShapes.isWellFormed(key)
        && switch (KeyFamily.of(key).orElseThrow()) {
          case ENTRY -> Keys.sequenceOf(key) != Keys.FENCE;
          case MESSAGE_PACK -> Keys.lastOfPack(key) != Keys.FENCE;
          case PREPARED -> true;
          case ITEM -> !Keys.userKeyOf(key).isEmpty();
          default -> false;
        };
  }

  /** The address of its destination, the name of its log topic or collection, or its branch id. */
  public Optional<String> ownerOf(Damaged damaged) {
    return owner(damaged.key().toArray());
  }

  /** Empty once the record is purged or past its retention, or its owner is removed. */
  private Optional<String> owner(byte[] key) {
    int id = Keys.idOf(key);
    return switch (KeyFamily.of(key).orElseThrow()) {
      case ENTRY ->
          visible
              .find(id)
              .filter(view -> view.holds(Keys.positionOf(key)))
              .map(view -> view.destination().toString());
      case MESSAGE_PACK ->
          visible
              .topics()
              .find(id)
              .filter(view -> view.record().first() <= Keys.lastOfPack(key))
              .map(view -> view.record().name());
      case PREPARED ->
          visible.branchesAfter(Keys.branchOf(key) - 1).stream()
              .findFirst()
              .filter(branch -> branch.number() == Keys.branchOf(key))
              .map(branch -> branch.record().id().toString());
      default -> Optional.of(visible.collections().nameOf(id)).filter(name -> !name.isEmpty());
    };
  }

  /** Describes it for an operator, with the message's id if that can be found. */
  public String describe(Damaged damaged) {
    return names.describe(damaged.key().toArray());
  }

  /** Whether readers still stop at it. Reads only the record, and no body. */
  public boolean blocks(Damaged damaged) {
    byte[] key = damaged.key().toArray();
    if (owner(key).isEmpty()) {
      return false;
    }
    return skipped.isUnreadable(key)
        ? !skipped.isSetAside(key)
        : damaged.intact() && engine.get(key).isPresent();
  }

  /**
   * The messages that a destination's counters include although they are set aside, if not held.
   */
  public List<Position> setAsideIn(int destinationId) {
    return skipped.setAsideIn(KeyShapes.ownedBy(KeyFamily.ENTRY, destinationId)).stream()
        .filter(key -> owner(key).isPresent() && skipped.isUnreadable(key))
        .map(Keys::positionOf)
        .filter(position -> !isHeld(position))
        .toList();
  }

  /** The records of every owner that pages skip because they are set aside. */
  public List<Damaged> allSetAside() {
    return Stream.of(KeyFamily.ENTRY, KeyFamily.MESSAGE_PACK, KeyFamily.ITEM)
        .flatMap(family -> skipped.setAsideIn(Keys.family(family)).stream())
        .filter(key -> owner(key).isPresent() && skipped.isUnreadable(key))
        .map(key -> new Damaged(Bytes.wrap(key), false))
        .toList();
  }

  /** Reads the whole body of the message at {@code position}, without keeping it. */
  public boolean hasIntactBody(Position position) {
    return decodes(position, (header, body) -> body.transferTo(OutputStream.nullOutputStream()));
  }

  /**
   * Returns the record under {@code key} and the damaged ones that directly follow it, because a
   * bad sector holds several. Empty if it is readable, gone or set aside, or if a prepared branch
   * keeps it from moving.
   */
  public List<Damaged> findFrom(Bytes key, Decoder decoder) {
    List<Damaged> found = new ArrayList<>();
    Optional<Damaged> next = examine(key.toArray(), decoder);
    while (next.isPresent() && found.size() < MAX_PER_COMMIT) {
      found.add(next.get());
      next = keyAfter(next.get().key().toArray()).flatMap(after -> examine(after, decoder));
    }
    return found;
  }

  /** Every lane, log topic and collection ends with a fence, so this never leaves it. */
  private Optional<byte[]> keyAfter(byte[] key) {
    byte[][] first = {null};
    KeyRange rest =
        KeyRange.closedOpen(
            Arrays.copyOf(key, key.length + 1), Keys.family(KeyFamily.of(key).orElseThrow()).end());
    try {
      engine.scan(
          rest,
          (found, value) -> {
            first[0] = found;
            return false;
          });
      return Optional.ofNullable(first[0]);
    } catch (EngineException e) {
      if (!DamagedMessages.isDamage(e)) {
        throw e;
      }
      return e.key();
    }
  }

  private Optional<Damaged> examine(byte[] key, Decoder decoder) {
    if (!isRecord(key)
        || key[0] == KeyFamily.PREPARED.tag()
        || owner(key).isEmpty()
        || skipped.isSetAside(key)) {
      return Optional.empty();
    }
    Damaged damaged = new Damaged(Bytes.wrap(key), !skipped.isUnreadable(key));
    Optional<Position> position = damaged.position();
    boolean usable = damaged.intact() && position.map(at -> decodes(at, decoder)).orElse(true);
    boolean unmovable = damaged.intact() && position.filter(this::isHeld).isPresent();
    return usable || unmovable ? Optional.empty() : Optional.of(damaged);
  }

  private boolean isHeld(Position at) {
    return visible.holds().nextFree(at.destinationId(), at.lane(), at.sequence()) != at.sequence();
  }

  private boolean decodes(Position position, Decoder decoder) {
    try (InputStream body = store.openBody(position).orElse(InputStream.nullInputStream())) {
      Optional<Bytes> header = store.read(position).map(message -> message.header());
      if (header.isPresent()) {
        decoder.decode(header.get(), body);
      }
      return true;
    } catch (IOException | RuntimeException e) {
      if ((e instanceof StoreException ? e : e.getCause()) instanceof StoreException failure
          && !DamagedMessages.isDamage(failure)) {
        throw failure;
      }
      log.debug("Cannot decode the message at {}", position, e);
      return engine.get(Keys.entry(position)).isEmpty(); // or it was consumed meanwhile
    }
  }

  /** Sets the results of {@link #findFrom} aside in one synced commit, and logs each. */
  public void setAside(List<Damaged> records) {
    List<String> described = records.stream().map(this::describe).toList();
    StoreTransaction transaction = store.begin();
    transaction.useReserve(); // the paused queue may be what has filled the disk
    if (records.stream().anyMatch(Damaged::intact) && store.find(CHANNEL).isEmpty()) {
      declareChannel.run();
    }
    for (Damaged each : records) {
      if (each.intact()) {
        transaction.deadLetter(each.position().orElseThrow(), CHANNEL.name(), "damaged");
      } else {
        store.collections().declare(DamagedMessages.SET_ASIDE);
        // The id is derived from the producer's other messages, which may be gone by the repair.
        Optional<String> id = each.position().flatMap(names::messageId);
        transaction.put(DamagedMessages.SET_ASIDE, each.key(), Bytes.utf8(id.orElse("")));
      }
    }
    transaction.commit();
    for (int i = 0; i < records.size(); i++) {
      log.warn(
          "Set aside {}. It is {}.",
          described.get(i),
          records.get(i).intact() ? "in " + CHANNEL : "skipped, and stays until 'levee repair'");
    }
  }
}
