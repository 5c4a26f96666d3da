package io.levee.activemq.queue;

import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.UnreadMessages;
import io.levee.activemq.destination.UnreadScan;
import io.levee.activemq.schema.DetachedContent;
import io.levee.activemq.schema.DetachedContent.Layout;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.MessageEvaluationContext;

/**
 * One short read of a queue's backlog, which dispatches what it finds. A message goes straight to
 * its consumer: from the page, another consumer could take it before its own earlier ones.
 *
 * <p>A demand that is finding messages, or is near the end, gets a read of its own. The others
 * share one read of the whole backlog, the <em>sweep</em>. One that starts behind the sweep waits
 * for the next. So each is served within two reads, however many come and go.
 */
final class Pass {

  /** The queue's other consumers wait during a read. */
  private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** An idle group's owner is forgotten after 1,024 other groups, unless a pass looks it up. */
  private static final int READ_DISPATCHES = 128;

  private static final int FIRST_PAGE = 8;

  private final LeveeQueue queue;
  private final BacklogCursor backlog;
  private final QueueStoreAdapter store;
  private final UnreadMessages unread;
  private final long[] sweeps;
  private final long returns;
  private final Optional<Position> damaged;
  private List<Demand> demands;
  private long last;
  private long reached;
  private int dispatches;
  private boolean locked;
  private boolean unfinished;
  private boolean leftCached;
  private boolean dispatchedAny;

  /**
   * @param sweeps the position of each priority's sweep, which this moves
   * @param returns the {@link UnreadMessages#returns} that the demands know of
   * @param damaged the message at which its lane ends for now
   */
  Pass(
      LeveeQueue queue,
      BacklogCursor backlog,
      long[] sweeps,
      long returns,
      Optional<Position> damaged) {
    this.queue = queue;
    this.backlog = backlog;
    this.store = queue.stored;
    this.unread = backlog.unread;
    this.sweeps = sweeps;
    this.returns = returns;
    this.damaged = damaged;
  }

  /**
   * Returns whether a demand has read all messages. It goes on to a lower priority, and last to the
   * cache, only if it has reached the end of the higher one.
   */
  boolean run(List<Demand> all) throws Exception {
    demands = all;
    List<Demand> open = all;
    try {
      last = all.isEmpty() ? 0 : store.beginScan();
      for (int priority = UnreadMessages.HIGHEST_PRIORITY; priority >= 0; priority--) {
        if (!open.isEmpty() && unread.has(priority, true)) {
          open = readFairly(priority, open);
        }
      }
      offerCached(open);
    } finally {
      if (locked) {
        queue.paged.dispatchLock.unlock();
      }
    }
    if (unfinished) {
      queue.wake.run();
    } else if (!all.isEmpty() && last < unread.highest()) {
      queue.retry.request();
    }
    return !open.isEmpty();
  }

  boolean hasDispatched() {
    return dispatchedAny;
  }

  /** Whether no message of the cache was left there. */
  boolean leftNothing() {
    return !leftCached;
  }

  private List<Demand> readFairly(int priority, List<Demand> wanting) throws Exception {
    List<Demand> busy = new ArrayList<>();
    List<Demand> searching = new ArrayList<>();
    List<Demand> atEnd = new ArrayList<>();
    for (Demand each : wanting) {
      each.begin(priority);
      each.from = Math.min(unread.next(priority, true, each.from) - 1, Math.max(each.from, last));
      if (each.progress.isFinding() || last - each.from <= ScanProgress.NEAR) {
        busy.add(each);
      } else if (!each.isBridge) { // which sees only the head of the queue, as with a page
        searching.add(each);
      }
    }
    busy.sort(Comparator.comparingLong(each -> each.from));
    for (int first = 0, end = 1; first < busy.size(); end++) {
      if (end == busy.size() || busy.get(end).from - busy.get(first).from > ScanProgress.NEAR) {
        atEnd.addAll(read(priority, busy.subList(first, end), true));
        first = end;
      }
    }
    if (!searching.isEmpty()) {
      List<Demand> ahead =
          searching.stream().filter(each -> each.from >= sweeps[priority]).toList();
      atEnd.addAll(read(priority, ahead.isEmpty() ? searching : ahead, false));
      sweeps[priority] = reached;
      unfinished |= !ahead.isEmpty() && ahead.size() < searching.size();
    }
    return atEnd;
  }

