package io.levee.leveldb.change;

import io.levee.leveldb.key.Beginning;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.key.PackedMessages;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.StoreTransaction.OnDuplicate;
import io.levee.store.Subscriptions.Start;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * A requested operation, not yet validated. A planner turns it into {@link Change}s or rejects it.
 */
public sealed interface Intent {

  /** Whether it increases disk usage permanently, so that the disk reserve applies to it. */
  default boolean grows() {
    return false;
  }

  /** About how many bytes it adds to a batch. */
  default long weightBytes() {
    return 128;
  }

  /** Whether any of them increases disk usage permanently. */
  static boolean anyGrows(List<Intent> intents) {
    for (Intent intent : intents) {
      if (intent.grows()) {
        return true;
      }
    }
    return false;
  }

  /** About how many bytes all of them add to a batch. */
  static long weightBytes(List<Intent> intents) {
    long sum = 0;
    for (Intent intent : intents) {
      sum += intent.weightBytes();
    }
    return sum;
  }

  /** An intent that always increases disk usage permanently. */
  sealed interface Growing extends Intent {
    @Override
    default boolean grows() {
      return true;
    }
  }

  /** An intent that copies a stored message, whose size is not known before it is planned. */
  sealed interface Copying extends Intent {
    @Override
    default long weightBytes() {
      return 8192;
    }
  }

  /**
   * Declare a destination. If {@code implied} by an operation that needs it, the disk reserve does
   * not apply.
   */
  record Declare(Destination destination, DestinationOptions options, boolean implied)
      implements Intent {
    @Override
    public boolean grows() {
      return !implied;
    }
  }

  /** Give a queue of one lane the priority lanes. */
  record AddPriorityLanes(Destination queue) implements Intent {}

  /** Remove a destination. */
  record Remove(Destination destination, boolean onlyIfEmpty) implements Intent {
    public Remove(Destination destination) {
      this(destination, false);
    }
  }

  /**
   * Drop all messages of a destination; {@code counted} receives how many there were. With a {@code
   * lastSequence}, do nothing if it has a later message or a delayed job, or a branch needs it.
   */
  record Purge(Destination destination, OptionalLong lastSequence, LongConsumer counted)
      implements Intent {
    public Purge(Destination destination, LongConsumer counted) {
      this(destination, OptionalLong.empty(), counted);
    }
  }

  /** Store a message. */
  record Enqueue(Destination destination, Message message, OnDuplicate onDuplicate)
      implements Growing {

    @Override
    public long weightBytes() {
      long inMemory = message.body() instanceof Content ? 0 : message.body().size();
      return 256L + message.header().size() + inMemory;
    }
  }

  /**
   * Store a job that is due at {@code atMillis} or after {@code afterMillis}, whichever is later.
   */
  record EnqueueDelayed(Destination queue, Message message, long atMillis, long afterMillis)
      implements Growing {

    @Override
    public long weightBytes() {
      return new Enqueue(queue, message, OnDuplicate.REFUSE).weightBytes();
    }
  }

  /** Store a message with a count of redeliveries, which waits until {@code retryAtMillis}. */
  record EnqueueFailed(Enqueue enqueue, int redeliveries, long retryAtMillis) implements Growing {

    @Override
    public long weightBytes() {
      return enqueue.weightBytes() + 128;
    }
  }

  /** Store a message in a dead-letter channel, as if it had come from the enqueue's destination. */
  record EnqueueDeadLetter(Enqueue enqueue, int redeliveries, String channel, String reason)
      implements Growing {

    @Override
    public long weightBytes() {
      return enqueue.weightBytes() + 256 + reason.length();
    }
  }

  /** Remove the delayed job with this identity. */
  record CancelDelayedEntry(Destination queue, MessageIdentity identity) implements Intent {}

  /** Remove the message or delayed job with this identity. */
  record RemoveIdentified(Destination queue, MessageIdentity identity) implements Intent {}

  /**
   * Remove the delayed job at this place in the schedule. If it is required and absent, the
   * transaction is rejected.
   */
  record RemoveDelayedEntry(Destination queue, Due due, boolean required) implements Intent {
    public RemoveDelayedEntry(Destination queue, Due due) {
      this(queue, due, false);
    }
  }

