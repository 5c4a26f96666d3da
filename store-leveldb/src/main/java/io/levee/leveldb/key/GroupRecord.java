package io.levee.leveldb.key;

import io.levee.store.topic.GroupOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A consumer group of a log topic.
 *
 * <pre>
 *   version u8 (1), id u32, ack deadline millis u64, max in flight u32, max deliveries u32,
 *   dead-letter topic text (empty: none), backoff count u32, backoff millis u64 each,
 *   position u64, redelivered u64, given up u64
 * </pre>
 *
 * @param id its unique id; a group gets a new one when it is repositioned
 * @param options its delivery settings
 * @param position the position of the last dispatched message
 * @param redelivered the number of redeliveries
 * @param givenUp how many messages were rejected or ran out of deliveries
 */
public record GroupRecord(
    int id, GroupOptions options, long position, long redelivered, long givenUp) {

  private static final int VERSION = 1;

  /** Returns a copy with other options. */
  public GroupRecord with(GroupOptions newOptions) {
    return new GroupRecord(id, newOptions, position, redelivered, givenUp);
  }

  /** Returns a copy with another position. */
  public GroupRecord at(long newPosition) {
    return new GroupRecord(id, options, newPosition, redelivered, givenUp);
  }

  /** Returns a copy with a new id and position. */
  public GroupRecord startedAt(int newId, long newPosition) {
    return new GroupRecord(newId, options, newPosition, redelivered, givenUp);
  }

  /** Returns a copy with these amounts added to the counters. */
  public GroupRecord counting(long moreRedelivered, long moreGivenUp) {
    return new GroupRecord(
        id, options, position, redelivered + moreRedelivered, givenUp + moreGivenUp);
  }

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(96).u8(VERSION).u32(id);
    out.u64(options.ackDeadlineMillis()).u32(options.maxInFlight()).u32(options.maxDeliveries());
    out.text(options.deadLetterTopic().orElse("")).u32(options.backoffMillis().size());
    options.backoffMillis().forEach(out::u64);
    return out.u64(position).u64(redelivered).u64(givenUp).sealed(key);
  }

  /** Reads the stored form. */
  public static GroupRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, GroupRecord::read);
  }

  private static GroupRecord read(FieldReader in) {
    Versions.require(in.u8(), VERSION);
    int id = in.u32();
    long ackDeadlineMillis = in.u64();
    int maxInFlight = in.u32();
    int maxDeliveries = in.u32();
    Optional<String> deadLetterTopic = Optional.of(in.text()).filter(name -> !name.isEmpty());
    List<Long> backoffMillis = new ArrayList<>();
    for (int left = in.u32(); left > 0; left--) {
      backoffMillis.add(in.u64());
    }
    GroupOptions options =
        new GroupOptions(
            ackDeadlineMillis, maxInFlight, maxDeliveries, deadLetterTopic, backoffMillis);
    return new GroupRecord(id, options, in.u64(), in.u64(), in.u64());
  }
}
