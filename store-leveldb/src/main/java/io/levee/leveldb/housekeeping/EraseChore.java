package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.DelayedEntry;
import io.levee.leveldb.change.Intent.Erased;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.FirstFailure;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.CountersRecord.Lane;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Gatherers;

/**
 * Erases purged messages in bounded batches, and then the remaining keys of removed destinations.
 * The progress is stored in each destination's counters, so it survives a crash.
 */
public final class EraseChore implements Housekeeper.Chore {

  private static final int BATCH_MESSAGES = 1_000;
  private static final long BATCH_BYTES = 2L << 20;
  private static final long DELETED_CHUNK_BYTES = 64;
  private static final int BATCH_DESTINATIONS = 50;

  /** Where keys of a destination may be left when its messages are gone. */
  private static final List<KeyFamily> LEFT_OVER =
      List.of(
          KeyFamily.REDELIVERY, KeyFamily.DEAD_LETTER, KeyFamily.SUBSCRIPTION, KeyFamily.SETTLED);

  private final StoreGateway gateway;
  private final Engine engine;
  private final Visible visible;

  public EraseChore(StoreGateway gateway, Engine engine, Visible visible) {
    this.gateway = gateway;
    this.engine = engine;
    this.visible = visible;
  }

  @Override
  public void run(Stop stopping) {
    FirstFailure failure = new FirstFailure();
    visible.waitingForErasing().stream()
        .sorted(Comparator.comparingInt(DestinationView::id))
        .gather(Gatherers.windowFixed(BATCH_DESTINATIONS))
        .forEach(views -> failure.keep(() -> eraseAndForget(views, stopping)));
    failure.rethrow();
  }

  private void eraseAndForget(List<DestinationView> views, Stop stopping) {
    FirstFailure failure = new FirstFailure();
    List<Integer> emptied = new ArrayList<>();
    for (DestinationView view : views) {
      failure.keep(() -> {
        erase(view, stopping);
        if (!stopping.isRequested() && view.counters().removed()) {
          emptied.add(view.id());
        }
      });
    }
    if (!emptied.isEmpty()) {
      failure.keep(() -> forget(emptied));
    }
    failure.rethrow();
  }

  private void erase(DestinationView view, Stop stopping) {
    FirstFailure failure = new FirstFailure();
    List<Lane> lanes = view.counters().lanes();
    for (int lane = 0; lane < lanes.size(); lane++) {
      int number = lane;
      failure.keep(() -> eraseLane(view.id(), number, lanes.get(number), stopping));
    }
    failure.keep(() -> eraseDelayed(view.id(), view.counters().schedule(), stopping));
    failure.rethrow();
  }

  /** Erases the purged messages of a lane. Skips unreadable records; the next run retries them. */
  private void eraseLane(int destinationId, int lane, Lane counters, Stop stopping) {
    long from = counters.eraseFrom();
    if (from == 0) {
      return;
    }
    UnreadableRecords unreadable =
        new UnreadableRecords(Keys.entry(new Position(destinationId, lane, from)));
    while (from != 0 && !stopping.isRequested()) {
      List<Erased> found = new ArrayList<>();
      boolean done = find(destinationId, lane, from, counters.low(), found, unreadable);
      long next = done ? 0 : found.getLast().position().sequence() + 1;
      boolean whole = unreadable.first().isEmpty();
      if (whole || !found.isEmpty()) {
        long nextFrom = unreadable.first().map(key -> sequence(key)).orElse(next);
        gateway.tidy(
            new Intent.Erase(destinationId, lane, found, nextFrom, done && whole, counters.low()));
      }
      from = next;
    }
    unreadable.rethrow();
  }

  private static long sequence(byte[] key) {
    return Keys.positionOf(key).sequence();
  }