  /** Add the delayed job at this place in the schedule to its queue now. */
  record RunDelayedEntry(Destination queue, Due due) implements Copying {}

  /** Move the delayed job at this place in the schedule to the schedule of another queue. */
  record MoveDelayedEntry(Destination queue, Due due, Destination target) implements Copying {}

  /** Remove a message if it waits for a retry. */
  record CancelRetry(Position position) implements Intent {}

  /** End a message's wait for a retry. */
  record RetryNow(Position position) implements Intent {}

  /** Set a message's mark for unfinished runs, and make it wait unless the delay is 0. */
  record SetDeliveryState(Position position, int unfinished, long delayMillis, long notBeforeMillis)
      implements Intent {

    /**
     * A wait that only its delay ends. Otherwise it lasts at least until {@code notBeforeMillis}.
     */
    public SetDeliveryState(Position position, int unfinished, long delayMillis) {
      this(position, unfinished, delayMillis, 0);
    }
  }

  /** A key of a queue's schedule, with its job unless it is that of a retry. */
  record DelayedEntry(Bytes key, Optional<DelayedEntryRecord> job) {
    /** Decodes a {@code DELAYED_ENTRY}. */
    public static DelayedEntry read(byte[] key, byte[] value) {
      return new DelayedEntry(
          Bytes.wrap(key),
          DelayedEntryKeys.retryOf(key).isPresent()
              ? Optional.empty()
              : Optional.of(DelayedEntryRecord.fromBytes(key, value)));
    }
  }

  /** Make due jobs and retries available. The rest of the schedule starts at {@code next}. */
  record AdmitDue(int queueId, List<DelayedEntry> entries, Due next) implements Intent {}

  /** Erase purged keys. If {@code done}, no other is left before {@code generation}. */
  record EraseDelayedEntries(int queueId, int generation, List<DelayedEntry> entries, boolean done)
      implements Intent {}

  /** Record a producer's last sequence without storing a message. */
  record Remember(MessageIdentity identity) implements Intent {}

  /** Remove a message permanently. If it is required and absent, the transaction is rejected. */
  record Acknowledge(Position position, boolean required) implements Intent {
    public Acknowledge(Position position) {
      this(position, false);
    }
  }

  /**
   * Refuse the transaction unless a work queue's lease is valid and its message exists.
   *
   * @param removes false if a later operation of the transaction moves or removes the message
   */
  record AcknowledgeLease(Position position, BooleanSupplier valid, boolean removes)
      implements Intent {}

  /** Move a message to another destination. */
  record Move(Position position, Destination target) implements Copying {}

  /** Move a message to a dead-letter channel. */
  record DeadLetter(Position position, String channel, String reason) implements Copying {}

  /** Move a dead letter back. */
  record Restore(Position position, Optional<Destination> target) implements Copying {}

  /** Count a failed delivery, unless the count has reached {@code limit}. */
  record RecordRedelivery(Position position, int limit) implements Intent {
    public RecordRedelivery(Position position) {
      this(position, Integer.MAX_VALUE);
    }
  }

  /** Replace the header of a message. */
  record UpdateHeader(Position position, Bytes header) implements Intent {
    @Override
    public long weightBytes() {
      return 8192L + header.size();
    }
  }

  /** Do an operator's {@code work}, and leave an {@link EditMark} for what it removes. */
  record Labelled(long label, List<Intent> work) implements Intent {
    /** Returns {@code work} itself if there is no label. */
    public static List<Intent> of(long label, List<Intent> work) {
      return label == EditMark.NO_LABEL || work.isEmpty()
          ? work
          : List.of(new Labelled(label, List.copyOf(work)));
    }

    @Override
    public boolean grows() {
      return anyGrows(work);
    }

    @Override
    public long weightBytes() {
      return Intent.weightBytes(work);
    }
  }

  /** Prepare these intents as an XA branch. */
  record Prepare(BranchId branch, List<Intent> work, Optional<String> owner) implements Intent {
    public Prepare {
      work = List.copyOf(work);
    }

