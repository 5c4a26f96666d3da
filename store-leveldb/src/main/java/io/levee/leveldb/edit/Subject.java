package io.levee.leveldb.edit;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.store.topic.DelayedAppend;
import java.util.Optional;

/**
 * What an operation applies to. A subject holds only plain keys, so it means the same in every
 * opening of a store.
 */
public sealed interface Subject {

  /** Describes where the subject is stored, for the log. */
  String location();

  /** A damaged message or job, by the key of its record. Deleting it sets it aside. */
  record Damaged(Bytes key) implements Subject {
    @Override
    public String location() {
      return "the damaged record " + key.toHex();
    }
  }

  /** A stored message, for every reader or for one subscription. */
  record Stored(Destination source, Position position, Optional<Bytes> subscription)
      implements Subject {
    @Override
    public String location() {
      return source + subscription.map(name -> " for " + name.toUtf8()).orElse("");
    }
  }

  /** A message of a queue, for as long as it waits for a retry. */
  record Retry(Destination queue, Position position) implements Subject {
    @Override
    public String location() {
      return queue.toString();
    }
  }

  /** A delayed job of a queue. */
  record Job(Destination queue, DelayedJob.Key key) implements Subject {
    @Override
    public String location() {
      return queue.toString();
    }
  }

  /** A delayed message of a log topic. */
  record Append(DelayedAppend append) implements Subject {
    @Override
    public String location() {
      return "log://" + append.topic();
    }
  }

  /** A job of a broker's scheduler. Only its ID stays the same when it repeats. */
  record Scheduled(String scheduler, String id, long dueAtMillis, long number) implements Subject {
    @Override
    public String location() {
      return "scheduler://" + scheduler;
    }
  }

  /**
   * The messages of a destination. A later one of that name has another ID.
   *
   * @param lastSequence that of the last message; {@link #ALL} also includes the delayed jobs
   * @param unstored a broker's non-persistent messages
   */
  record Whole(Destination destination, int id, long lastSequence, Unstored unstored)
      implements Subject {

    public static final long ALL = Long.MAX_VALUE;

    /** All its stored messages and delayed jobs, for a store that nothing else writes to. */
    public Whole(Destination destination, int id) {
      this(destination, id, ALL, Unstored.NONE);
    }

    /** Only the messages that it had at one moment. */
    public Whole through(long sequence, Unstored counted) {
      return new Whole(destination, id, sequence, counted);
    }

    @Override
    public String location() {
      return destination.toString();
    }
  }

  /** The first {@code count} non-persistent messages, of those before a broker sequence number. */
  record Unstored(int count, long beforeSequence) {
    public static final Unstored NONE = new Unstored(0, 0);
  }

  /**
   * A queue itself, or a durable subscription of a topic. Deleting it removes it.
   *
   * @param withMessages whether it is removed although it has messages
   */
  record Removal(Destination destination, Optional<Bytes> subscription, boolean withMessages)
      implements Subject {
    @Override
    public String location() {
      return subscription.map(name -> "subscription " + name.toUtf8() + " of ").orElse("")
          + destination;
    }
  }

  /** The retained messages of a log topic, through a position. */
  record Log(String topic, long createdAtMillis, long lastPosition) implements Subject {
    @Override
    public String location() {
      return "log://" + topic;
    }
  }

  /** An XA branch. */
  record Branch(BranchId id) implements Subject {
    @Override
    public String location() {
      return "XA branch " + id;
    }
  }
}
