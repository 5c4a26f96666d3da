package io.levee.store;

import io.levee.store.topic.Topics;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * A durable, transactional message store. Declare a {@link Destination}, write to it in a
 * {@linkplain #begin transaction}, and consume it with a {@link QueueConsumer} or a {@link
 * #workQueue}.
 *
 * <p>All methods are thread-safe. Reads return committed state, and a message becomes visible only
 * once its commit has reached the requested durability.
 *
 * <p>After a write with an unknown outcome, every call except {@link #status}, {@link #metrics} and
 * {@link #close} throws {@code STORE_FAILED}. After {@link #close}, calls throw {@code
 * STORE_CLOSED}.
 */
public interface MessageStore extends AutoCloseable {

  /**
   * Declares a destination durably. Declaring it again with the same options has no effect.
   *
   * <p>If {@code options} name a dead-letter channel for expired messages, that channel need not
   * exist yet. It is declared with the default options when the first message is moved there.
   *
   * @throws StoreException {@code OPTIONS_DIFFER} if it exists with other options, {@code
   *     NAME_TOO_LONG}, {@code WRONG_KIND} if a destination other than a queue has more than one
   *     lane, {@code DISK_RESERVE}
   */
  default DestinationInfo declare(Destination destination, DestinationOptions options) {
    return declare(destination, options, CommitDurability.SYNC);
  }

  /**
   * Like {@link #declare(Destination, DestinationOptions)}, with the given durability. A power
   * failure can lose a buffered declaration until the next synced commit. Messages are written
   * after the declaration, so they never survive without it. Declaring the destination again does
   * not sync it; {@link #flush} does.
   */
  DestinationInfo declare(
      Destination destination, DestinationOptions options, CommitDurability durability);

  /** Declares a destination with the {@linkplain DestinationOptions#DEFAULT default} options. */
  default DestinationInfo declare(Destination destination) {
    return declare(destination, DestinationOptions.DEFAULT);
  }

  /**
   * Gives a queue of one lane the {@link PriorityLanes}, also while it is in use. Declaring it as
   * before still succeeds. A queue with several lanes does not change. The change is as durable as
   * the first message in one of the new lanes.
   *
   * @throws StoreException {@code UNKNOWN_DESTINATION}, {@code WRONG_KIND} if it is not a queue
   */
  @Internal
  void addPriorityLanes(Destination queue);

  /**
   * Removes a destination with its messages, subscriptions and retained value, durably and
   * immediately. Disk space is reclaimed in the background. Dead letters that came from it are
   * kept.
   *
   * @return whether the destination existed
   * @throws StoreException {@code BRANCH_IN_DOUBT} while a prepared XA branch holds one of its
   *     messages or will add one
   */
  boolean remove(Destination destination);

  /** Returns the destination, or empty if it is not declared. Does not access the disk. */
  Optional<DestinationInfo> find(Destination destination);

  /** Returns all destinations, sorted. Does not access the disk. */
  List<DestinationInfo> destinations();

  /**
   * Removes all messages of a destination, durably and immediately, however many there are. Disk
   * space is reclaimed in the background. On a JMS topic they are removed for every subscription. A
   * queue also loses its delayed jobs. The retained value and dead letters that came from the
   * destination are kept.
   *
   * @return the number of messages removed, including delayed jobs
   * @throws StoreException {@code UNKNOWN_DESTINATION}; {@code BRANCH_IN_DOUBT} while a prepared XA
   *     branch holds one of its messages or will add one
   */
  long purge(Destination destination);

  /** Starts a transaction. An open transaction holds no store resources. */
  StoreTransaction begin();

  /**
   * Runs {@code work} in a transaction, commits it durably and returns the result of {@code work}.
   * If another transaction changed something that this one read ({@code CONFLICT}), {@code work}
   * runs again, so its side effects outside the transaction may happen more than once. {@code work}
   * must not commit or roll back. Bodies that a failed run has streamed on this thread are
   * discarded.
   *
   * @throws StoreException as {@link StoreTransaction#commit()}; {@code CONFLICT} after 1,000
   *     attempts
   */
  default <T> T transact(Function<StoreTransaction, T> work) {
    return new Attempts(this).transact(work);
  }

  /**
   * Returns a view of {@code queue} that leases each message to one worker. It declares the
   * dead-letter channel of {@code options} if that does not exist.
   *
   * @throws StoreException {@code UNKNOWN_DESTINATION}, {@code WRONG_KIND} if it is not a queue,
   *     {@code NAME_TOO_LONG} (channel), {@code READ_ONLY}
   */
  WorkQueue workQueue(Destination queue, WorkQueueOptions options);

  /** Returns a work queue with the {@linkplain WorkQueueOptions#DEFAULT default} options. */
  default WorkQueue workQueue(Destination queue) {
    return workQueue(queue, WorkQueueOptions.DEFAULT);
  }

  /** Returns the delayed jobs and waiting retries of queues. */
  Delays delays();

  /** Returns the operations on distributed (XA) transaction branches. */
  DtxStore dtx();

  /** Returns a writer that streams one payload too large to hold in memory. */
  ContentWriter newContent();

  /**
   * Discards a finished payload that no message will use. Has no effect if a message already uses
   * it or it was already discarded.
   */
  void discard(Content content);

  /**
   * Writes several payloads, each as {@link #newContent} would. Use it to write the bodies of a
   * large transaction ahead of its commit, a few MiB per call. They become durable with the commit
   * that uses them. If the call is refused, none of them is kept.
   *
   * @return one content per payload, in the same order
   * @throws StoreException {@code MESSAGE_TOO_LARGE}, {@code TRANSACTION_TOO_LARGE}, {@code
   *     DISK_RESERVE}
   */
  List<Content> writeContents(List<Bytes> payloads);

  /**
   * Returns a finished payload that no message uses yet. The payload stays in the store.
   *
   * @throws StoreException {@code CONTENT_NOT_READY} if it was discarded
   * @throws ArithmeticException if it exceeds the size of an array
   */
  Bytes readContent(Content content);

  /** {@linkplain #discard Discards} any number of payloads, not atomically. */
  void discardAll(List<Content> contents);

  /**
   * Returns a page of a destination's messages in sequence order, without removing or leasing them.
   *
   * @throws StoreException {@code UNKNOWN_DESTINATION}, {@code UNKNOWN_LANE}
   */
  Page<StoredMessage> browse(Destination destination, PageRequest request);

  /** Returns the message at {@code position}, or empty if it no longer exists. */
  Optional<StoredMessage> read(Position position);

  /**
   * Returns the whole body of a message of this store, whatever its size. Call it before the
   * message is removed. {@link #openBody} streams a body that should not be held in memory.
   *
   * @throws StoreException {@code MESSAGE_GONE} if the body has to be read from the store and the
   *     message is no longer at its position; {@code MESSAGE_TOO_LARGE} if the body exceeds the
   *     size of an array, about 2 GiB
   */
  default Bytes readBody(StoredMessage message) {
    return message.body().orElseGet(() -> Bodies.read(this, message));
  }

  /**
   * Reads one chunk of a message's payload.
   *
   * @param offset a byte offset in the payload
   * @return the bytes from {@code offset} to the end of its chunk, or empty if the message no
   *     longer exists or {@code offset} is the end of the payload
   */
  Optional<Bytes> readChunk(Position position, long offset);

  /**
   * Opens the whole payload as a stream that reads one chunk at a time and holds no store
   * resources. A read throws {@link java.io.IOException} if the message has been removed in the
   * meantime.
   *
   * @return empty if the message no longer exists
   */
  Optional<InputStream> openBody(Position position);

  /** Returns the positions of the messages with this identity, at most one per destination. */
  List<Position> locate(MessageIdentity identity);

  /** Returns the position of the message with this identity in one destination, or empty. */
  Optional<Position> locate(Destination destination, MessageIdentity identity);

  /**
   * Returns the highest sequence ever stored for a producer, even if that message has been removed.
   * The store tracks a bounded number of producers: those that stored a message most recently.
   */
  OptionalLong lastProducerSequence(Bytes producer);

  /**
   * Returns the retained value of a destination with its whole body, or empty. A value that is
   * being committed may be visible just before it is durable.
   */
  Optional<Message> retained(Destination destination);

  /** Returns the destinations that have a retained value, sorted. */
  List<Destination> retainedDestinations();

  /**
   * Returns the positions of messages that expire at or before {@code nowMillis}, earliest expiry
   * first. The cost depends on the size of the result, not of the store. Destinations that
   * {@linkplain DestinationOptions.Expiry#KEEP keep} expired messages are skipped.
   */
  List<Position> expired(long nowMillis, int limit);

  /**
   * Discards or dead-letters messages that expire at or before {@code nowMillis}, according to the
   * options of their destination. Destinations that keep expired messages are skipped. An open
   * store also does this in the background.
   *
   * @param limit the maximum number to remove in this call
   * @return the number removed
   */
  int expire(long nowMillis, int limit);

  /** Returns the operations on dead-letter channels. */
  DeadLetters deadLetters();

  /** Returns the durable subscriptions of JMS topics. */
  Subscriptions subscriptions();

  /** Returns the key-value collections, which hold application data. */
  Collections collections();

  /** Returns the log topics, which keep their messages for any number of readers. */
  Topics topics();

  /** Syncs all committed transactions to disk, whatever durability they requested. */
  void flush();

  /** Returns the current state of the store, without scanning the disk. */
  StoreStatus status();

  /**
   * Returns the store's metrics. Needs no more disk access than {@link #status} and, like it, works
   * on a failed store.
   */
  StoreMetrics metrics();

  /**
   * Reports what uses the disk space. Inspects every destination, subscription, collection and
   * in-doubt XA branch, and reads what those branches will store, so it is meant for operators and
   * is too slow to call on every send.
   *
   * @param limit the maximum number of holders to return, 1 to 100,000
   */
  DiskUse diskUse(int limit);

  /**
   * Asks the store to free even small amounts of dead space for the next few seconds, at the cost
   * of more disk I/O. Returns at once. Call it repeatedly while the store is near a size limit of
   * your own; near its disk reserve, the store does this by itself.
   */
  void reclaimSpace();

  /**
   * Returns the scrubber, which verifies the store's checksums in the background. It is empty if
   * the store is read-only or has no files.
   */
  Optional<Scrubber> scrubber();

  /**
   * Returns how far the store's archive has got, or empty if it has none. A read-only store returns
   * what its last commit recorded. Does not wait for the archive's disk.
   */
  Optional<ArchiveStatus> archiveStatus();

  /**
   * Completes pending commits, syncs everything to disk and releases all resources. Closing again
   * has no effect. Must not be called on the committing thread (see {@link
   * StoreTransaction#beforeVisible}).
   *
   * @throws StoreException if the files cannot be left in a clean state; the store is closed anyway
   */
  @Override
  void close();
}