    /** False if it only locks messages: consuming must work on a full disk, in branches too. */
    @Override
    public boolean grows() {
      return anyGrows(work);
    }

    @Override
    public long weightBytes() {
      return 512 + Intent.weightBytes(work) + 3L * owner.orElse("").length();
    }
  }

  /** Commit a prepared branch. If {@code forced} by an operator, the outcome is remembered. */
  record CommitBranch(BranchId branch, boolean forced, long weightBytes) implements Intent {}

  /** Roll back a prepared branch. If {@code forced} by an operator, the outcome is remembered. */
  record RollbackBranch(BranchId branch, boolean forced) implements Intent {}

  /** Forget a branch that an operator ended. */
  record ForgetBranch(BranchId branch) implements Intent {}

  /** Set the retained last value of a destination. */
  record Retain(Destination destination, Message message) implements Growing {

    @Override
    public long weightBytes() {
      return 128L + message.header().size() + message.body().size();
    }
  }

  /** Forget the retained last value of a destination. */
  record ClearRetained(Destination destination) implements Intent {}

  /** Declare a collection. */
  record DeclareCollection(String name) implements Intent {}

  /** Remove a collection. */
  record RemoveCollection(String name) implements Intent {}

  /** Set the value of a key in a collection. */
  record Put(String collection, Bytes key, Bytes value) implements Growing {

    @Override
    public long weightBytes() {
      return 128L + key.size() + value.size();
    }
  }

  /** Delete a key of a collection. */
  record Delete(String collection, Bytes key) implements Intent {
    @Override
    public long weightBytes() {
      return 128L + key.size();
    }
  }

  /** Erase these items of a removed collection; when {@code done}, all that is left of it. */
  record EraseItems(int collectionId, List<Bytes> keys, boolean done) implements Intent {
    public EraseItems {
      keys = List.copyOf(keys);
    }
  }

  /** Reject the transaction unless a key still has the value that was read; empty means absent. */
  record Expect(String collection, Bytes key, Optional<Bytes> value) implements Intent {
    @Override
    public long weightBytes() {
      return 128L + key.size();
    }
  }

  /** Create a log topic. With {@code absent}, reject the transaction if it exists. */
  record CreateTopic(String name, TopicOptions options, boolean absent) implements Growing {}

  /** Change the options of a log topic. */
  record AlterTopic(String name, TopicOptions options) implements Intent {}

  /** Advance a topic past positions that retention or compaction removed in another store. */
  record SkipPositions(String topic, long through, boolean compacted) implements Intent {}

  /** Remove a topic. */
  record DropTopic(String name) implements Intent {}

  /** Append messages to a topic. */
  record Append(String topic, List<PackedMessages> packs, AppendListener appended)
      implements Growing {
    public Append {
      packs = List.copyOf(packs);
    }

    @Override
    public long weightBytes() {
      return packs.stream().mapToLong(PackedMessages::storedBytes).sum();
    }
  }

  /**
   * Advance the beginning of a log topic. {@code counted} receives the number of messages removed.
   */
  record Trim(int topicId, Beginning beginning, LongConsumer counted) implements Intent {}

  /** Reject the transaction unless the topic still ends at this position. */
  record ExpectLast(String topic, long position) implements Intent {}

  /** Advance a named reader past what it has read, provided that it has not moved since. */
  record AdvanceReader(int topicId, String name, OptionalLong from, long to) implements Intent {}

  /** Set the position of a named reader, or remove the reader if empty. */
  record PlaceReader(int topicId, String name, OptionalLong to) implements Intent {}

  /** Create a consumer group. With {@code absent}, reject the transaction if it exists. */
  record CreateGroup(String topic, String name, GroupOptions options, boolean absent)
      implements Growing {}

  /** Change the options of a consumer group. */
  record AlterGroup(String topic, String name, GroupOptions options) implements Intent {}

  /** Make a group continue after a position, and clear its in-flight messages. */
  record PlaceGroup(int topicId, String name, long position) implements Intent {}

