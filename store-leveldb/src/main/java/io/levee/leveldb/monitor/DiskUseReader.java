package io.levee.leveldb.monitor;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.change.BranchImage;
import io.levee.leveldb.change.BranchImage.Held;
import io.levee.leveldb.change.UnfinishedContents;
import io.levee.leveldb.housekeeping.CompactChore;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.leveldb.visible.VisibleCollections;
import io.levee.leveldb.visible.VisibleTopics;
import io.levee.store.BranchInfo;
import io.levee.store.Destination;
import io.levee.store.DiskHolder;
import io.levee.store.DiskHolder.Kind;
import io.levee.store.DiskUse;
import io.levee.store.PageRequest;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.SubscriptionInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongBiFunction;

/**
 * Finds who holds the disk. Destinations, subscriptions and collections are judged by their
 * counters; what branches in doubt will store is read. For any thread.
 */
public final class DiskUseReader {

  /** So many entries are read in one view of the engine. */
  private static final int PAGE = 1_000;

  private final Engine engine;
  private final Visible visible;
  private final UnfinishedContents unfinished;
  private final CompactChore compactions;

  public DiskUseReader(
      Engine engine, Visible visible, UnfinishedContents unfinished, CompactChore compactions) {
    this.engine = engine;
    this.visible = visible;
    this.unfinished = unfinished;
    this.compactions = compactions;
  }

  DiskUse read(int limit) {
    LargestHolders largest = new LargestHolders(limit);
    for (DestinationView view : visible.destinations()) {
      Volume stored = new Volume(view.counters().count(), view.counters().bytes());
      QueueSchedule schedule = view.counters().schedule();
      Volume delayed = new Volume(schedule.jobs(), schedule.keys().bytes());
      largest.add(holder(Kind.DESTINATION, view.destination(), sum(stored, delayed)));
      addSubscriptions(view, stored, largest);
    }
    addBranches(largest);
    addCollections(largest);
    addTopics(largest);
    largest.add(holder(Kind.UNFINISHED_BODIES, unfinished.count(), unfinished.bytes()));
    long deadBytes = compactions.deadBytes();
    largest.add(holder(Kind.DEAD_SPACE, 0, deadBytes));
    return new DiskUse(largest.inOrder(), largest.hasMore(), deadBytes, keyBytes());
  }

