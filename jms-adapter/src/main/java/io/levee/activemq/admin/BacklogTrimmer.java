package io.levee.activemq.admin;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.admin.CappedBacklog.OfQueue;
import io.levee.activemq.admin.CappedBacklog.OfSubscription;
import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.destination.TopicStoreAdapter;
import io.levee.activemq.limit.QuotaCap;
import io.levee.activemq.limit.QuotaCap.Size;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
import io.levee.store.worker.OomSafeLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.TopicRegion;
import org.slf4j.Logger;

/**
 * The thread that enforces the quotas which drop messages. A message is dropped if it and the newer
 * ones exceed the limit, and no consumer has it. The thread polls the store's counters, so it needs
 * no notice of a start, a rollback or a closed consumer.
 */
public final class BacklogTrimmer {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** How long a new message may take to reach a consumer that has room for it. */
  private static final long DISPATCH_MILLIS = 500;

  private record Head(CappedBacklog backlog, LaneScan scan, StoredMessage message) {}

  private record Kept(Position position, MessageIdentity id, Size size) {}

  private final BrokerService broker;
  private final StoreHandle handle;
  private final BrokerStores stores;
  private final Map<QuotaCap, Long> failedAtNanos = new WeakHashMap<>();

  /** By their stored names, as of this round. A topic may not know those that are offline. */
  private final Map<Bytes, DurableTopicSubscription> subscriptions = new HashMap<>();

  /** The oldest messages of each backlog, which have been read and not dropped, in that order. */
  private final Map<CappedBacklog, List<Kept>> kept = new HashMap<>();

  private long keptSinceNanos = System.nanoTime();

  private BacklogTrimmer(BrokerService broker, StoreHandle handle) throws IOException {
    this.broker = broker;
    this.handle = handle;
    this.stores = handle.opened();
  }

  /** Starts the thread if a quota needs it. It ends when the adapter stops. */
  public static void start(BrokerService broker, StoreHandle handle) throws IOException {
    if (!handle.quotas().drops().isEmpty()) {
      Runnable loop = new OomSafeLoop(new BacklogTrimmer(broker, handle)::run, LOG::warn);
      Thread.ofPlatform().daemon().name("levee-backlog-trimmer").start(loop);
    }
  }

  private void run() {
    try {
      while (handle.current().filter(stores::equals).isPresent()) {
        long begin = System.nanoTime();
        boolean more = false;
        if (begin - keptSinceNanos > KEPT_NANOS) { // which also forgets the removed backlogs
          kept.clear();
          keptSinceNanos = begin;
        }
        subscriptions.clear();
        if (broker.isStarted() && broker.getRegionBroker() instanceof RegionBroker regions) {
          ((TopicRegion) regions.getTopicRegion())
              .getDurableSubscriptions()
              .forEach((key, each) -> subscriptions.put(JmsSubscriptions.name(key), each));
        }
        for (QuotaCap cap : handle.quotas().caps()) {
          more |= serve(cap);
        }
        if (!more) { // a long round is not repeated at once, unless a sender asks for it
          handle
              .quotas()
              .awaitSends(Math.clamp(System.nanoTime() - begin, INTERVAL_NANOS, RETRY_NANOS));
        }
      }
    } catch (InterruptedException e) {
      LOG.warn("Interrupted: store quotas drop no messages until the broker is restarted", e);
    }
  }

  private boolean isServing() {
    return broker.isStarted()
        && !broker.isStopping()
        && stores.gate().status().filter(open -> open.failure().isEmpty()).isPresent();
  }

  /** Drops until the cap's senders may go on, and returns whether there is more to drop. */
  private boolean serve(QuotaCap cap) {
    Long failed = failedAtNanos.get(cap);
    try {
      while (isServing() && (failed == null || System.nanoTime() - failed > RETRY_NANOS)) {
        Size covered = cap.lead(); // later sends may be missing from the counts
        boolean more = false;
        for (List<CappedBacklog> backlogs : exceeding(cap)) {
          Size lost = trim(cap, backlogs);
          if (lost.reaches(QuotaCap.BATCH)) {
            more = true;
            covered = covered.minus(covered.minus(lost)); // the smaller of the two
          }
        }
        failedAtNanos.remove(cap);
        cap.advance(covered);
        if (!more || !cap.lead().reaches(QuotaCap.BATCH)) {
          return more;
        }
      }
    } catch (Exception e) {
      if (failedAtNanos.put(cap, System.nanoTime()) == null && isServing()) {
        LOG.warn(
            "The store quota of {} cannot drop its oldest messages, so the backlog may grow. It"
                + " tries again every 5 seconds.",
            cap.use().destinations(),
            e);
      }
    }
    cap.advance(cap.lead());
    return false;
  }