  /** Remove a group. */
  record DropGroup(String topic, String name) implements Intent {}

  /**
   * Dispatch messages at or after {@code first} to a group. Retention has removed {@code lapsed}
   * messages before that.
   *
   * @param monotonic whether the monotonic clock measures their leases
   * @param tracked whether a consumer polls, which marks and isolates the runs of its handler
   */
  record Poll(
      int topicId,
      String group,
      int limit,
      long first,
      long lapsed,
      boolean monotonic,
      boolean tracked,
      PollListener handedOut)
      implements Intent {
    @Override
    public long weightBytes() {
      return 64L * limit;
    }
  }

  /** Receives the results of a poll. */
  interface PollListener {
    /** A message was dispatched to the group with this id. */
    void handedOut(int groupId, long position, int deliveries, long dueAtMillis);

    /** Messages were next to be dispatched, but the topic no longer has them. */
    void lapsed(long messages);

    /** A message that has reached the group's delivery limit, and is removed from the group. */
    void givenUp(long position, int deliveries);

    /** A message at the delivery limit that stays, because no dead-letter topic accepts it. */
    void notGivenUp(long position, String refusal);
  }

  /** How a dispatched message is settled. */
  enum Settling {
    /** It was processed. */
    ACKNOWLEDGE,
    /** It is redelivered after a delay. */
    RETRY,
    /** Its worker keeps it for the delay, or until the store closes. */
    EXTEND,
    /** Like {@link #EXTEND}, but the monotonic clock measures the delay. */
    EXTEND_MONOTONIC,
    /** It goes to the dead-letter topic. Without one, it is redelivered after a delay. */
    REJECT
  }

  /**
   * Settle messages that were dispatched to a group.
   *
   * @param groupId the required id of the group; 0 for any
   * @param deliveries the required delivery count; 0 for any
   * @param strict whether to reject the transaction if a message is no longer in flight
   * @param delayMillis the delay before a retry; negative for the group's own backoff
   * @param counted receives how many were in flight
   */
  record SettleDeliveries(
      String topic,
      String group,
      List<Long> positions,
      int groupId,
      int deliveries,
      boolean strict,
      Settling how,
      long delayMillis,
      IntConsumer counted)
      implements Intent {
    public SettleDeliveries {
      positions = List.copyOf(positions);
    }

    @Override
    public long weightBytes() {
      return 64L + 64L * positions.size();
    }
  }

  /** Change the record of the one delivery that {@code delivery} names, and keep its deadline. */
  record AmendDelivery(SettleDeliveries delivery, UnaryOperator<InFlightRecord> change)
      implements Intent {}

  /** Append a message to a topic when it is due. */
  record Delay(String topic, Due due, PackedMessages message) implements Growing {

    @Override
    public long weightBytes() {
      return 128L + message.storedBytes();
    }
  }

  /** Cancel a delayed message. */
  record CancelDelayed(String topic, Due due) implements Intent {}

  /** Append a delayed message before it is due. */
  record AppendNow(String topic, Due due) implements Copying {}

  /** A delayed message and its place in the topic's schedule. */
  record DueMessage(Due due, TopicMessage message) {}

  /**
   * Append due messages. The rest of the schedule starts at {@code next}. Comes first in its batch.
   */
  record AppendDue(int topicId, List<DueMessage> messages, Due next) implements Intent {
    public AppendDue {
      messages = List.copyOf(messages);
    }
  }

  /** Erase delayed messages of a dropped topic, with their identities. */
  record EraseDelayed(int topicId, Map<Due, Optional<String>> messages) implements Intent {
    public EraseDelayed {
      messages = Map.copyOf(messages);
    }
  }

  /**
   * Erase packs that the topic no longer retains; none is left below {@code from}. If the topic was
   * already {@code dropped} and has no other records, its id is erased with the last pack.
   */
  record ErasePacks(int topicId, List<ErasedPack> packs, long from, boolean dropped)
      implements Intent {
    public ErasePacks {
      packs = List.copyOf(packs);
    }
  }

