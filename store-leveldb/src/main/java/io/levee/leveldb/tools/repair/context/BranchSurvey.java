package io.levee.leveldb.tools.repair.context;

import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.HoldRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** Finds the XA branches, and what they need from the rest of the store, before that is rebuilt. */
public final class BranchSurvey {

  private final SourceRecords source;
  private final Map<Long, BranchRecord> records = new HashMap<>();
  private final SortedSet<Long> numbers = new TreeSet<>();
  private final Map<Integer, Integer> lanes = new HashMap<>();
  private final Map<Integer, byte[]> preparedKeys = new HashMap<>();
  private final Map<Integer, Set<Integer>> subscriptions = new HashMap<>();
  private final Map<Integer, Map<Bytes, Long>> readPositions = new HashMap<>();
  private final Set<Integer> queues = new HashSet<>();
  private final Set<Integer> channels = new HashSet<>();
  private final Set<Integer> collections = new HashSet<>();
  private final Set<Integer> logTopics = new HashSet<>();

  public BranchSurvey(SourceRecords source) {
    this.source = source;
    source.scan(
        Keys.branches(KeyFamily.BRANCH),
        BranchRecord::fromBytes,
        (key, record, stored) -> {
          records.put(Keys.branchOf(key), record);
          numbers.add(Keys.branchOf(key));
        },
        key -> numbers.add(Keys.branchOf(key)));
    scan(KeyFamily.PREPARED, PreparedRecord::fromBytes, this::addPrepared);
    scan(KeyFamily.HOLD, HoldRecord::fromBytes, this::addHold);
    scan(KeyFamily.PROMISE, PromiseRecord::fromBytes, this::addPromise);
  }

  private <T> void scan(
      KeyFamily family, BiFunction<byte[], byte[], T> decoder, BiConsumer<byte[], T> visitor) {
    source.scan(
        Keys.branches(family),
        decoder,
        (key, record, stored) -> {
          if (isLive(key)) {
            numbers.add(Keys.branchOf(key));
            visitor.accept(key, record);
          }
        },
        key -> {
          if (isLive(key)) {
            numbers.add(Keys.branchOf(key));
          }
        });
  }

  /** False for the key of an operation that its branch's record proves to have been deleted. */
  public boolean isLive(byte[] key) {
    long number = Keys.branchOf(key);
    BranchRecord record = records.get(number);
    if (source.isUncertain(Keys.branch(number))) {
      return true;
    }
    return record == null
        ? numbers.contains(number) || !source.isUncertain(key)
        : record.state() == State.PREPARED && Keys.ordinalOfOperation(key) < record.operations();
  }

  private void addPrepared(byte[] key, PreparedRecord message) {
    lanes.merge(message.destinationId(), message.lane() + 1, Math::max);
    preparedKeys.putIfAbsent(message.destinationId(), key);
    if (message.dueAtMillis() != 0) {
      queues.add(message.destinationId());
    }
  }

  private void addHold(byte[] key, HoldRecord hold) {
    if (hold.kind() == Kind.SETTLE) {
      subscriptions
          .computeIfAbsent(hold.position().destinationId(), topic -> new HashSet<>())
          .add(hold.subscriptionId());
    } else if (hold.targetId() != 0) {
      lanes.putIfAbsent(hold.targetId(), 1);
    }
    if (hold.kind() == Kind.DEAD_LETTER) {
      channels.add(hold.targetId());
    }
  }

  private void addPromise(byte[] key, PromiseRecord promise) {
    (isInCollection(promise) ? collections : logTopics).add(promise.placeId());
    if (promise.kind() == Kind.READ) {
      readPositions
          .computeIfAbsent(promise.placeId(), topic -> new HashMap<>())
          .put(Bytes.wrap(key), promise.number());
    }
  }

  /** The numbers of all branches that have a record or an operation. */
  public SortedSet<Long> numbers() {
    return numbers;
  }

  public Optional<BranchRecord> record(long number) {
    return Optional.ofNullable(records.get(number));
  }

  /** The destinations that a commit would add messages to. */
  public Set<Integer> destinations() {
    return lanes.keySet();
  }

  /** How many lanes a destination needs at least. */
  public int lanes(int destinationId) {
    return lanes.getOrDefault(destinationId, 1);
  }

  /** Whether a branch has a delayed job for it, which only a queue can take. */
  public boolean isQueue(int destinationId) {
    return queues.contains(destinationId);
  }

  public boolean isChannel(int destinationId) {
    return channels.contains(destinationId);
  }

  /** The key of one prepared message for a destination. */
  public Optional<byte[]> preparedKey(int destinationId) {
    return Optional.ofNullable(preparedKeys.get(destinationId));
  }

  public Set<Integer> subscriptions(int topicId) {
    return subscriptions.getOrDefault(topicId, Set.of());
  }

  public Set<Integer> collections() {
    return collections;
  }

  public Set<Integer> logTopics() {
    return logTopics;
  }

  /** Visits the positions that a commit would move readers to, each with its operation's key. */
  public void forEachReadPosition(int topicId, BiConsumer<byte[], Long> visitor) {
    readPositions
        .getOrDefault(topicId, Map.of())
        .forEach((key, position) -> visitor.accept(key.toArray(), position));
  }

  public static boolean isInCollection(PromiseRecord promise) {
    return switch (promise.kind()) {
      case PUT, DELETE, EXPECT -> true;
      default -> false;
    };
  }
}
