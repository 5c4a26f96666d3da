package io.levee.leveldb.change;

import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import java.util.ArrayList;
import java.util.List;

/** The mutable state of a destination. Used only under the writer lock. */
public final class DestinationImage {

  private final Destination destination;
  private final int id;
  private final long createdAtMillis;
  private final List<LaneImage> lanes = new ArrayList<>();
  private DestinationOptions options;
  private boolean removed;
  private boolean retained;
  private long lastSequence;
  private long addedCount;
  private long addedBytes;
  private long redelivered;
  private long sweepFrom;
  private long sweepGeneration;
  private QueueSchedule schedule = QueueSchedule.NONE;

  DestinationImage(Destination destination, DestinationRecord record) {
    this.destination = destination;
    this.id = record.id();
    this.createdAtMillis = record.createdAtMillis();
    widen(record.options());
  }

  DestinationImage(Destination destination, DestinationRecord record, CountersRecord counters) {
    this.destination = destination;
    this.id = record.id();
    this.createdAtMillis = record.createdAtMillis();
    this.options = record.options();
    counters.lanes().forEach(lane -> lanes.add(new LaneImage(lane)));
    removed = counters.removed();
    retained = counters.retained();
    lastSequence = counters.lastSequence();
    addedCount = counters.addedCount();
    addedBytes = counters.addedBytes();
    redelivered = counters.redelivered();
    sweepFrom = counters.sweepFrom();
    schedule = counters.schedule();
  }

  /** Its kind and name. */
  public Destination destination() {
    return destination;
  }

  /** Its number. */
  public int id() {
    return id;
  }

  /** How it was declared. */
  public DestinationOptions options() {
    return options;
  }

  public long createdAtMillis() {
    return createdAtMillis;
  }

  /** Takes the options, and adds the lanes that it lacks for them. */
  void widen(DestinationOptions wider) {
    options = wider;
    while (lanes.size() < wider.lanes()) {
      lanes.add(new LaneImage());
    }
  }

  /** Whether its messages are indexed by expiry time. */
  public boolean expiryIndexed() {
    return options.expiry() != DestinationOptions.Expiry.KEEP
        && destination.kind() != Destination.Kind.DEAD_LETTER_CHANNEL;
  }

  /** How many lanes it has. */
  public int laneCount() {
    return lanes.size();
  }

  /** No message of that lane below this is live. */
  public long low(int lane) {
    return lanes.get(lane).low();
  }

  /** The highest sequence assigned in that lane. */
  public long tail(int lane) {
    return lanes.get(lane).tail();
  }

  /** The highest sequence assigned. */
  public long lastSequence() {
    return lastSequence;
  }

  /** How many live messages have a count of redeliveries. */
  public long redelivered() {
    return redelivered;
  }

  /** Returns the totals of its delayed jobs and waiting retries. */
  public QueueSchedule schedule() {
    return schedule;
  }

  void setSchedule(QueueSchedule schedule) {
    this.schedule = schedule;
  }

  long addedCount() {
    return addedCount;
  }

  long addedBytes() {
    return addedBytes;
  }

  void add(int lane, long sequence, long bytes) {
    lanes.get(lane).add(sequence, bytes);
    lastSequence = sequence;
    addedCount++;
    addedBytes += bytes;
  }

  void remove(int lane, long firstCovered, long sequence, long bytes, boolean wasRedelivered) {
    lanes.get(lane).remove(firstCovered, sequence, bytes);
    redelivered -= wasRedelivered ? 1 : 0;
  }

  void adjustBytes(int lane, long delta) {
    lanes.get(lane).adjustBytes(delta);
    addedBytes += delta;
  }

  void countRedelivered(int added) {
    redelivered += added;
  }

  void purge() {
    lanes.forEach(LaneImage::purge);
    redelivered = 0;
    sweepFrom = 0;
  }

  void markRemoved() {
    purge();
    removed = true;
    retained = false;
  }

  /**
   * Starts a sweep after a subscription was removed, to find the messages that no other one needs.
   */
  void sweep() {
    sweepFrom = lanes.get(0).low();
    sweepGeneration++;
  }

  /** Records the progress of a sweep, unless another subscription was removed since it began. */
  void sweptThrough(long nextFrom, long generation) {
    if (generation == sweepGeneration) {
      sweepFrom = nextFrom;
    }
  }

  /** Identifies the current sweep. Changes whenever a subscription is removed. */
  public long sweepGeneration() {
    return sweepGeneration;
  }

  void setRetained(boolean retained) {
    this.retained = retained;
  }

  void erasedThrough(int lane, long nextFrom, boolean done, long scannedLow) {
    lanes.get(lane).erasedThrough(nextFrom, done, scannedLow);
  }

  /** A seek found that nothing in that lane below {@code first} is live. */
  public void raiseLow(int lane, long first) {
    lanes.get(lane).raiseLow(first);
  }

  /** The state as it is written and as readers see it. */
  public CountersRecord toRecord() {
    List<CountersRecord.Lane> lanesNow = new ArrayList<>(lanes.size());
    for (LaneImage lane : lanes) {
      lanesNow.add(lane.toRecord());
    }
    return new CountersRecord(
        removed,
        retained,
        lastSequence,
        addedCount,
        addedBytes,
        redelivered,
        sweepFrom,
        lanesNow,
        schedule);
  }
}
