package io.levee.store.topic;

import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.util.List;

/**
 * Shares the messages of a log topic between competing workers. Create a group with {@link
 * Topic#createGroup}, then run it with a {@link TopicConsumer} or call {@link #poll} from your own
 * threads.
 *
 * <p>Each message is delivered to one worker and is then <em>in flight</em> until it is
 * acknowledged or the group gives up on it. The worker <em>settles</em> it with {@code
 * acknowledge}, {@code retry} or {@code reject}; otherwise it is redelivered after its deadline.
 * Delivery is at least once. For an effect in the store that happens exactly once, {@linkplain
 * StoreTransaction#acknowledge(Delivery) acknowledge the delivery in the transaction} that writes
 * the effect.
 *
 * <p>A restart or a change of leader ends all deadlines, so the messages that workers had are
 * available again at once. They can still be settled until they are redelivered. A message that
 * waits for a retry keeps its time.
 *
 * <p>An interrupted delivery does not count towards the {@linkplain GroupOptions#maxDeliveries
 * limit}, because another message may have killed the process. After two in a row, a group with a
 * dead-letter topic returns the message alone, and nothing else until it is settled or its deadline
 * passes. A restart during that time counts.
 *
 * <p>The methods that take a {@link Delivery} return {@code false} and change nothing if it is no
 * longer valid.
 *
 * <p>A group and a {@linkplain NamedReader named reader} of the same topic cannot have the same
 * name. All methods are thread-safe. Once the group is dropped, all but {@link #name} and {@link
 * #drop} throw {@code NOT_A_GROUP}. Nothing runs in the background: deadlines are checked when a
 * worker polls.
 */
public interface ConsumerGroup {

  /** Returns the group's name. */
  String name();

  /** Returns the group's positions and counters without reading from disk. */
  GroupInfo info();

  /**
   * Delivers the messages that are available now, without waiting. Messages that are due for
   * redelivery come first, lowest position first. New messages follow, up to the group's
   * {@linkplain GroupOptions#maxInFlight in-flight limit}.
   *
   * <p>Instead of exceeding a message's {@linkplain GroupOptions#maxDeliveries delivery limit}, the
   * group gives up on it. While the dead-letter topic is missing or refuses the message, it is
   * redelivered instead.
   *
   * <p>A poll returns at most 4 MiB, but at least one available message whatever its size. A result
   * with fewer than {@code limit} messages therefore does not mean that there are no more.
   *
   * <p>A poll is not synced. After a power failure, a message may have been delivered once more
   * than {@link Delivery#deliveries} reports.
   *
   * @param limit the maximum number of messages, 1 to 10,000
   */
  default Deliveries poll(int limit) {
    return poll(limit, 0);
  }

  /**
   * Like {@link #poll(int)}, but waits up to {@code timeoutMillis} if there is nothing to deliver.
   * The result has no messages if the timeout passes.
   *
   * @throws StoreException {@code INTERRUPTED} if the wait is interrupted; the interrupt status is
   *     then set, and nothing was delivered
   */
  Deliveries poll(int limit, long timeoutMillis);

  /**
   * Acknowledges the messages at these positions durably, whichever worker has them now. They are
   * never redelivered. Positions that are not in flight are skipped.
   *
   * @return how many of the positions were in flight
   */
  int acknowledge(List<Long> positions);

  /**
   * Schedules the messages at these positions for redelivery after {@code delayMillis}, whichever
   * worker has them now. Positions that are not in flight are skipped.
   *
   * @return how many of the positions were in flight
   */
  int retry(List<Long> positions, long delayMillis);

  /**
   * Acknowledges a delivery durably. The message is never redelivered.
   *
   * @return {@code false} if the delivery is no longer valid, for example because the message was
   *     already acknowledged or redelivered
   */
  boolean acknowledge(Delivery delivery);

  /**
   * Schedules the message for redelivery after the group's {@linkplain GroupOptions#backoffMillis()
   * backoff}.
   */
  boolean retry(Delivery delivery);

  /** Schedules the message for redelivery after {@code delayMillis}, which must not be negative. */
  boolean retry(Delivery delivery, long delayMillis);

  /** Sets the delivery's deadline to {@code millis} from now. */
  boolean extend(Delivery delivery, long millis);

  /** {@linkplain #extend Extends} the deliveries that are still valid, in one unsynced commit. */
  default void extendAll(List<Delivery> deliveries, long millis) {
    deliveries.forEach(delivery -> extend(delivery, millis));
  }

  /**
   * Gives up on the message at once, whatever its delivery count. It is appended to the group's
   * dead-letter topic. A group without one keeps the message in flight, and redelivers it after the
   * backoff, or after the deadline if there is no backoff. To skip a message, acknowledge it.
   *
   * @throws StoreException if the append to the dead-letter topic is refused; the delivery then
   *     stays valid
   */
  boolean reject(Delivery delivery);

  /**
   * Moves the group to {@code place}, to replay or skip messages. Delivery continues with the first
   * message after it. The group forgets its in-flight messages, so their deliveries become invalid.
   *
   * @throws StoreException {@code POSITION_OUT_OF_RANGE} if {@code place} is beyond the end of the
   *     topic
   */
  void startAt(Seek place);

  /** Replaces the group's options durably. */
  void alter(GroupOptions options);

  /**
   * Deletes the group durably. A named reader of the same name takes its place, at the group's
   * {@linkplain GroupInfo#committed committed position}.
   *
   * @return whether the group existed
   */
  boolean drop();
}
