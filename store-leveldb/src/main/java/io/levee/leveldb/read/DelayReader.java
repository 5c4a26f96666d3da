package io.levee.leveldb.read;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Delays;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.WaitingRetry;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;

/** Reads the schedules of queues, in which jobs and retries are mixed in order of due time. */
public final class DelayReader implements Delays {

  private static final long PAGE_BYTES = 1 << 20;

  private final StoreGateway gateway;
  private final Engine engine;
  private final Visible visible;
  private final MessageReader messages;
  private final BodyReader bodies;

  public DelayReader(StoreGateway gateway, Engine engine, Visible visible, MessageReader messages) {
    this.gateway = gateway;
    this.engine = engine;
    this.visible = visible;
    this.messages = messages;
    this.bodies = new BodyReader(engine, messages);
  }

  @Override
  public Page<DelayedJob> jobsAfter(Destination queue, DelayedJob.Key last, int limit) {
    return page(
        queue,
        Due.of(last).next(),
        limit,
        QueueSchedule::jobs,
        (key, value) ->
            DelayedEntryKeys.retryOf(key).isPresent()
                ? Optional.empty()
                : Optional.of(job(key, DelayedEntryRecord.fromBytes(key, value))),
        job -> heapBytes(job.header(), job.body()));
  }

  @Override
  public Page<WaitingRetry> retries(Destination queue, int limit) {
    return retriesFrom(queue, Due.FIRST, limit);
  }

  @Override
  public Page<WaitingRetry> retriesAfter(Destination queue, WaitingRetry last, int limit) {
    Due after = DelayedEntryKeys.retryDue(last.message().position(), last.dueAtMillis());
    return retriesFrom(queue, after.next(), limit);
  }

  private Page<WaitingRetry> retriesFrom(Destination queue, Due first, int limit) {
    return page(
        queue,
        first,
        limit,
        QueueSchedule::retries,
        (key, value) ->
            DelayedEntryKeys.retryOf(key)
                .filter(position -> !visible.holds().contains(position))
                .flatMap(messages::read)
                .map(message -> new WaitingRetry(Keys.dueOf(key).atMillis(), message)),
        retry -> heapBytes(retry.message().header(), retry.message().body()));
  }

  private static long heapBytes(Bytes header, Optional<Bytes> body) {
    return (long) header.size() + body.map(Bytes::size).orElse(0);
  }

  /**
   * Returns what {@code decoder} accepts, and reads nothing if {@code count} says there is none.
   */
  private <T> Page<T> page(
      Destination queue,
      Due first,
      int limit,
      ToLongFunction<QueueSchedule> count,
      BiFunction<byte[], byte[], Optional<T>> decoder,
      ToLongFunction<T> size) {
    int most = PageRequest.first(limit).limit();
    gateway.requireOpen();
    DestinationView view = visible.require(queue);
    QueueSchedule schedule = view.counters().schedule();
    if (count.applyAsLong(schedule) == 0) {
      return new Page<>(List.of(), false);
    }
    Due low = schedule.keys().from();
    KeyRange range =
        DelayedEntryKeys.from(
            view.id(), schedule.generation(), first.compareTo(low) > 0 ? first : low);
    List<T> found = new ArrayList<>();
    long[] bytes = {0};
    boolean exhausted =
        scan(
            range,
            (key, value) -> {
              decoder
                  .apply(key, value)
                  .ifPresent(each -> {
                    found.add(each);
                    bytes[0] += size.applyAsLong(each);
                  });
              return found.size() < most && bytes[0] < PAGE_BYTES;
            });
    return new Page<>(found, !exhausted);
  }

  private boolean scan(KeyRange range, BiPredicate<byte[], byte[]> visitor) {
    return gateway.reading(() -> {
      try {
        return engine.scan(range, visitor::test);
      } catch (StoreException | EngineException e) {
        throw messages.errors().ofScan(e, range.first());
      }
    });
  }

  @Override
  public Optional<DelayedJob> findJob(Destination queue, MessageIdentity identity) {
    return gateway.reading(() -> {
      DestinationView view = visible.require(queue);
      if (view.counters().schedule().jobs() == 0) {
        return Optional.empty();
      }
      return get(Keys.identity(identity, view.id()), IdentityRecord::fromBytes)
          .flatMap(place -> place.dueIn(view.counters().schedule().generation()))
          .map(due -> key(view, due))
          .flatMap(key -> get(key, DelayedEntryRecord::fromBytes).map(found -> job(key, found)));
    });
  }

  @Override
  public Optional<InputStream> openBody(Destination queue, DelayedJob.Key job) {
    return gateway.reading(() -> {
      byte[] key = key(visible.require(queue), Due.of(job));
      if (!DelayedEntryKeys.isJob(Due.of(job))) {
        return Optional.empty();
      }
      return get(key, DelayedEntryRecord::fromBytes)
          .map(found ->
              bodies.open(
                  found.entry(),
                  key,
                  "delayed job of " + queue,
                  () -> engine.get(key).isPresent()));
    });
  }

  @Override
  public long retryCount(Destination queue) {
    return gateway.reading(() -> visible.require(queue).counters().schedule().retries());
  }

  @Override
  public OptionalLong retryDueAt(Position position) {
    return gateway.reading(() -> {
      // A purged message keeps its state until it is erased.
      long dueAtMillis = messages.isLive(position) ? messages.state(position).dueAtMillis() : 0;
      return dueAtMillis == 0 ? OptionalLong.empty() : OptionalLong.of(dueAtMillis);
    });
  }

  private <T> Optional<T> get(byte[] key, BiFunction<byte[], byte[], T> decoder) {
    return messages.errors().read(key, decoder);
  }

  private static byte[] key(DestinationView queue, Due due) {
    return DelayedEntryKeys.key(queue.id(), queue.counters().schedule().generation(), due);
  }

  private static DelayedJob job(byte[] key, DelayedEntryRecord job) {
    Due due = Keys.dueOf(key);
    EntryRecord entry = job.entry();
    return new DelayedJob(
        new DelayedJob.Key(due.atMillis(), due.number()),
        job.lane(),
        entry.header(),
        entry.chunked() ? Optional.empty() : Optional.of(entry.body()),
        entry.bodySize(),
        entry.identity(),
        entry.expiresAtMillis(),
        entry.storedAtMillis());
  }
}
