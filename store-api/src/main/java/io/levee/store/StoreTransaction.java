package io.levee.store;

import io.levee.store.topic.Appended;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicPage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * An atomic set of operations on any number of destinations. Nothing is decided or written to disk
 * before the commit. A transaction is created by {@link MessageStore#begin} and ended by one commit
 * or rollback, after which every call throws {@code TRANSACTION_ENDED}. It is not thread-safe.
 *
 * <p>Each operation sees the earlier operations of the same transaction. Sequences are assigned at
 * commit, in commit order. If one operation is refused, the whole transaction is refused.
 *
 * <p>A transaction is held in memory until it commits. An operation that would take it over the
 * store's size limit throws {@code TRANSACTION_TOO_LARGE} immediately; the earlier operations can
 * still be committed. {@linkplain MessageStore#newContent Streamed} bodies do not count towards the
 * limit.
 *
 * <p>When the disk is nearly full, operations that take up space permanently are refused with
 * {@code DISK_RESERVE} and all others succeed. When even those cannot be written safely, everything
 * is refused with {@code DISK_FULL}. Both conditions clear once space is available.
 */
public interface StoreTransaction {

  /** What to do if the destination already holds a message with the same identity. */
  enum OnDuplicate {
    /** The whole transaction is refused with {@code DUPLICATE_ID}. */
    REFUSE,
    /**
     * The stored message is kept and the outcome is {@link Receipt.Status#DUPLICATE}. If the
     * duplicate has a streamed body, that body is discarded.
     */
    KEEP_STORED
  }

  /** Adds {@code message} to the end of its lane, with {@link OnDuplicate#REFUSE}. */
  default void enqueue(Destination destination, Message message) {
    enqueue(destination, message, OnDuplicate.REFUSE);
  }

  /**
   * Adds {@code message} to the end of its lane in {@code destination}.
   *
   * <p>The commit can fail with {@code UNKNOWN_DESTINATION}, {@code WRONG_KIND} (a dead-letter
   * channel accepts only dead letters), {@code UNKNOWN_LANE}, {@code MESSAGE_TOO_LARGE}, {@code
   * NAME_TOO_LONG} (producer name), {@code ALREADY_EXPIRED} (unless the destination {@linkplain
   * DestinationOptions.Expiry#KEEP keeps} expired messages), {@code DUPLICATE_ID}, {@code
   * CONTENT_NOT_READY} or {@code DISK_RESERVE}.
   */
  void enqueue(Destination destination, Message message, OnDuplicate onDuplicate);

  /**
   * Enqueues a message whose delivery has already failed elsewhere. It is like {@link #enqueue}
   * with {@link OnDuplicate#KEEP_STORED}, but the message starts with this redelivery count.
   *
   * <p>Not supported in an XA branch ({@code NOT_IN_BRANCH}).
   *
   * @param redeliveries not negative
   * @param retryAtMillis when its wait for a retry ends; a time that has passed means no wait
   */
  @Internal
  void enqueueFailed(Destination queue, Message message, int redeliveries, long retryAtMillis);

  /**
   * Stores a message that became a dead letter elsewhere, so that no consumer of {@code origin}
   * sees it. If the channel already holds its identity, the outcome is {@link
   * Receipt.Status#DUPLICATE}.
   *
   * <p>The commit can fail as for an {@link #enqueue} to {@code origin} followed by {@link
   * #deadLetter}. Not supported in an XA branch ({@code NOT_IN_BRANCH}).
   *
   * @param redeliveries not negative
   * @param reason at most 1,024 characters
   */
  @Internal
  void enqueueDeadLetter(
      Destination origin, Message message, int redeliveries, String channel, String reason);

  /**
   * Stores a delayed job: a message that is added to the end of its lane when the store's clock
   * reaches {@code dueAtMillis}. A time that has passed means now. Jobs are added in order of due
   * time, and survive a restart and a change of leader.
   *
   * <p>Until it is due, the job has no position and cannot be received. It is listed by {@link
   * Delays#jobs}, is counted in {@link DestinationInfo#delayedCount}, is removed by a purge, and
   * reserves its identity, by which it can be {@linkplain #cancelDelayed cancelled}. A {@link
   * WorkQueue} sees it as soon as it is due; other readers see it after the next commit or
   * housekeeping round.
   *
   * <p>The commit can fail as for {@link #enqueue(Destination, Message)}, and with {@code
   * WRONG_KIND} if the destination is not a queue.
   *
   * @param dueAtMillis the due time in milliseconds since the epoch, not negative
   */
  void enqueueAt(Destination queue, Message message, long dueAtMillis);

  /**
   * Like {@link #enqueueAt}, for a job that is due {@code delayMillis} after the commit. In an XA
   * branch the delay starts at the prepare.
   *
   * @param delayMillis not negative
   */
  void enqueueAfter(Destination queue, Message message, long delayMillis);

  /**
   * Removes the {@linkplain #enqueueAt delayed job} with this identity. The outcome is {@link
   * Receipt.Status#ABSENT} if there is none, also if it is already in the queue. A later operation
   * of this transaction can use the identity again, for example to reschedule the job.
   *
   * <p>The commit can fail with {@code UNKNOWN_DESTINATION}. Not supported in an XA branch ({@code
   * NOT_IN_BRANCH}).
   */
  void cancelDelayed(Destination queue, MessageIdentity identity);

  /**
   * Like {@link #cancelDelayed}, but also removes the job if it is already in the queue, as {@link
   * #acknowledge(Position)} does.
   */
  @Internal
  void remove(Destination queue, MessageIdentity identity);

  /**
   * Removes a delayed job that {@link Delays} has listed. Either the outcome is {@link
   * Receipt.Status#APPLIED} and the job never runs, or it is {@link Receipt.Status#ABSENT} and
   * nothing changed, because the job had already joined the queue or was removed.
   *
   * <p>The commit can fail with {@code UNKNOWN_DESTINATION}. Not supported in an XA branch ({@code
   * NOT_IN_BRANCH}).
   */
  void cancelJob(Destination queue, DelayedJob.Key job);

  /**
   * Like {@link #cancelJob}, but the commit fails with {@code MESSAGE_GONE} if the job is no longer
   * delayed.
   */
  @Internal
  void consumeJob(Destination queue, DelayedJob.Key job);

  /**
   * Adds a delayed job to the end of its lane now. The outcome has its position. A job that is no
   * longer delayed, and the errors, are as in {@link #cancelJob}, so a job joins its queue only
   * once.
   */
  void runJobNow(Destination queue, DelayedJob.Key job);

  /**
   * Moves a delayed job to another queue, where it keeps its due time and gets a new key. Its lane
   * and identity are handled as in {@link #move}. A job that is no longer delayed, and the errors,
   * are as in {@link #cancelJob}.
   *
   * <p>The commit also fails with {@code WRONG_KIND} if {@code target} is not a queue.
   */
  void moveJob(Destination queue, DelayedJob.Key job, Destination target);

  /**
   * Permanently removes a message if it {@linkplain WaitingRetry waits for a retry}. The outcome is
   * {@link Receipt.Status#ABSENT} and nothing changes if the message is gone, available, leased, or
   * held by a prepared XA branch. Unlike {@link #acknowledge(Position)}, it therefore never takes a
   * message from a worker.
   *
   * <p>Not supported in an XA branch ({@code NOT_IN_BRANCH}).
   */
  void cancelRetry(Position position);

  /**
   * Ends a message's wait for a retry. It keeps its position and its count of failed attempts. A
   * message that does not wait, and the errors, are as in {@link #cancelRetry}, so a lease is never
   * affected.
   */
  void retryNow(Position position);

  /**
   * Records {@code identity} without storing a message. Its sequence counts for {@link
   * MessageStore#lastProducerSequence} as if the message had been stored and consumed. Use it when
   * a message is dispatched before it is stored.
   *
   * <p>The commit can fail with {@code NAME_TOO_LONG} (producer name). Not supported in an XA
   * branch ({@code NOT_IN_BRANCH}).
   */
  void remember(MessageIdentity identity);

  /**
   * Permanently removes the message at {@code position}; on a JMS topic, for every subscription. If
   * the message does not exist or was already removed, even by this transaction, the outcome is
   * {@link Receipt.Status#ABSENT}.
   */
  void acknowledge(Position position);

  /**
   * Like {@link #acknowledge(Position)}, but the commit fails with {@code MESSAGE_GONE} if the
   * message no longer exists. The effects of the transaction therefore happen exactly once, however
   * many consumers compete for the message.
   */
  void consume(Position position);

  /**
   * Permanently removes a message received from a {@link WorkQueue}. The commit, or the prepare of
   * an XA branch, fails with {@code DELIVERY_LAPSED} unless the delivery is still valid, so the
   * effects of this transaction happen exactly once. Acknowledging the same delivery again in one
   * transaction adds no operation.
   *
   * <p>A later {@link #move}, {@link #deadLetter}, {@link #restore} or {@link #consume} of the same
   * message in this transaction replaces the removal, and the delivery is still checked.
   *
   * <p>A rollback counts as a failed attempt: the lease then expires after the backoff. A prepared
   * branch holds the message until its outcome, regardless of the lease.
   */
  void acknowledge(QueueDelivery delivery);

  /**
   * Moves a message to the end of another destination, into lane 0 if the target lacks the
   * message's lane. It keeps its expiry and redelivery count, and its identity unless the target
   * already holds a message with that identity. A missing message is handled as in {@link
   * #acknowledge(Position)}.
   *
   * <p>A message that waits for a retry is due at once in the target, because a backoff belongs to
   * the queue in which the message failed.
   *
   * <p>The commit can fail with {@code UNKNOWN_DESTINATION} or {@code WRONG_KIND} (use {@link
   * #deadLetter} for a dead-letter channel).
   */
  void move(Position position, Destination target);

  /**
   * Moves a message to a dead-letter channel and records its origin, the reason and the time. The
   * message keeps its bytes and no longer expires. A message that is already in a channel keeps its
   * first origin. A missing message is handled as in {@link #acknowledge(Position)}.
   *
   * <p>The commit fails with {@code UNKNOWN_DESTINATION} if the channel is not declared.
   *
   * @param reason free text for operators and filters, at most 1,024 characters
   */
  void deadLetter(Position position, String channel, String reason);

  /**
   * Moves a dead letter to lane 0 of {@code target}, or of its origin if {@code target} is empty.
   * The message no longer expires and its redelivery count is reset to 0. A missing message is
   * handled as in {@link #acknowledge(Position)}.
   *
   * <p>The commit fails with {@code NO_ORIGIN} if there is neither a target nor an origin, and with
   * {@code UNKNOWN_DESTINATION} or {@code WRONG_KIND} as for {@link #move}.
   */
  void restore(Position position, Optional<Destination> target);

  /**
   * Increments the redelivery count of a message after a failed delivery. A missing message is
   * handled as in {@link #acknowledge(Position)}.
   */
  void recordRedelivery(Position position);

  /**
   * Replaces the header of a stored message. Its position, body, identity and expiry do not change.
   * A missing message is handled as in {@link #acknowledge(Position)}.
   *
   * <p>The commit can fail with {@code MESSAGE_TOO_LARGE} or {@code MESSAGE_HELD}.
   */
  void updateHeader(Position position, Bytes header);

  /**
   * Sets or replaces the retained (last) value of {@code destination}. A retained value is read as
   * a whole, so its body must be in memory and within the store's limit for retained values ({@code
   * MESSAGE_TOO_LARGE}).
   *
   * <p>The commit can also fail with {@code UNKNOWN_DESTINATION} or {@code DISK_RESERVE}.
   */
  void retain(Destination destination, Message message);

  /**
   * Removes the retained value of {@code destination}, if it has one. The commit can fail with
   * {@code UNKNOWN_DESTINATION}.
   */
  void clearRetained(Destination destination);

  /**
   * Acknowledges a message of a JMS topic for one subscription, which will not receive it again.
   * The message is removed once every subscription has settled it. The outcome is {@link
   * Receipt.Status#ABSENT} if it was already settled, or if the message or the subscription does
   * not exist.
   *
   * <p>The commit can fail with {@code UNKNOWN_DESTINATION} or {@code WRONG_KIND}.
   */
  void settle(Destination topic, Bytes subscription, long sequence);

  /**
   * Sets or replaces the value of a key in a collection.
   *
   * <p>The commit can fail with {@code UNKNOWN_COLLECTION}, {@code NAME_TOO_LONG} (keys share the
   * limit for names), {@code VALUE_TOO_LARGE} or {@code DISK_RESERVE}.
   *
   * @param key at least one byte
   */
  void put(String collection, Bytes key, Bytes value);

  /**
   * Deletes a key and its value from a collection. The outcome is {@link Receipt.Status#ABSENT} if
   * the key does not exist. The commit can fail with {@code UNKNOWN_COLLECTION}.
   *
   * @param key at least one byte
   */
  void delete(String collection, Bytes key);

  /**
   * Returns the value of a key, including this transaction's own changes, or empty if it has none.
   * The commit fails with {@code CONFLICT} if another transaction has changed the value in the
   * meantime, so nothing is committed on the basis of a stale read.
   *
   * @param key at least one byte
   */
  Optional<Bytes> get(String collection, Bytes key);

  /**
   * Appends messages to a log topic at consecutive positions.
   *
   * <p>The commit can fail with {@code NOT_A_TOPIC}, {@code IDENTITY_EXISTS}, {@code NAME_TOO_LONG}
   * (identity or producer name), {@code OUT_OF_ORDER_SEQUENCE} (a gap in the producer's sequence),
   * {@code TOPIC_MESSAGE_TOO_LARGE}, {@code TOPIC_RETAIN_EXCEEDED} (this transaction's messages
   * alone exceed the retention limit) or {@code DISK_RESERVE}.
   *
   * @param messages at least one
   * @return the assigned positions, available once the commit has completed
   */
  Appended append(String topic, List<TopicMessage> messages);

  /** Appends one message to a log topic; see {@link #append(String, List)}. */
  default Appended append(String topic, TopicMessage message) {
    return append(topic, List.of(message));
  }

  /**
   * Schedules a message to be appended to a log topic. It gets its position when it is due: after
   * all messages that the topic has by then, in order of due time. Readers receive it from that
   * instant on, and a due time in the past means now. The schedule survives a restart. Until it is
   * due, the message counts as {@linkplain io.levee.store.topic.TopicInfo#delayed delayed}, is
   * dropped with its topic, and can be {@linkplain #cancel cancelled}.
   *
   * <p>The commit can fail with {@code NOT_A_TOPIC}, {@code TOPIC_MESSAGE_TOO_LARGE}, {@code
   * NAME_TOO_LONG}, {@code DISK_RESERVE}, or {@code IDENTITY_EXISTS} if a stored or delayed message
   * of the topic has the same identity. Once due, the message is never refused: retention removes
   * whatever then exceeds the topic's limits, and the message is skipped if it then {@linkplain
   * io.levee.store.topic.TopicMessage#deduplicationKey duplicates} another.
   *
   * @param message a message without a producer sequence
   * @param dueAtMillis the due time in milliseconds since the epoch, not negative
   * @return a handle for cancelling the message after this transaction has committed
   */
  DelayedAppend appendAt(String topic, TopicMessage message, long dueAtMillis);

  /**
   * Cancels a delayed message. The outcome is {@link Receipt.Status#ABSENT} if it was already
   * appended or cancelled.
   *
   * <p>The commit can fail with {@code NOT_A_TOPIC}, or with {@code MESSAGE_HELD} if a prepared XA
   * branch cancels the same message.
   */
  void cancel(DelayedAppend delayed);

  /**
   * Appends a delayed message now, as if it were due. A message that is no longer delayed, and the
   * errors, are as in {@link #cancel}. Not supported in an XA branch ({@code NOT_IN_BRANCH}).
   */
  void appendNow(DelayedAppend delayed);

  /**
   * Makes the commit fail with {@code CONFLICT} unless {@code position} is still the last position
   * of the log topic. Use it when the transaction depends on having read the whole topic. This
   * transaction's own appends come after the check.
   */
  void expectLast(String topic, long position);

  /**
   * Reads the messages after a named reader's position. The commit advances the reader past them,
   * so the effects of this transaction happen exactly once for each message. A second read in the
   * same transaction continues where the first ended.
   *
   * <p>The commit fails with {@code CONFLICT} if another transaction has moved the reader in the
   * meantime; {@link MessageStore#transact} then retries. After a rollback, the next read returns
   * the same messages. Messages appended by this transaction are not returned, because they have no
   * position yet.
   *
   * @param limit the maximum number of messages, 1 to 100,000
   */
  TopicPage read(String topic, String reader, int limit);

  /**
   * Moves a named reader. The commit stores the new position, and later reads in this transaction
   * start there. A replay can thus start atomically with the removal of the reader's earlier
   * results.
   *
   * <p>The position is resolved immediately; a position beyond the last message throws {@code
   * POSITION_OUT_OF_RANGE}. The commit can fail with {@code CONFLICT} as for {@link #read}.
   */
  void seek(String topic, String reader, Seek to);

  /**
   * Permanently acknowledges a message delivered by a consumer group. The commit fails with {@code
   * DELIVERY_LAPSED} if the delivery no longer holds the message, so the effects of this
   * transaction happen exactly once. It can also fail with {@code NOT_A_TOPIC} or {@code
   * NOT_A_GROUP}. Acknowledging the same delivery again in one transaction adds no operation.
   */
  void acknowledge(Delivery delivery);

  /**
   * Permanently acknowledges messages delivered by a consumer group, whichever consumer has them
   * now. Positions that are not in flight, or that this transaction has already acknowledged, are
   * skipped: their effects have happened. The commit fails with {@code DELIVERY_LAPSED} if one of
   * the others is settled or redelivered in the meantime.
   *
   * @return how many of the positions are in flight
   * @throws StoreException {@code NOT_A_TOPIC}, {@code NOT_A_GROUP}
   */
  int acknowledge(String topic, String group, List<Long> positions);

  /**
   * Lets this transaction use a quarter of the disk reserve. Meant for callers that copy a message
   * elsewhere and remove the original right afterwards. A prepared XA branch cannot use the
   * reserve.
   */
  void useReserve();

  /**
   * Lets this transaction use as much of the disk reserve as an acknowledgement may. Meant for
   * small records of bounded total size, without which the caller cannot consume safely. A prepared
   * XA branch cannot use the reserve.
   */
  void useWholeReserve();

  /** Returns the number of operations added so far. */
  int size();

  /**
   * Registers {@code action} to be called with the receipt once the commit is written, and synced
   * if it asked for that, but before any reader can see a message that it stored. (Messages that it
   * removed may already be gone.) Actions run one at a time in commit order, on one of the store's
   * committing threads or on the thread that waits for this commit. They must be quick, must not
   * throw and must not wait for a commit.
   */
  void beforeVisible(Consumer<Receipt> action);

  /** Commits durably and waits. */
  default Receipt commit() {
    return commit(CommitDurability.SYNC);
  }

  /**
   * Commits with the given durability and waits for the result.
   *
   * @throws StoreException of category {@code REFUSED} or {@code RETRY}, in which case nothing
   *     changed; or, with an unknown outcome, {@code INTERRUPTED} (the commit continues) or {@code
   *     STORE_FAILED}. A transaction that {@linkplain #consume consumes} its message is safe to
   *     repeat after an unknown outcome
   */
  Receipt commit(CommitDurability durability);

  /**
   * Commits without waiting. The future fails with the {@link StoreException} that {@link #commit}
   * would throw. Dependent stages run on the store's committing thread unless they are
   * asynchronous, and must be quick.
   *
   * <p>Until the store starts writing the transaction, cancelling the future withdraws all of it
   * and returns {@code true}. After that, cancelling returns {@code false} and has no effect.
   */
  CompletableFuture<Receipt> commitAsync(CommitDurability durability);

  /**
   * Like a buffered {@link #commitAsync}, but the store may wait some milliseconds to write it with
   * others. Any other commit ends that wait, and is ordered after this one.
   */
  @Internal
  default CompletableFuture<Receipt> commitLazily() {
    return commitAsync(CommitDurability.BUFFERED);
  }

  /** Discards all operations. Rolling back again has no effect. */
  void rollback();
}
