package io.levee.leveldb.read;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.damage.DamagedRangeSearch;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.Keys;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Collects one page of a lane, up to the page's limits or the lane's tail.
 *
 * <p>It steps over a few unwanted messages and seeks past many, so the cost of a page is
 * proportional to its result.
 *
 * <p>A page ends before a damaged message, and fails only if it would begin with one. A sequential
 * reader therefore gets everything before the damage. {@link DamagedMessages} decides whether the
 * message is skipped instead.
 */
final class EntryPage {

  /** About how many steps cost as much as a seek. */
  private static final int HOP_MESSAGES = 64;

  /** A message and its position. */
  record Found(Position position, EntryRecord entry) {}

  private final PageRequest request;
  private final long tail;
  private final LongUnaryOperator nextWanted;
  private final DamagedMessages damaged;
  private final DamageErrors errors;
  private final List<Found> found = new ArrayList<>();
  private long hopTo;
  private long reached;
  private long bytes;
  private boolean more;

  private EntryPage(
      PageRequest request,
      long tail,
      LongUnaryOperator nextWanted,
      DamagedMessages damaged,
      DamageErrors errors) {
    this.request = request;
    this.tail = tail;
    this.nextWanted = nextWanted;
    this.damaged = damaged;
    this.errors = errors;
  }

  /**
   * Reads one page.
   *
   * @param from the lowest sequence that can be live
   * @param tail the highest
   * @param nextWanted gives the lowest wanted sequence at or above its argument
   * @param damaged what to do with those that cannot be read
   */
  static Page<Found> read(
      Engine engine,
      int destinationId,
      PageRequest request,
      long from,
      long tail,
      LongUnaryOperator nextWanted,
      DamagedMessages damaged,
      DamageErrors errors) {
    EntryPage page = new EntryPage(request, tail, nextWanted, damaged, errors);
    page.hopTo = nextWanted.applyAsLong(from);
    while (page.hopTo != 0 && page.hopTo <= tail) {
      long first = page.hopTo;
      page.hopTo = 0;
      page.reached = first - 1;
      try {
        engine.scan(Keys.entries(destinationId, request.lane(), first, tail), page::take);
      } catch (StoreException | EngineException e) {
        long passed = page.passable(e);
        if (passed != 0) {
          page.more = false;
          page.hopTo = passed < tail ? nextWanted.applyAsLong(passed + 1) : 0;
          continue;
        }
        if (damaged.skips(e)) {
          page.hopTo = page.skipBlock(engine, destinationId, e);
          continue;
        }
        if (page.found.isEmpty() || !DamagedMessages.isDamage(e)) {
          throw errors.ofScan(e, Keys.entry(destinationId, request.lane(), page.reached + 1));
        }
        return new Page<>(page.found, true);
      }
    }
    return new Page<>(page.found, page.more);
  }

  /** The sequence of the unreadable message if it is unwanted or set aside, and otherwise 0. */
  private long passable(RuntimeException failure) {
    return DamagedMessages.keyOf(failure)
        .map(Keys::sequenceOf)
        .filter(sequence -> nextWanted.applyAsLong(sequence) > sequence)
        .or(() -> damaged.setAside(failure).map(Keys::sequenceOf))
        .orElse(0L);
  }

  /**
   * Returns the sequence at which reading resumes after an unreadable part of a table, or 0 if
   * there is none.
   */
  private long skipBlock(Engine engine, int destinationId, RuntimeException damage) {
    long first = reached + 1;
    damaged.logSkipped(Keys.entry(destinationId, request.lane(), first), damage, errors);
    more = false;
    KeyRange rest = Keys.entries(destinationId, request.lane(), first, tail);
    byte[] readable = DamagedRangeSearch.firstFrom(engine, rest);
    if (Arrays.equals(readable, rest.end())) {
      return 0;
    }
    byte[] key = Arrays.copyOf(readable, rest.first().length);
    return Keys.sequenceOf(key) + (readable.length > key.length ? 1 : 0);
  }

  private boolean take(byte[] key, byte[] value) {
    long sequence = Keys.sequenceOf(key);
    reached = sequence;
    long wanted = nextWanted.applyAsLong(sequence);
    if (wanted > sequence) {
      more = false;
      hopTo = wanted - sequence > HOP_MESSAGES ? wanted : 0;
      return hopTo == 0 && wanted <= tail;
    }
    EntryRecord entry;
    try {
      entry = EntryRecord.fromBytes(key, value);
    } catch (StoreException e) {
      if (!damaged.skips(e)) {
        throw e;
      }
      damaged.logSkipped(key, e, errors);
      more = false;
      return sequence < tail;
    }
    if (!found.isEmpty() && bytes + entry.countedBytes() > request.maxBytes()) {
      more = true;
      return false;
    }
    found.add(new Found(Keys.positionOf(key), entry));
    bytes += entry.countedBytes();
    boolean full = found.size() >= request.limit() || bytes >= request.maxBytes();
    more = full && sequence < tail;
    return !full && sequence < tail;
  }
}