  /**
   * Returns the groups of backlogs that may be above the limit, without reading the disk. The cap's
   * queues are one group, and so are the topics of each subscription.
   */
  private Collection<List<CappedBacklog>> exceeding(QuotaCap cap) throws Exception {
    Map<Bytes, List<CappedBacklog>> groups = new HashMap<>(); // by the subscription's name
    Map<Bytes, Size> sizes = new HashMap<>();
    for (Destination member : cap.members()) {
      var region = BrokerEditor.region(broker.getBroker(), member);
      var store = stores.find(member).orElse(null);
      if (region instanceof Queue queue && store instanceof QueueStoreAdapter own) {
        for (var all : handle.call(open -> open.find(member)).stream().toList()) {
          join(groups, Bytes.EMPTY, new OfQueue(queue, own), all.heldCount());
          sizes.merge(Bytes.EMPTY, new Size(all.messageCount(), all.messageBytes()), Size::plus);
        }
      } else if (region instanceof Topic topic && store instanceof TopicStoreAdapter own) {
        for (SubscriptionInfo each : handle.call(open -> open.subscriptions().list(member))) {
          if (subscriptions.containsKey(each.name())) {
            var backlog = new OfSubscription(topic, own, subscriptions.get(each.name()));
            join(groups, each.name(), backlog, each.heldCount());
            sizes.merge(
                each.name(), new Size(each.pendingCount(), each.pendingBytes()), Size::plus);
          }
        }
      }
    }
    cap.setUsedBytes(sizes.values().stream().mapToLong(Size::bytes).max().orElse(0));
    groups.keySet().removeIf(name -> !cap.rule().isExceededBy(sizes.getOrDefault(name, Size.NONE)));
    return groups.values();
  }

  private void join(
      Map<Bytes, List<CappedBacklog>> groups, Bytes name, CappedBacklog backlog, long inBranches) {
    groups.computeIfAbsent(name, _ -> new ArrayList<>()).add(backlog);
    if (inBranches > 0) { // a rollback can return a message that a scan has left out
      kept.remove(backlog);
    }
  }

  /** Drops about one batch from backlogs that share the limit, and returns its size. */
  private Size trim(QuotaCap cap, List<CappedBacklog> backlogs) throws Exception {
    PriorityQueue<Head> heads =
        new PriorityQueue<>(
            Comparator.comparingLong(
                    (Head head) -> backlogs.size() > 1 ? head.message.storedAtMillis() : 0)
                .thenComparingLong(head -> head.message.position().sequence()));
    for (CappedBacklog backlog : backlogs) {
      long[] after = skipHeld(backlog);
      for (int lane = 0; lane < after.length; lane++) {
        LaneScan scan = backlog.scan(lane, after[lane]);
        if (scan.advance(1)) {
          heads.add(new Head(backlog, scan, scan.current()));
        }
      }
    }
    Size lost = Size.NONE;
    Size rest = sizeAfterKept(backlogs);
    while (!heads.isEmpty() && cap.rule().isExceededBy(rest) && !lost.reaches(QuotaCap.BATCH)) {
      List<Head> oldest = new ArrayList<>();
      Size read = Size.NONE;
      while (!heads.isEmpty() && cap.rule().isExceededBy(rest) && !read.reaches(QuotaCap.BATCH)) {
        Head head = heads.remove();
        oldest.add(head);
        read = read.plus(Size.of(head.message));
        rest = rest.minus(Size.of(head.message));
        if (head.scan.advance(oldest.size())) {
          heads.add(new Head(head.backlog, head.scan, head.scan.current()));
        }
      }
      // Counted after the read, so that what was consumed meanwhile costs no other message.
      lost = lost.plus(drop(cap, oldest, sizeAfterKept(backlogs)));
    }
    return lost;
  }

  /** Returns where each lane's scan begins, so that what consumers hold is not read again. */
  private long[] skipHeld(CappedBacklog backlog) throws IOException {
    Set<MessageIdentity> held = backlog.held();
    long[] after = new long[backlog.lanes()];
    List<Kept> still = new ArrayList<>();
    for (Kept each : kept.getOrDefault(backlog, List.of())) {
      Position at = each.position;
      LaneScan scan = backlog.scan(at.lane(), at.sequence() - 1);
      if (held.contains(each.id)) {
        still.add(each);
        after[at.lane()] = at.sequence();
      } else if (scan.advance(1) && scan.current().position().equals(at)) {
        break; // it waits, and was not consumed
      }
    }
    kept.put(backlog, still);
    return after;
  }

  /** Drops what it may of {@code oldest}, with which {@code size} begins, and keeps the rest. */
  private Size drop(QuotaCap cap, List<Head> oldest, Size size) throws Exception {
    Map<CappedBacklog, List<StoredMessage>> excess = new LinkedHashMap<>();
    Size rest = size;
    for (Head head : oldest) {
      long age = Math.abs(System.currentTimeMillis() - head.message.storedAtMillis());
      if (cap.rule().isExceededBy(rest)
          && (age > DISPATCH_MILLIS || !head.backlog.hasReadyConsumer())) {
        excess.computeIfAbsent(head.backlog, _ -> new ArrayList<>()).add(head.message);
      }
      rest = rest.minus(Size.of(head.message));
    }
    Set<StoredMessage> gone = Collections.newSetFromMap(new IdentityHashMap<>());
    for (var each : excess.entrySet()) {
      List<StoredMessage> dropped = each.getKey().drop(each.getValue(), cap.rule());
      cap.countDropped(dropped.size());
      gone.addAll(dropped);
    }
    for (Head head : oldest) {
      StoredMessage read = head.message;
      if (!gone.contains(read)) {
        kept.get(head.backlog)
            .add(new Kept(read.position(), read.identity().orElseThrow(), Size.of(read)));
      }
    }
    return gone.stream().map(Size::of).reduce(Size.NONE, Size::plus);
  }

  private Size sizeAfterKept(List<CappedBacklog> backlogs) throws IOException {
    Size size = Size.NONE;
    for (CappedBacklog backlog : backlogs) {
      size =
          size.plus(kept.get(backlog).stream().map(Kept::size).reduce(backlog.size(), Size::minus));
    }
    return size;
  }
}
