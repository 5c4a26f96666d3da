package io.levee.activemq.redelivery;

import static java.lang.Boolean.TRUE;

import io.levee.activemq.destination.PendingSend;
import io.levee.activemq.redelivery.DeliveryLedgers.Owner;
import io.levee.activemq.redelivery.RangeMap.Range;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The deliveries of one queue or durable subscription. The stored record always has the {@link
 * History} that each message would have if the broker died now, so a start only reads it.
 *
 * <p>Each consumer reserves a block of messages ahead in the record. It enters the ledger only for
 * its next block, and then reports which messages it really got. A message is named by its lane and
 * sequence, or until it is stored by the broker's number in a lane of its own. Thread-safe.
 */
final class DeliveryLedger {

  static final int MAX_BLOCK = 1_000;
  private static final int MIN_BLOCK = 32;
  private static final int LANE_SHIFT = 56;
  private static final int NUMBER_LANE = 64;

  /** Each priority has its own block, because they may be far apart. Then come the numbers. */
  private static final int NUMBER_SLOT = 10;

  private static final int MAX_SIZE = 16_384; // of a range map; 128 KiB in the record
  private static final int PRUNE_SIZE = 64;

  /** Some listeners open a consumer for each message, so ends are written at a limited rate. */
  private static final long WRITE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int WRITE_BURST = 5;

  final DeliveryLedgers ledgers;
  private final Owner owner;
  private final long sequenceAtStart;
  private final RangeMap<History> histories = new RangeMap<>();
  private final RangeMap<Boolean> inFlight = new RangeMap<>(); // true if it dies with the broker
  private final List<Unstored> unstored = new ArrayList<>();
  private final Set<Account> accounts = new HashSet<>();
  private final Block[] newest = new Block[NUMBER_SLOT + 1];
  private volatile boolean hasHistories;
  private int shares;
  private int pruneAt = PRUNE_SIZE;

  private Bytes record; // as last submitted
  private Commit commit;
  private long writesPaidAt = System.nanoTime();
  private boolean writeIsPending;
  private boolean dropped;

  private record Unstored(long key, PendingSend send, boolean embedded) {}

  private record Commit(MessageStore store, CompletableFuture<?> done) {}

  /** Consumers that take turns share a block. The next is written at {@code renewAt}. */
  private record Block(long from, long renewAt, long to, boolean embedded, Commit commit) {
    boolean serves(long key) {
      return key >= from && key < renewAt;
    }
  }

  /** {@code stored} is the record at the broker's start, when the owner had this last sequence. */
  DeliveryLedger(DeliveryLedgers ledgers, Owner owner, Bytes stored, long sequenceAtStart) {
    this.ledgers = ledgers;
    this.owner = owner;
    this.sequenceAtStart = sequenceAtStart;
    this.record = stored;
    this.commit = new Commit(ledgers.store(), CompletableFuture.completedFuture(null));
    History history = History.FLAGGED;
    for (ByteBuffer in = stored.asBuffer(); in.remaining() >= 2 * Long.BYTES; ) {
      long from = in.getLong();
      long to = in.getLong();
      history = to == 0 ? History.decode(from) : history;
      histories.put(from, to, history);
    }
    for (int lane = 0; lane < owner.lanes(); lane++) { // reserved, but never sent
      histories.put(key(lane, sequenceAtStart + 1), key(lane + 1, 0), null);
    }
  }

  private static long key(int lane, long sequence) {
    return ((long) lane << LANE_SHIFT) + sequence;
  }

  static long key(Position position) {
    return key(position.lane(), position.sequence());
  }

  /** The history of a stored message, which the broker has redelivered {@code count} times. */
  History history(Position position, long number, int count) {
    if (!hasHistories && count == 0) {
      return History.NONE;
    }
    synchronized (this) {
      long key = key(position);
      History known = histories.get(key);
      if (known == null && position.sequence() <= sequenceAtStart) {
        known = histories.get(key(NUMBER_LANE, number));
      }
      if (known != null || count > 0) {
        History history = History.orNone(known).atLeast(count);
        change(key, _ -> history);
        return history;
      }
      return History.NONE;
    }
  }

  synchronized void rolledBack(long key) {
    change(key, History::rolledBack);
  }

  private void change(long key, UnaryOperator<History> change) {
    History changed = change.apply(History.orNone(histories.get(key)));
    histories.put(key, key + 1, changed.equals(History.NONE) ? null : changed);
    hasHistories = histories.size() > 0;
  }

  /** Whether the store has the commit or will have it. A reopened store may have lost one. */
  private boolean holds(Commit commit) {
    return !commit.done().isCompletedExceptionally() && ledgers.isCurrent(commit.store());
  }

  /**
   * @param lock guards the account
   * @param embedded whether the consumer dies with the broker
   */
  synchronized Account open(Object lock, int prefetch, boolean embedded) {
    Account account = new Account(lock, Math.clamp(prefetch, MIN_BLOCK, MAX_BLOCK), embedded);
    accounts.add(account);
    shares += account.share;
    return account;
  }