  /**
   * Adds a batch of messages from {@code from} to below {@code low}. Returns false if it is full.
   */
  private boolean find(
      int destinationId,
      int lane,
      long from,
      long low,
      List<Erased> found,
      UnreadableRecords unreadable) {
    if (from >= low) {
      return true;
    }
    long[] bytes = new long[1];
    boolean[] full = new boolean[1];
    new SurvivingRecords(engine)
        .scanAll(
            Keys.entries(destinationId, lane, from, low - 1),
            (key, value) -> {
              if (!Seal.isIntact(key, value)) {
                unreadable.add(key);
                return true;
              }
              EntryRecord entry = EntryRecord.fromBytes(key, value);
              found.add(new Erased(Keys.positionOf(key), entry));
              bytes[0] += value.length + DELETED_CHUNK_BYTES * entry.chunkCount();
              full[0] = found.size() == BATCH_MESSAGES || bytes[0] >= BATCH_BYTES;
              return !full[0];
            },
            unreadable);
    return !full[0];
  }

  /** Erases the delayed jobs and retry keys of the generations before the schedule's. */
  private void eraseDelayed(int queueId, QueueSchedule schedule, Stop stopping) {
    if (!schedule.erasing()) {
      return;
    }
    KeyRange left = DelayedEntryKeys.purged(queueId, schedule.generation());
    UnreadableRecords unreadable = new UnreadableRecords(left.first());
    boolean more = true;
    while (more && !stopping.isRequested()) {
      List<DelayedEntry> found = new ArrayList<>();
      more = findDelayed(left, found, unreadable);
      boolean done = !more && unreadable.first().isEmpty();
      if (done || !found.isEmpty()) {
        gateway.tidy(new Intent.EraseDelayedEntries(queueId, schedule.generation(), found, done));
      }
      if (more) {
        left = KeyRange.closedOpen(found.getLast().key().toArray(), left.end());
      }
    }
    unreadable.rethrow();
  }

  /** Returns whether the batch is full. */
  private boolean findDelayed(
      KeyRange range, List<DelayedEntry> found, UnreadableRecords unreadable) {
    long[] bytes = new long[1];
    BooleanSupplier full = () -> found.size() == BATCH_MESSAGES || bytes[0] >= BATCH_BYTES;
    new SurvivingRecords(engine)
        .scanAll(
            range,
            (key, value) -> {
              if (!Seal.isIntact(key, value)) {
                unreadable.add(key);
                return true;
              }
              DelayedEntry entry = DelayedEntry.read(key, value);
              found.add(entry);
              int chunks = entry.job().map(job -> job.entry().chunkCount()).orElse(0);
              bytes[0] += value.length + DELETED_CHUNK_BYTES * chunks;
              return !full.getAsBoolean();
            },
            unreadable);
    return full.getAsBoolean();
  }

  /** A seek steps over deleted keys, so the destinations share the seeks that find nothing. */
  private void forget(List<Integer> ids) {
    NavigableMap<Integer, List<Bytes>> leftOver = new TreeMap<>();
    ids.forEach(id -> leftOver.put(id, new ArrayList<>()));
    for (KeyFamily family : LEFT_OVER) {
      for (Integer from = leftOver.firstKey(); from != null; ) {
        from = collect(Keys.ofDestinations(family, from, leftOver.lastKey()), leftOver);
      }
    }
    List<Intent> steps = new ArrayList<>();
    leftOver.forEach((id, keys) -> {
      if (keys.isEmpty()) {
        steps.add(new Intent.Forget(id, keys));
      } else { // together they might exceed a transaction's size
        gateway.tidy(new Intent.Forget(id, keys));
      }
    });
    if (!steps.isEmpty()) {
      gateway.execute(steps, CommitDurability.BUFFERED);
    }
  }

  /** Stops at a key of another destination. Returns the id to continue with, or null. */
  private Integer collect(KeyRange range, NavigableMap<Integer, List<Bytes>> leftOver) {
    Integer[] next = new Integer[1];
    engine.scan(
        range,
        (key, value) -> {
          List<Bytes> keys = leftOver.get(Keys.idOf(key));
          if (keys == null) {
            next[0] = leftOver.higherKey(Keys.idOf(key));
            return false;
          }
          return keys.add(Bytes.wrap(key));
        });
    return next[0];
  }
}