  /**
   * Reads each message once for all of {@code wanting}, and returns those that reach the end.
   *
   * @param whileFinding whether a demand that has stopped finding leaves the rest to the sweep
   */
  private List<Demand> read(int priority, List<Demand> wanting, boolean whileFinding)
      throws Exception {
    int lane = PriorityBand.of(priority).lane();
    long end = damaged.filter(at -> at.lane() == lane).map(at -> at.sequence() - 1).orElse(last);
    List<Demand> open = new ArrayList<>(wanting);
    long start = System.nanoTime();
    dispatches = 0;
    reached = -1;
    UnreadScan scan = null;
    for (int count = 0, known = 0; !open.isEmpty(); count++) {
      if (open.size() != known) { // the rest may be further on
        known = open.size();
        long from = open.stream().mapToLong(each -> each.from).min().orElseThrow();
        if (from > reached) {
          reached = from;
          scan = new UnreadScan(store, priority, true, from, Math.min(end, last));
        }
      }
      if (!scan.advance(FIRST_PAGE + count)) {
        open.forEach(each -> each.progress.end(Math.min(end, last)));
        return end < last ? List.of() : open;
      }
      reached = scan.current().position().sequence();
      if (PriorityBand.servedPriority(scan.current()) == priority) {
        examine(scan.current(), open);
      }
      if (dispatches >= READ_DISPATCHES
          || System.nanoTime() - start > READ_NANOS
          || (whileFinding && dispatches == 0 && count > 2 * ScanProgress.NEAR)) {
        open.forEach(each -> each.progress.end(reached));
        unfinished = true;
        break;
      }
    }
    return List.of();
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
      if (demand.progress.examines(sequence, message.getGroupID()) && demand.matches(context)) {
        boolean settled = offer(demand, stored, message, headersOnly);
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
    } catch (IOException | RuntimeException unreadable) {
      return store.toJms(stored); // fails in the same way, and reports it
    }
  }

  /** Returns false if the demand has to meet this message again. */
  private boolean offer(Demand demand, StoredMessage stored, Message read, boolean headersOnly)
      throws Exception {
    String group = read.getGroupID();
    boolean mayDispatch = lock() && !demand.consumers.isEmpty();
    Optional<Subscription> consumer = demand.consumerFor(group);
    if (mayDispatch && consumer.isEmpty()) {
      return demand.progress.defer(group, stored.position().sequence());
    }
    demand.progress.found();
    List<Message> taken = new ArrayList<>(1);
    if (queue.paged.get(read.getMessageId()) != null) { // its earlier copy is just being removed
      queue.retry.request();
    } else if (mayDispatch && backlog.maySearchOn()) {
      queue.paged.locked(
          () -> backlog.takeUnread(stored, headersOnly ? null : read).ifPresent(taken::add));
    }
    for (Message message : taken) {
      dispatch(message, consumer.orElseThrow(), demand);
    }
    return !unread.contains(stored.position()); // or else freed memory wakes the queue
  }

  /** The cache has the newest messages, some of which may not be stored yet. */
  private void offerCached(List<Demand> atEnd) throws Exception {
    if (!backlog.hasCached()) {
      return;
    }
    List<MessageReference> cached = new ArrayList<>();
    boolean mayDispatch = !atEnd.isEmpty() && lock();
    queue.paged.locked(() -> {
      cached.addAll(backlog.cached());
      unfinished |= mayDispatch && (last < unread.highest() || returns != unread.returns());
    });
    for (MessageReference each : cached) {
      leftCached |=
          !(mayDispatch
              && last >= unread.highest()
              && returns == unread.returns()
              && offerCached(each, atEnd));
    }
  }

  private boolean offerCached(MessageReference message, List<Demand> atEnd) throws Exception {
    MessageEvaluationContext context = Demand.context(queue, message);
    for (Demand demand : atEnd) {
      Optional<Subscription> consumer =
          demand.consumers.isEmpty()
                  || demand.defers(message.getGroupID())
                  || !demand.matches(context)
              ? Optional.empty()
              : demand.consumerFor(message.getGroupID());
      if (consumer.isPresent()) {
        List<Message> taken = new ArrayList<>(1);
        queue.paged.locked(() -> backlog.takeCached(message.getMessageId()).ifPresent(taken::add));
        for (Message own : taken) {
          dispatch(own, consumer.get(), demand);
        }
        return !taken.isEmpty();
      }
    }
    return false;
  }

  private void dispatch(Message message, Subscription consumer, Demand demand) throws Exception {
    queue.dispatch(message, consumer);
    dispatches++;
    dispatchedAny = true;
    demand.consumers.removeIf(each -> !queue.hasRoom(each));
  }

  /**
   * From the first match on, no consumer may come or go. Returns false if the pass may have missed
   * an earlier message, which has come back meanwhile.
   */
  private boolean lock() throws Exception {
    if (!locked) {
      queue.paged.dispatchLock.lock();
      locked = true;
      dropFullConsumers();
      if (queue.paged.page().hasRedeliveries()) { // they go first
        queue.dispatchPage();
        dropFullConsumers();
      }
    }
    boolean current = backlog.isSearching() && returns == unread.returns();
    unfinished |= !current;
    return current;
  }

  private void dropFullConsumers() {
    demands.forEach(demand -> demand.consumers.removeIf(each -> !queue.hasRoom(each)));
  }
}
