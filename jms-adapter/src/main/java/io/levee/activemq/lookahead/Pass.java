package io.levee.activemq.lookahead;

import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.Shortcut;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.schema.DetachedContent;
import io.levee.activemq.schema.DetachedContent.Layout;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.MessageEvaluationContext;

/**
 * One short read of a queue's backlog, which dispatches what it finds. A message goes straight to
 * its consumer: from the page, another consumer could take it before its own earlier ones.
 */
final class Pass {

  private static final int[] ALL_PRIORITIES = {9, 8, 7, 6, 5, 4, 3, 2, 1, 0};
  private static final int[] DEFAULT_PRIORITY = {4};

  /** The queue's other consumers wait during a read. */
  private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** An idle group's owner is forgotten after 1,024 other groups, unless a pass looks it up. */
  private static final int READ_DISPATCHES = 128;

  /** A demand within this many messages of the end does not wait for one that is far from it. */
  private static final int NEAR = 1_000;

  private static final int FIRST_PAGE = 8;

  private final Queue queue;
  private final QueueStoreAdapter store;
  private final Backlog backlog;
  private final Lookahead.Groups groups;
  private final long epoch;
  private final long last;
  private final Lock dispatchLock;
  private boolean locked;
  private List<Demand> demands;
  private int dispatches;

  /** Whether a read was cut short, so that the next pass should follow at once. */
  boolean unfinished;

  /** Whether a message could not be paged in, and nothing may wake the queue when it can. */
  boolean postponed;

  /** Reads up to the sequence {@code last}, which must be visible. */
  Pass(
      Queue queue,
      QueueStoreAdapter store,
      Backlog backlog,
      Lookahead.Groups groups,
      long epoch,
      long last) {
    this.queue = queue;
    this.store = store;
    this.backlog = backlog;
    this.groups = groups;
    this.epoch = epoch;
    this.last = last;
    this.dispatchLock = CursorMembers.dispatchLock(queue);
  }

  /**
   * Returns the demands that have read all messages. A demand goes on to a lower priority only if
   * it has reached the end of the higher one.
   */
  List<Demand> run(List<Demand> all) throws Exception {
    demands = all;
    try {
      List<Demand> open = all;
      for (int priority : priorities()) {
        open.forEach(each -> each.begin(priority));
        List<Demand> near = open.stream().filter(each -> last - each.from <= NEAR).toList();
        List<Demand> far = open.stream().filter(each -> last - each.from > NEAR).toList();
        open = new ArrayList<>(read(priority, near));
        open.addAll(read(priority, far));
      }
      return open;
    } finally {
      unlock();
    }
  }

  /**
   * In place of {@link #run}, dispatches a message that the cursor lacks, if {@code demand} has no
   * earlier one. See {@link Shortcut#dispatch}.
   */
  boolean dispatchNew(
      Demand demand,
      Message message,
      CompletableFuture<Position> position,
      Shortcut.Acceptance send)
      throws Exception {
    demands = List.of(demand);
    try {
      lock();
      String group = message.getGroupID();
      for (int priority : priorities()) {
        if (!demand.hasRead(priority, last) || !demand.progress.needs(Long.MAX_VALUE, group)) {
          return false;
        }
      }
      Optional<Subscription> consumer = demand.shortcutFor(group);
      if (consumer.isEmpty() || demand.waitsInPage(null) || demand.waitsInPage(group)) {
        return false;
      }
      Optional<Backlog.Taken> taken = backlog.takeNew(message, position, send);
      if (taken.isPresent()) {
        dispatch(taken.get(), consumer.get(), demand);
      }
      return taken.isPresent();
    } finally {
      unlock();
    }
  }

  /** Spares the next pass the read of the message after {@code last}, which a consumer has. */
  void skipNext(List<Demand> atEnd) {
    for (Demand demand : atEnd) {
      for (int priority : priorities()) {
        if (demand.hasRead(priority, last)) {
          demand.progress.end(last + 1);
        }
      }
    }
  }

  private int[] priorities() {
    return store.usesOtherBands() ? ALL_PRIORITIES : DEFAULT_PRIORITY;
  }