  /** One consumer's part. Call it under its lock, which is taken before the ledger's. */
  final class Account {
    private final Object lock;
    private final int share;
    private final boolean embedded;
    private final Block[] blocks = new Block[NUMBER_SLOT + 1]; // changed under both locks
    private final Block[] written = new Block[NUMBER_SLOT + 1]; // serves until the next one is
    private final List<Unstored> sentUnstored = new ArrayList<>();
    private LongStream.Builder sent = LongStream.builder();
    private long numberAtRenewal;
    private long oldest; // the keys of two of its unacknowledged messages, or 0
    private long onTrial;

    private Account(Object lock, int share, boolean embedded) {
      this.lock = lock;
      this.share = share;
      this.embedded = embedded;
    }

    DeliveryLedger ledger() {
      return DeliveryLedger.this;
    }

    /** Notes a dispatch, and returns the commit that it must wait for, or null. */
    CompletableFuture<?> cover(Position position, int priority) {
      sent.add(key(position));
      return cover(key(position), Math.floorMod(priority, NUMBER_SLOT));
    }

    /** The same for a message whose send is still under way. */
    CompletableFuture<?> cover(PendingSend send, long number) {
      sentUnstored.add(new Unstored(key(NUMBER_LANE, number), send, embedded));
      return cover(key(NUMBER_LANE, number), NUMBER_SLOT);
    }

    private CompletableFuture<?> cover(long key, int slot) {
      Block block = blocks[slot];
      if (block == null || !block.serves(key) || !holds(block.commit())) {
        boolean stored = block != null && block.commit().done().isDone() && holds(block.commit());
        written[slot] = stored ? block : null;
        block = renew(key, slot);
      }
      CompletableFuture<?> done = block.commit().done();
      if (done.isDone()) {
        return done.isCompletedExceptionally() ? done : null;
      }
      Block before = written[slot];
      return before != null && key >= before.from() && key < before.to() ? null : done;
    }

    private Block renew(long key, int slot) {
      synchronized (DeliveryLedger.this) {
        long size = Math.min(shares, MAX_BLOCK);
        long from = key;
        if (slot == NUMBER_SLOT) {
          // All destinations share the numbers, so the block grows with the gaps between this
          // consumer's, unless no block would span them.
          long gap = (key - numberAtRenewal) / sentUnstored.size();
          size = gap > MAX_BLOCK / 3 ? size : Math.min(Math.max(gap, 1) * size, MAX_BLOCK);
          from -= size / 4; // the threads of several producers arrive a little out of order
          numberAtRenewal = key;
        }
        report();
        Block shared = newest[slot];
        if (shared == null
            || !shared.serves(key)
            || shared.embedded() != embedded
            || !holds(shared.commit())) {
          blocks[slot] = new Block(from, from, from + size, embedded, null);
          newest[slot] = new Block(from, from + size - size / 3, from + size, embedded, write());
        }
        blocks[slot] = newest[slot];
        return blocks[slot];
      }
    }

    private void report() {
      long[] keys = sent.build().toArray();
      for (int start = 0, end = 1; start < keys.length; end++) {
        if (end == keys.length || keys[end] != keys[end - 1] + 1) {
          inFlight.put(keys[start], keys[end - 1] + 1, embedded);
          start = end;
        }
      }
      sent = LongStream.builder();
      unstored.addAll(sentUnstored);
      sentUnstored.clear();
    }

    /** Records the two messages that a crash would count against, and returns the commit. */
    CompletableFuture<?> watch(long oldest, long onTrial) {
      synchronized (DeliveryLedger.this) {
        this.oldest = oldest;
        this.onTrial = onTrial;
        return write().done();
      }
    }

    /** An acknowledged message needs no write. */
    void endTrial(boolean timedOut) {
      synchronized (DeliveryLedger.this) {
        onTrial = 0;
        if (timedOut) {
          write();
        }
      }
    }

    /**
     * Ends the account.
     *
     * @param returned what becomes of each unacknowledged message, if it was sent
     */
    void close(Map<Long, UnaryOperator<History>> returned) {
      synchronized (DeliveryLedger.this) {
        report();
        notePositions();
        returned.forEach((key, change) -> {
          if (inFlight.get(key) != null) {
            inFlight.put(key, key + 1, null);
            change(key, change);
          }
        });
        if (accounts.remove(this)) {
          shares -= share;
          Arrays.fill(newest, null); // the record may lose them now
        }
      }
    }
  }

