package io.levee.leveldb.read;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.change.Intent;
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
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.StoreException;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The delayed jobs and waiting retries of queues, for tools that copy or edit a store that no
 * application uses.
 */
public final class DelayedJobs {

  private static final int PAGE_JOBS = 1_000;
  private static final long PAGE_BYTES = 1 << 20;

  /** A delayed job. Its body is read with {@link #openBody}. */
  public record Job(Due due, int lane, EntryRecord entry) {}

  private final StoreGateway access;
  private final Engine engine;
  private final Visible visible;
  private final MessageReader messages;
  private final BodyReader bodies;
  private final InstantSource clock;
  private final LongSupplier numbers;

  public DelayedJobs(
      StoreGateway access,
      Engine engine,
      Visible visible,
      MessageReader messages,
      InstantSource clock,
      LongSupplier numbers) {
    this.access = access;
    this.engine = engine;
    this.visible = visible;
    this.messages = messages;
    this.bodies = new BodyReader(engine, messages);
    this.clock = clock;
    this.numbers = numbers;
  }

  /**
   * Keeps every job and retry waiting until the store is closed. Otherwise any commit adds the jobs
   * that are due to their queues. Work queues must not be used afterwards.
   */
  public void pause() {
    access.pauseDelayedJobs();
  }

  /** Like {@link #pause}, and keeps the delayed messages of log topics waiting too. */
  public void pauseAll() {
    pause();
    access.pauseDelayedAppends();
  }

  /** Returns a bounded number of jobs from {@code first} on, by due time; none at the end. */
  public List<Job> page(Destination queue, Due first) {
    return access.reading(() -> page(visible.require(queue), first));
  }

  private List<Job> page(DestinationView queue, Due first) {
    QueueSchedule schedule = queue.counters().schedule();
    List<Job> jobs = new ArrayList<>();
    if (schedule.jobs() == 0) {
      return jobs;
    }
    Due low = schedule.keys().from();
    KeyRange range =
        DelayedEntryKeys.from(
            queue.id(), schedule.generation(), first.compareTo(low) > 0 ? first : low);
    long[] bytes = {0};
    try {
      engine.scan(
          range,
          (key, value) -> {
            if (DelayedEntryKeys.retryOf(key).isEmpty()) {
              DelayedEntryRecord job = DelayedEntryRecord.fromBytes(key, value);
              jobs.add(new Job(Keys.dueOf(key), job.lane(), job.entry()));
              bytes[0] += value.length;
            }
            return jobs.size() < PAGE_JOBS && bytes[0] < PAGE_BYTES;
          });
    } catch (StoreException | EngineException e) {
      throw messages.errors().ofScan(e, range.first());
    }
    return jobs;
  }

  /** Returns the body of a job as a stream that holds one chunk at a time. */
  public InputStream openBody(Destination queue, Job job) {
    DestinationView view = visible.require(queue);
    byte[] key =
        DelayedEntryKeys.key(view.id(), view.counters().schedule().generation(), job.due());
    return bodies.open(
        job.entry(), key, "delayed job of " + queue, () -> engine.get(key).isPresent());
  }

  /** Whether a delayed job of {@code queue} has this identity. */
  public boolean reserves(Destination queue, MessageIdentity identity) {
    return access.reading(
        () -> visible.find(queue).filter(view -> reserves(view, identity)).isPresent());
  }

  private boolean reserves(DestinationView queue, MessageIdentity identity) {
    QueueSchedule schedule = queue.counters().schedule();
    byte[] key = Keys.identity(identity, queue.id());
    return schedule.jobs() > 0
        && engine
            .get(key)
            .flatMap(value -> IdentityRecord.fromBytes(key, value).dueIn(schedule.generation()))
            .isPresent();
  }

  /** Returns a number that separates the jobs stored so far from later ones. */
  public long mark() {
    return numbers.getAsLong();
  }

  /**
   * Removes the jobs that were stored after a {@link #mark}. The commits are not synced.
   *
   * @return how many were removed
   */
  public long removeAfter(Destination queue, long mark) {
    long removed = 0;
    List<Job> jobs = page(queue, Due.FIRST);
    while (!jobs.isEmpty()) {
      List<Intent> removals =
          jobs.stream()
              .filter(job -> job.due().number() > mark)
              .<Intent>map(job -> new Intent.RemoveDelayedEntry(queue, job.due()))
              .toList();
      removed += access.execute(removals, CommitDurability.BUFFERED).appliedCount();
      jobs = page(queue, jobs.get(jobs.size() - 1).due().next());
    }
    return removed;
  }

  /** Returns how many messages of a destination wait for a retry. */
  public long retries(Destination destination) {
    QueueSchedule schedule = visible.require(destination).counters().schedule();
    return schedule.keys().count() - schedule.jobs();
  }

  /** Returns when a message's wait for a retry ends, or 0 if it is not waiting. */
  public long retryAt(Position position) {
    return access.reading(() -> messages.state(position).dueAtMillis());
  }

  /** Makes a queue's message wait, unless the time has passed. The commit is not synced. */
  public void setRetryAt(Position position, long atMillis) {
    if (atMillis > clock.millis()) {
      access.execute(
          List.of(new Intent.SetDeliveryState(position, 0, /* delayMillis= */ 1, atMillis)),
          CommitDurability.BUFFERED);
    }
  }
}