  /** Reads each message once for all of {@code wanting}, and returns those that reach the end. */
  private List<Demand> read(int priority, List<Demand> wanting) throws Exception {
    List<Demand> open = new ArrayList<>(wanting);
    long start = System.nanoTime();
    dispatches = 0;
    long reached = -1;
    LaneScan scan = null;
    for (int count = 0, known = 0; !open.isEmpty(); count++) {
      if (open.size() != known) { // the rest may be further on
        known = open.size();
        long from = open.stream().mapToLong(each -> each.from).min().orElseThrow();
        if (from > reached) {
          reached = from;
          // The backlog knows what has left it, and each wait would cost a producer's sync.
          scan = new LaneScan(store::stalePage, PriorityBand.of(priority).lane(), from);
        }
      }
      if (reached >= last
          || !scan.advance(FIRST_PAGE + count)
          || scan.current().position().sequence() > last) {
        open.forEach(each -> each.progress.end(last));
        return List.copyOf(open);
      }
      reached = scan.current().position().sequence();
      if (priority(scan.current()) == priority) {
        examine(scan.current(), open);
      }
      if (dispatches >= READ_DISPATCHES || System.nanoTime() - start > READ_NANOS) {
        for (Demand each : open) {
          each.progress.end(reached);
        }
        unfinished = true;
        break;
      }
    }
    return List.of();
  }

  /** The middle lane also has the messages that were stored while priorities were off. */
  private static int priority(StoredMessage stored) {
    return switch (PriorityBand.SERVED[stored.position().lane()]) {
      case HIGH -> Math.clamp(JmsMessages.priority(stored), 5, 9);
      case DEFAULT -> 4;
      case LOW -> Math.clamp(JmsMessages.priority(stored), 0, 3);
    };
  }

  /** Removes from {@code open} the demands that must not read on. */
  private void examine(StoredMessage stored, List<Demand> open) throws Exception {
    boolean headersOnly =
        stored.body().isEmpty()
            && open.stream().noneMatch(each -> each.readsBodies)
            && DetachedContent.layout(stored.header(), stored.bodySize()) == Layout.CONTENT_IN_BODY;
    Message message = (headersOnly ? headers(stored) : store.toJms(stored)).orElse(null);
    if (message == null) {
      return;
    }
    message.setRegionDestination(queue);
    MessageEvaluationContext context = Demand.context(queue, message);
    long sequence = stored.position().sequence();
    int before = dispatches;
    for (int i = 0; i < open.size() && dispatches == before; i++) {
      Demand demand = open.get(i);
      if (demand.progress.needs(sequence, message.getGroupID()) && demand.matches(context)) {
        long bytes = message.getSize() + (headersOnly ? stored.bodySize() : 0);
        boolean settled = offer(demand, message, stored, bytes);
        if (!settled || demand.consumers.isEmpty()) {
          demand.progress.end(settled ? sequence : sequence - 1);
          open.remove(i--);
        }
      }
    }
  }

  /** Returns a message without its body, which is stored separately and may be large. */
  private Optional<Message> headers(StoredMessage stored) throws IOException {
    try {
      return Optional.of(
          new DetachedContent(store.session().messages()).unmarshal(stored.header()));
    } catch (IOException | RuntimeException damaged) {
      return store.toJms(stored); // fails in the same way, and reports it
    }
  }

  /** Returns false if the demand has to meet this message again. */
  private boolean offer(Demand demand, Message message, StoredMessage stored, long bytes)
      throws Exception {
    lock();
    if (demand.consumers.isEmpty() || demand.waitsInPage(null)) {
      return false;
    }
    String group = message.getGroupID();
    Optional<Subscription> consumer = demand.consumerFor(group);
    if (consumer.isEmpty() || demand.waitsInPage(group)) {
      return demand.progress.defer(group, stored.position().sequence());
    }
    Backlog.Result result =
        backlog.take(stored, message.getMessageId(), bytes, epoch, consumer.get());
    if (result instanceof Backlog.Taken taken) {
      dispatch(taken, consumer.get(), demand);
    }
    postponed |= result == Backlog.Missed.NOT_YET;
    return result != Backlog.Missed.NOT_YET;
  }

  private void dispatch(Backlog.Taken taken, Subscription consumer, Demand demand)
      throws Exception {
    groups.assign(consumer, taken.message());
    consumer.add(taken.message());
    dispatches++;
    demand.consumers.removeIf(Subscription::isFull);
  }

  private void unlock() {
    if (locked) {
      dispatchLock.unlock();
    }
  }

  /** From the first match on, no consumer may come or go, and no message may enter the page. */
  private void lock() {
    if (!locked) {
      dispatchLock.lock();
      locked = true;
      Set<Subscription> withRoom = new HashSet<>(Lookahead.withRoom(queue));
      demands.forEach(each -> each.consumers.retainAll(withRoom));
    }
  }
}
