package io.levee.leveldb.change;

import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.key.RetainedRecord;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import java.util.List;
import java.util.Optional;

/** The changes to a destination as a whole, and to its lanes. */
public sealed interface DestinationChange extends Change {

  /**
   * A destination was created, with a fence key at the end of each lane.
   *
   * @param destination its kind and name
   * @param record its number and options
   */
  record DestinationDeclared(Destination destination, DestinationRecord record)
      implements DestinationChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.destination(destination);
      out.put(key, record.toBytes(key));
      for (int lane = 0; lane < record.options().lanes(); lane++) {
        byte[] fence = Keys.entryFence(record.id(), lane);
        out.put(fence, Marker.toBytes(fence));
      }
    }

    @Override
    public void applyTo(Image image) {
      image.declare(destination, record);
    }
  }

  /**
   * A queue got more lanes, which are empty.
   *
   * @param queue its kind and name
   * @param record its number and new options
   */
  record LanesAdded(Destination queue, DestinationRecord record) implements DestinationChange {

    @Override
    public void writeTo(WriteSet out) {
      new DestinationDeclared(queue, record).writeTo(out);
    }

    @Override
    public void applyTo(Image image) {
      image.change(record.id()).widen(record.options());
    }
  }

  /**
   * A destination was purged by raising its low watermarks. The messages are erased later.
   *
   * @param destinationId the destination
   */
  record DestinationPurged(int destinationId) implements DestinationChange {

    @Override
    public void writeTo(WriteSet out) {
      // The watermarks are part of the counters.
    }

    @Override
    public void applyTo(Image image) {
      DestinationImage destination = image.change(destinationId);
      destination.purge();
      image.setSchedule(destinationId, destination.schedule().purged());
      for (SubscriptionImage subscription : image.subscriptions(destinationId)) {
        subscription.settleEverything(destination);
        image.touch(subscription);
      }
    }
  }

  /**
   * A destination is gone; its messages wait to be erased.
   *
   * @param destination its last state
   */
  record DestinationRemoved(DestinationImage destination) implements DestinationChange {

    @Override
    public void writeTo(WriteSet out) {
      out.delete(Keys.destination(destination.destination()));
      out.delete(Keys.retained(destination.id()));
    }

    @Override
    public void applyTo(Image image) {
      image.remove(destination);
    }
  }

  /**
   * The last records of a removed destination were erased.
   *
   * @param destination its last state
   * @param leftOverKeys keys that were found under its number, such as the fences of origins
   */
  record DestinationForgotten(DestinationImage destination, List<Bytes> leftOverKeys)
      implements DestinationChange {

    public DestinationForgotten {
      leftOverKeys = List.copyOf(leftOverKeys);
    }

    @Override
    public void writeTo(WriteSet out) {
      for (int lane = 0; lane < destination.laneCount(); lane++) {
        out.delete(Keys.entryFence(destination.id(), lane));
      }
      leftOverKeys.forEach(key -> out.delete(key.toArray()));
      out.delete(Keys.counters(destination.id()));
    }

    @Override
    public void applyTo(Image image) {
      image.forget(destination.id());
    }
  }

  /**
   * The erasing of purged messages advanced in a lane.
   *
   * @param destinationId the destination
   * @param lane the lane
   * @param nextFrom where to resume
   * @param done whether nothing is left below {@code scannedLow}
   * @param scannedLow the low watermark when the lane was scanned
   */
  record LaneErased(int destinationId, int lane, long nextFrom, boolean done, long scannedLow)
      implements DestinationChange {

    @Override
    public void writeTo(WriteSet out) {
      // The resume position is stored with the counters.
    }

    @Override
    public void applyTo(Image image) {
      image.change(destinationId).erasedThrough(lane, nextFrom, done, scannedLow);
    }
  }

  /**
   * The first live message of a lane was found by a seek: nothing below it is live.
   *
   * @param destinationId the destination
   * @param lane the lane
   * @param firstLive the sequence of that message
   */
  record LowRaised(int destinationId, int lane, long firstLive) implements DestinationChange {

    @Override
    public void writeTo(WriteSet out) {
      // The watermark is part of the counters.
    }

    @Override
    public void applyTo(Image image) {
      image.change(destinationId).raiseLow(lane, firstLive);
    }
  }

  /**
   * The retained last value of a destination was set or cleared.
   *
   * @param destinationId the destination
   * @param value the value, or empty when it has none now
   */
  record RetainedReplaced(int destinationId, Optional<RetainedRecord> value)
      implements DestinationChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.retained(destinationId);
      value.ifPresentOrElse(record -> out.put(key, record.toBytes(key)), () -> out.delete(key));
    }

    @Override
    public void applyTo(Image image) {
      image.change(destinationId).setRetained(value.isPresent());
    }
  }
}
