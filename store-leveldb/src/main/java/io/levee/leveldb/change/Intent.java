package io.levee.leveldb.change;

import io.levee.leveldb.key.Beginning;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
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

/** What was asked, undecided. A planner turns it into {@link Change}s or refuses it. */
public sealed interface Intent {

  /** Whether granting it takes disk space for good, so that the disk reserve refuses it. */
  default boolean grows() {
    return false;
  }

  /** About how many bytes it adds to a batch. */
  default long weightBytes() {
    return 128;
  }

  /** Whether one of them takes disk space for good. */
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

  /** Declare a destination; {@code implied} by another that needs it, and then in any case. */
  record Declare(Destination destination, DestinationOptions options, boolean implied)
      implements Intent {
    @Override
    public boolean grows() {
      return !implied;
    }
  }

  /** Remove a destination. */
  record Remove(Destination destination) implements Intent {}

  /** Drop all messages of a destination; {@code counted} is told how many there were. */
  record Purge(Destination destination, LongConsumer counted) implements Intent {}

  /** Store a message. */
  record Enqueue(Destination destination, Message message, OnDuplicate onDuplicate)
      implements Intent {
    @Override
    public boolean grows() {
      return true;
    }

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
      implements Intent {
    @Override
    public boolean grows() {
      return true;
    }

    @Override
    public long weightBytes() {
      return new Enqueue(queue, message, OnDuplicate.REFUSE).weightBytes();
    }
  }

  /** Remove the delayed job with this identity. */
  record CancelDelayedEntry(Destination queue, MessageIdentity identity) implements Intent {}

  /** Remove the delayed job at this place in the schedule. */
  record RemoveDelayedEntry(Destination queue, Due due) implements Intent {}

  /** Set a message's mark for unfinished runs, and make it wait unless the delay is 0. */
  record SetDeliveryState(Position position, int unfinished, long delayMillis) implements Intent {}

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

  /** Note how far a producer has got, without a message. */
  record Remember(MessageIdentity identity) implements Intent {}

  /** Remove a message for good; one that must be there refuses the transaction when it is not. */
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
  record Move(Position position, Destination target) implements Intent {
    @Override
    public long weightBytes() {
      return 8192;
    }
  }

  /** Move a message to a dead-letter channel. */
  record DeadLetter(Position position, String channel, String reason) implements Intent {
    @Override
    public long weightBytes() {
      return 8192;
    }
  }

  /** Move a dead letter back. */
  record Restore(Position position, Optional<Destination> target) implements Intent {
    @Override
    public long weightBytes() {
      return 8192;
    }
  }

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

  /** Promise what was asked for, under the name of a branch. */
  record Prepare(BranchId branch, List<Intent> work) implements Intent {
    public Prepare {
      work = List.copyOf(work);
    }

    /** Not when it only holds messages: taking must work on a full disk, in branches too. */
    @Override
    public boolean grows() {
      return anyGrows(work);
    }

    @Override
    public long weightBytes() {
      return 512 + Intent.weightBytes(work);
    }
  }

  /** Do what a branch promised; {@code forced} by an operator, it is remembered. */
  record CommitBranch(BranchId branch, boolean forced, long weightBytes) implements Intent {}

  /** Give back what a branch holds; {@code forced} by an operator, it is remembered. */
  record RollbackBranch(BranchId branch, boolean forced) implements Intent {}

  /** Forget a branch that an operator ended. */
  record ForgetBranch(BranchId branch) implements Intent {}

  /** Set the retained last value of a destination. */
  record Retain(Destination destination, Message message) implements Intent {
    @Override
    public boolean grows() {
      return true;
    }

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
  record Put(String collection, Bytes key, Bytes value) implements Intent {
    @Override
    public boolean grows() {
      return true;
    }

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

  /** Go on only if the value of a key is still the one that was read; empty for none. */
  record Expect(String collection, Bytes key, Optional<Bytes> value) implements Intent {
    @Override
    public long weightBytes() {
      return 128L + key.size();
    }
  }

  /** Make a topic; when it must be {@code absent}, refuse it where there is one. */
  record CreateTopic(String name, TopicOptions options, boolean absent) implements Intent {
    @Override
    public boolean grows() {
      return true;
    }
  }

  /** Give a topic other options. */
  record AlterTopic(String name, TopicOptions options) implements Intent {}

  /** Advance a topic past positions that retention or compaction removed in another store. */
  record SkipPositions(String topic, long through, boolean compacted) implements Intent {}

  /** Remove a topic. */
  record DropTopic(String name) implements Intent {}

  /** Append messages to a topic. */
  record Append(String topic, List<PackedMessages> packs, AppendListener appended)
      implements Intent {
    public Append {
      packs = List.copyOf(packs);
    }

    @Override
    public boolean grows() {
      return true;
    }

    @Override
    public long weightBytes() {
      return packs.stream().mapToLong(PackedMessages::storedBytes).sum();
    }
  }

  /** Let a topic begin further on; {@code counted} is told how many messages went. */
  record Trim(int topicId, Beginning beginning, LongConsumer counted) implements Intent {}

  /** Go on only if a topic still ends with that position. */
  record ExpectLast(String topic, long position) implements Intent {}

  /** Store the place of a named reader behind what it has read, if it is still where it was. */
  record AdvanceReader(int topicId, String name, OptionalLong from, long to) implements Intent {}

  /** Store another place of a named reader; empty to forget it. */
  record PlaceReader(int topicId, String name, OptionalLong to) implements Intent {}

  /** Make a group; when it must be {@code absent}, refuse it where there is one. */
  record CreateGroup(String topic, String name, GroupOptions options, boolean absent)
      implements Intent {
    @Override
    public boolean grows() {
      return true;
    }
  }

  /** Give a group other options. */
  record AlterGroup(String topic, String name, GroupOptions options) implements Intent {}

  /** Let a group go on behind a position, and forget what is in flight. */
  record PlaceGroup(int topicId, String name, long position) implements Intent {}

  /** Remove a group. */
  record DropGroup(String topic, String name) implements Intent {}

  /**
   * Hand out messages of a group that are not before {@code first}; the topic has let go {@code
   * lapsed} messages before that.
   */
  record Poll(int topicId, String group, int limit, long first, long lapsed, PollListener handedOut)
      implements Intent {
    @Override
    public long weightBytes() {
      return 64L * limit;
    }
  }

  /** Is told what a group hands out. */
  interface PollListener {
    /** One message that the group of that number hands out. */
    void handedOut(int groupId, long position, int deliveries, long dueAtMillis);

    /** Messages whose turn it was, and that the topic does not hold any more. */
    void lapsed(long messages);

    /** A message that has reached the group's delivery limit, and is removed from the group. */
    void givenUp(long position, int deliveries);

    /** A message at the delivery limit that stays, because the dead-letter topic refuses it. */
    void notGivenUp(long position, String refusal);
  }

  /** What becomes of a message that was handed out. */
  enum Settling {
    /** It is done. */
    ACKNOWLEDGE,
    /** It is due again after a delay. */
    RETRY,
    /** It is given up on. */
    REJECT
  }

  /**
   * Settle messages that a group has handed out.
   *
   * @param groupId only if a group of that number handed them out; 0 for any
   * @param deliveries only if they were handed out so often; 0 for however often
   * @param strict whether to refuse everything when one is not in flight any more
   * @param delayMillis when those are due again that are given back; negative for the group's own
   * @param counted is told how many were in flight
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

  /** Append a message to a topic when it is due. */
  record Delay(String topic, Due due, PackedMessages message) implements Intent {
    @Override
    public boolean grows() {
      return true;
    }

    @Override
    public long weightBytes() {
      return 128L + message.storedBytes();
    }
  }

  /** Take back a delayed message. */
  record CancelDelayed(String topic, Due due) implements Intent {}

  /** A delayed message, and its place among those of its topic. */
  record DueMessage(Due due, TopicMessage message) {}

  /**
   * Append delayed messages; {@code next} is where the others begin. The first thing in its batch.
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
   * Erase these messages that a topic does not hold any more; nothing is left below {@code from}.
   * With the last of a topic that was {@code dropped} before, and has nothing else left, goes its
   * number.
   */
  record ErasePacks(int topicId, List<ErasedPack> packs, long from, boolean dropped)
      implements Intent {
    public ErasePacks {
      packs = List.copyOf(packs);
    }
  }

  /**
   * Messages that were found on disk.
   *
   * @param last the position of the last of them
   * @param identities their names, with their positions
   * @param repetitions their deduplication keys, with their positions
   * @param keys where a compacted topic finds them by their own keys
   */
  record ErasedPack(
      long last, Map<String, Long> identities, Map<Bytes, Long> repetitions, List<Bytes> keys) {
    public ErasedPack {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Let the messages of a topic from {@code from} to before {@code until} be found by their {@code
   * keys}, if those from {@code until} on are.
   */
  record IndexKeys(int topicId, long from, long until, List<Bytes> keys) implements Intent {
    public IndexKeys {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Let compaction come further in a topic.
   *
   * @param through how far it has come
   * @param oldest no message is left before this position
   * @param removed the messages that go, with their sizes
   * @param packs those that go, or are written anew
   * @param kept the messages of those packs that stay, as they are stored now
   * @param later what goes later, as it is stored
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

  /** Forget what was to be removed from a topic later, and the deduplication keys among it. */
  record EndRemovals(int topicId, List<Removal> removals) implements Intent {
    public EndRemovals {
      removals = List.copyOf(removals);
    }
  }

  /** What was to be removed: the deduplication key of a message, or with an empty one itself. */
  record Removal(long dueAtMillis, long position, Bytes deduplicationKey) {}

  /** Note that a body will be streamed under that number. */
  record OpenContent(long contentId, int chunkBytes) implements Intent {
    @Override
    public boolean grows() {
      return true;
    }
  }

  /** Write a whole body that a message will take later. */
  record WriteContent(Content content, Bytes bytes) implements Intent {
    @Override
    public boolean grows() {
      return true;
    }

    @Override
    public long weightBytes() {
      return 128L + bytes.size();
    }
  }

  /** Write a piece of a streamed body. */
  record WriteChunk(long contentId, int ordinal, Bytes bytes, boolean last) implements Intent {
    @Override
    public boolean grows() {
      return true;
    }

    @Override
    public long weightBytes() {
      return 64L + bytes.size();
    }
  }

  /** Give up a streamed body with that many chunks. */
  record AbandonContent(long contentId, int chunkCount) implements Intent {}

  /** Give up a finished body that no message will take. */
  record DiscardContent(Content content) implements Intent {}

  /** Create a subscription; one that {@code replaces} ends the one of its name, if there is one. */
  record Subscribe(Destination topic, Bytes name, Bytes data, Start start, boolean replaces)
      implements Intent {
    @Override
    public boolean grows() {
      return true;
    }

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
   * Remove those messages of a topic that every subscription has settled; everything below {@code
   * nextFrom} was looked at in the sweep {@code generation}, all of the topic when that is 0.
   */
  record Sweep(int topicId, List<Long> candidates, long nextFrom, long generation)
      implements Intent {
    public Sweep {
      candidates = List.copyOf(candidates);
    }
  }

  /**
   * Erase what was purged: these messages, found below the low watermark of their lane; and when
   * {@code done}, note that nothing is left below {@code scannedLow}.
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

  /** Erase the last traces of a removed destination whose messages are erased. */
  record Forget(int destinationId, List<Bytes> leftOverKeys) implements Intent {
    public Forget {
      leftOverKeys = List.copyOf(leftOverKeys);
    }
  }
}