  private static DiskHolder holder(Kind kind, long count, long bytes) {
    return new DiskHolder(
        kind, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), count, bytes);
  }

  private static DiskHolder holder(Kind kind, Destination destination, Volume volume) {
    return new DiskHolder(
        kind,
        Optional.of(destination),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        volume.messages(),
        volume.bytes());
  }

  // Subscriptions.

  /** The largest of some numbers, with one of them left out. */
  private static final class Most {
    private long first;
    private long second;

    void add(long number) {
      second = Math.max(second, Math.min(first, number));
      first = Math.max(first, number);
    }

    long without(long number) {
      return number == first ? second : first;
    }
  }

  /**
   * The others wait at least for what the one of them waits for that is furthest behind; the rest
   * of the topic is kept for this one alone.
   */
  private void addSubscriptions(DestinationView topic, Volume stored, LargestHolders largest) {
    List<SubscriptionInfo> all =
        visible.subscriptions(topic.id()).stream().map(each -> each.toInfo(topic)).toList();
    Most messages = new Most();
    Most bytes = new Most();
    for (SubscriptionInfo each : all) {
      messages.add(each.pendingCount());
      bytes.add(each.pendingBytes());
    }
    for (SubscriptionInfo each : all) {
      long aloneCount = stored.messages() - messages.without(each.pendingCount());
      long aloneBytes = stored.bytes() - bytes.without(each.pendingBytes());
      largest.add(
          new DiskHolder(
              Kind.SUBSCRIPTION,
              Optional.of(topic.destination()),
              Optional.of(each.name()),
              Optional.empty(),
              Optional.empty(),
              Math.min(each.pendingCount(), aloneCount),
              Math.min(each.pendingBytes(), aloneBytes)));
    }
  }

  // Branches.

  private void addBranches(LargestHolders largest) {
    if (visible.branchesInDoubt() == 0) {
      return;
    }
    Map<Long, Volume> prepared = prepared();
    for (BranchImage branch : visible.branchesAfter(0)) {
      if (branch.record().state() == BranchInfo.State.PREPARED) {
        Volume stores = prepared.getOrDefault(branch.number(), new Volume(0, 0));
        long heldBytes = 0;
        for (Held held : branch.holds().values()) {
          heldBytes += held.record().bytes();
        }
        largest.add(
            new DiskHolder(
                Kind.BRANCH,
                Optional.empty(),
                Optional.empty(),
                Optional.of(branch.record().id()),
                Optional.empty(),
                stores.messages() + branch.holds().size(),
                stores.bytes() + heldBytes));
      }
    }
  }

  /** What branches will store, by their numbers. */
  private Map<Long, Volume> prepared() {
    Map<Long, Volume> byBranch = new HashMap<>();
    addPrepared(
        KeyFamily.PREPARED,
        (key, value) -> PreparedRecord.fromBytes(key, value).entry().countedBytes(),
        byBranch);
    addPrepared(
        KeyFamily.PROMISE,
        (key, value) -> PromiseRecord.fromBytes(key, value).countedBytes(),
        byBranch);
    return byBranch;
  }

  private void addPrepared(
      KeyFamily family, ToLongBiFunction<byte[], byte[]> size, Map<Long, Volume> byBranch) {
    KeyRange left = Keys.branches(family);
    boolean exhausted = false;
    while (!exhausted) {
      byte[][] last = new byte[1][];
      int[] count = new int[1];
      exhausted =
          engine.scan(
              left,
              (key, value) -> {
                long bytes = size.applyAsLong(key, value);
                byBranch.merge(Keys.branchOf(key), new Volume(1, bytes), DiskUseReader::sum);
                last[0] = key;
                return ++count[0] < PAGE;
              });
      if (!exhausted) {
        left = KeyRange.closedOpen(Arrays.copyOf(last[0], last[0].length + 1), left.end());
      }
    }
  }

  private static Volume sum(Volume one, Volume other) {
    return new Volume(one.messages() + other.messages(), one.bytes() + other.bytes());
  }

  // Collections, topics, and all keys together.

  private void addCollections(LargestHolders largest) {
    for (VisibleCollections.View view : visible.collections().all()) {
      largest.add(
          new DiskHolder(
              Kind.COLLECTION,
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.of(view.record().name()),
              view.record().count(),
              view.record().bytes()));
    }
  }

  private void addTopics(LargestHolders largest) {
    for (VisibleTopics.View view : visible.topics().all()) {
      TopicRecord topic = view.record();
      ScheduleRecord delayed = view.schedule().get();
      largest.add(
          new DiskHolder(
              Kind.TOPIC,
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.of(topic.name()),
              topic.count() + delayed.count(),
              topic.bytes() + delayed.bytes()));
    }
  }

  private SortedMap<String, Long> keyBytes() {
    SortedMap<String, Long> bytes = new TreeMap<>();
    for (KeyFamily family : KeyFamily.values()) {
      bytes.put(
          family.name().toLowerCase(Locale.ROOT), engine.approximateSizeBytes(Keys.family(family)));
    }
    return bytes;
  }

  /** Keeps the largest of those who hold the disk, and forgets the others at once. */
  private static final class LargestHolders {

    private static final Comparator<DiskHolder> BY_BYTES =
        Comparator.comparingLong(DiskHolder::bytes)
            .thenComparing(DiskHolder::kind, Comparator.reverseOrder());

    private final int limit;
    private final PriorityQueue<DiskHolder> kept = new PriorityQueue<>(BY_BYTES);
    private boolean more;

    LargestHolders(int limit) {
      this.limit = PageRequest.first(limit).limit();
    }

    void add(DiskHolder holder) {
      if (holder.bytes() <= 0) {
        return;
      }
      kept.add(holder);
      if (kept.size() > limit) {
        kept.remove();
        more = true;
      }
    }

    /** The largest first. */
    List<DiskHolder> inOrder() {
      List<DiskHolder> holders = new ArrayList<>(kept);
      holders.sort(BY_BYTES.reversed());
      return holders;
    }

    /** Whether one was forgotten. */
    boolean hasMore() {
      return more;
    }
  }
}