  /** Submits the record within a second. */
  synchronized void writeSoon() {
    if (writeIsPending) {
      return;
    }
    long now = System.nanoTime();
    long owed = Math.max(0, writesPaidAt - now);
    writesPaidAt = now + owed + WRITE_INTERVAL_NANOS;
    long delay = owed - (WRITE_BURST - 1) * WRITE_INTERVAL_NANOS;
    writeIsPending = delay > 0;
    if (writeIsPending) {
      CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS).execute(this::writeExact);
    } else {
      writeExact();
    }
  }

  /** Submits the record, which has no consumed messages if no consumer is left. */
  synchronized void writeExact() {
    writeIsPending = false;
    pruneAt = accounts.isEmpty() && inFlight.size() > 0 ? 0 : pruneAt;
    write();
  }

  /** Submits a record without blocks. */
  void close() {
    List<Account> open;
    synchronized (this) {
      open = List.copyOf(accounts);
    }
    for (Account account : open) {
      synchronized (account.lock) {
        account.close(Map.of());
      }
    }
    synchronized (this) {
      inFlight.update(0, Long.MAX_VALUE, embedded -> embedded == null ? null : false);
      pruneAt = 0;
      write();
    }
  }

  /** Deletes the record of a queue or subscription that was removed. */
  synchronized void drop() {
    dropped = true;
    write();
  }

  private Commit write() {
    notePositions();
    ledgers.attempt(this::prune);
    inFlight.coarsen(MAX_SIZE);
    hasHistories = histories.size() > 0;
    Bytes next = dropped ? Bytes.EMPTY : encode(afterCrash());
    if (!holds(commit) || !next.equals(record)) {
      MessageStore store = ledgers.store();
      record = next;
      commit = new Commit(store, ledgers.submit(store, owner.key(), next));
    }
    return commit;
  }

  private RangeMap<History> afterCrash() {
    RangeMap<Boolean> covered = new RangeMap<>();
    inFlight.ranges().forEach(range -> covered.put(range.from(), range.to(), range.value()));
    unstored.forEach(each -> covered.put(each.key(), each.key() + 1, each.embedded()));
    for (Account account : accounts) {
      for (Block block : account.blocks) {
        if (block != null) {
          covered.update(block.from(), block.to(), was -> block.embedded() || TRUE.equals(was));
        }
      }
    }
    RangeMap<History> after = new RangeMap<>();
    histories.ranges().forEach(range -> after.put(range.from(), range.to(), range.value()));
    for (Range<Boolean> range : covered.ranges()) {
      after.update(
          range.from(), range.to(), known -> History.orNone(known).ended(range.value(), false));
    }
    for (Account account : accounts) {
      History oldest = histories.get(account.oldest);
      History onTrial = account.embedded ? histories.get(account.onTrial) : null;
      if (oldest != null && (onTrial == null || onTrial.blames() == 0)) {
        after.put(account.oldest, account.oldest + 1, oldest.ended(account.embedded, true));
      }
      if (onTrial != null) {
        after.put(account.onTrial, account.onTrial + 1, onTrial.blamed());
      }
    }
    after.coarsen(MAX_SIZE);
    return after;
  }

  /** A history precedes its ranges as a range that ends at 0, which release 2.0.0 skips. */
  private static Bytes encode(RangeMap<History> all) {
    List<Range<History>> ranges = all.ranges();
    ByteBuffer out = ByteBuffer.allocate(ranges.size() * 4 * Long.BYTES);
    long history = History.FLAGGED.encode();
    for (Range<History> range : ranges) {
      if (range.value().encode() != history) {
        history = range.value().encode();
        out.putLong(history).putLong(0);
      }
      out.putLong(range.from()).putLong(range.to());
    }
    return Bytes.wrap(Arrays.copyOf(out.array(), out.position()));
  }

  /** Names by position the messages that were stored after their dispatch. */
  private void notePositions() {
    unstored.removeIf(each -> {
      CompletableFuture<Position> position = each.send().position();
      boolean ended = position.isDone();
      if (ended && !position.isCompletedExceptionally()) {
        inFlight.put(key(position.join()), key(position.join()) + 1, each.embedded());
      }
      return ended;
    });
  }

  /**
   * Forgets consumed messages. The store is asked which those are, because a message stays in the
   * record until its acknowledgement is written. Each range is read only when the size has doubled.
   */
  private void prune(MessageStore store) {
    prune(store, histories, false);
    if (isTooLarge()) {
      prune(store, inFlight, false);
    }
    if (isTooLarge()) {
      prune(store, inFlight, true);
      prune(store, histories, true);
      pruneAt = Integer.MAX_VALUE;
    }
    pruneAt = Math.clamp(pruneAt, PRUNE_SIZE, 2 * size() + PRUNE_SIZE);
  }

  /** Consumers that take turns leave gaps until each has reported, which their block covers. */
  private boolean isTooLarge() {
    return size() > pruneAt && afterCrash().size() > pruneAt;
  }

  private int size() {
    return inFlight.size() + histories.size();
  }

  private void prune(MessageStore store, RangeMap<?> map, boolean pastPending) {
    long next = 0; // the messages below this key are dealt with
    for (Range<?> range : map.ranges()) {
      int lane = (int) (range.from() >> LANE_SHIFT);
      long start = key(lane, 0);
      if (range.to() <= next) {
        continue;
      } else if (lane >= owner.lanes()) {
        if (IntStream.range(0, owner.lanes())
            .allMatch(each -> owner.firstPending(store, each, 1) > sequenceAtStart)) {
          map.put(range.from(), Long.MAX_VALUE, null);
        }
        return;
      }
      long pending = start + owner.firstPending(store, lane, range.from() - start);
      map.put(range.from(), pending, null);
      next = pastPending || map.get(pending) == null ? pending : key(lane + 1, 0);
    }
  }
}