  /**
   * A pack that was found on disk.
   *
   * @param last the position of its last message
   * @param identities the messages' identities, with their positions
   * @param repetitions their deduplication keys, with their positions
   * @param keys their entries in a compacted topic's key index
   */
  record ErasedPack(
      long last, Map<String, Long> identities, Map<Bytes, Long> repetitions, List<Bytes> keys) {
    public ErasedPack {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Add the messages from {@code from} to {@code until} (exclusive) to the key index, provided that
   * the index starts at {@code until}.
   */
  record IndexKeys(int topicId, long from, long until, List<Bytes> keys) implements Intent {
    public IndexKeys {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Advance the compaction of a topic.
   *
   * @param through the position that compaction has reached
   * @param oldest no message is left before this position
   * @param removed the messages to remove, with their sizes
   * @param packs the packs to delete or rewrite
   * @param kept the surviving messages of those packs, in their new stored form
   * @param later the deferred removals, in their stored form
   */
  record CompactTopic(
      int topicId,
      long through,
      long oldest,
      Map<Long, Integer> removed,
      List<ErasedPack> packs,
      Map<Long, byte[]> kept,
      Map<Bytes, byte[]> later)
      implements Intent {}

  /** Delete a topic's deferred removals, and the deduplication keys that they name. */
  record EndRemovals(int topicId, List<Removal> removals) implements Intent {
    public EndRemovals {
      removals = List.copyOf(removals);
    }
  }

  /**
   * A deferred removal of a message's deduplication key, or of the message if that key is empty.
   */
  record Removal(long dueAtMillis, long position, Bytes deduplicationKey) {}

  /** Note that a body will be streamed under that number. */
  record OpenContent(long contentId, int chunkBytes) implements Growing {}

  /** Write a whole body that a message will take later. */
  record WriteContent(Content content, Bytes bytes) implements Growing {

    @Override
    public long weightBytes() {
      return 128L + bytes.size();
    }
  }

  /** Write a piece of a streamed body: whole chunks, unless it is the last. */
  record WriteChunk(long contentId, int ordinal, Bytes bytes, int from, int length, boolean last)
      implements Growing {

    @Override
    public long weightBytes() {
      return 64L + length;
    }
  }

  /** Discard a streamed body with that many chunks. */
  record AbandonContent(long contentId, int chunkCount) implements Intent {}

  /** Discard a finished body that no message will claim. */
  record DiscardContent(Content content) implements Intent {}

  /** Create a subscription. With {@code replaces}, first remove any subscription of that name. */
  record Subscribe(Destination topic, Bytes name, Bytes data, Start start, boolean replaces)
      implements Growing {

    @Override
    public long weightBytes() {
      return 256L + data.size();
    }
  }

  /** Remove a subscription. */
  record Unsubscribe(Destination topic, Bytes name) implements Intent {}

  /** Settle a message for one subscription. */
  record Settle(Destination topic, Bytes subscription, long sequence) implements Intent {}

  /**
   * Remove the messages of a JMS topic that every subscription has settled. The sweep {@code
   * generation} has scanned everything below {@code nextFrom}, or the whole topic if that is 0.
   */
  record Sweep(int topicId, List<Long> candidates, long nextFrom, long generation)
      implements Intent {
    public Sweep {
      candidates = List.copyOf(candidates);
    }
  }

  /**
   * Erase purged messages that were found below their lane's low watermark. If {@code done}, record
   * that nothing is left below {@code scannedLow}.
   */
  record Erase(
      int destinationId,
      int lane,
      List<Erased> erased,
      long nextFrom,
      boolean done,
      long scannedLow)
      implements Intent {
    public Erase {
      erased = List.copyOf(erased);
    }
  }

  /** Note that nothing in a lane below {@code firstLive} is live. */
  record RaiseLow(int destinationId, int lane, long firstLive) implements Intent {}

  /** A purged message that was found on disk. */
  record Erased(Position position, EntryRecord entry) {}

  /** Erase the last records of a removed destination whose messages are erased. */
  record Forget(int destinationId, List<Bytes> leftOverKeys) implements Intent {
    public Forget {
      leftOverKeys = List.copyOf(leftOverKeys);
    }
  }
}
