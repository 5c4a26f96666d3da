package io.levee.activemq.lookahead;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.ReadPause;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.Shortcut;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import io.levee.store.DestinationInfo;
import io.levee.store.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.cursors.QueueDispatchPendingList;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.slf4j.Logger;

/**
 * Finds messages in a queue's backlog for the consumers that get nothing from its page. ActiveMQ
 * dispatches only from the page, and reads no further while that is full.
 *
 * <p>After each dispatch that has left a consumer with room and without a message, a {@link Pass}
 * reads the store in order. It continues where the consumer's {@link SelectorScan} has stopped, and
 * takes the matches out of the {@link Backlog}. A consumer that has read to the end gets a new
 * message from its producer's thread. Guarded by the monitor that the queue pages under.
 */
public final class Lookahead implements Shortcut {

  /** The queue's own paging and dispatch. */
  public interface Dispatch {
    void run() throws Exception;
  }

  /** The queue's own assignment of message groups. */
  public interface Groups {
    void assign(Subscription consumer, QueueMessageReference message) throws Exception;
  }

  private static final Logger LOG = PlainLogger.of(Lookahead.class);

  /** Limits the selections without a consumer to 1,024, or fewer if they have deferred groups. */
  private static final int MAX_IDLE_WEIGHT = 16_384;

  private static final long RETRY_MILLIS = 100;

  private final Queue queue;
  private final Object paging;
  private final QueueStoreAdapter store;
  private final Groups groups;
  private final QueueDispatchPendingList page = new QueuePage(() -> this.started);
  private final ReadPause pause = new ReadPause();
  private final AtomicBoolean retryIsPending = new AtomicBoolean();

  /** The least recently used one is first. */
  private final Map<SelectorScan.Key, SelectorScan> selections =
      new LinkedHashMap<>(16, 0.75f, true);

  private volatile boolean started;
  private boolean running;
  private int purges;
  private long epoch;
  private volatile long lastVisible;
  private volatile long unstoredAtLastVisible;

  /** The demands that the last pass has left at the end of the queue. */
  private volatile List<Demand> atEnd = List.of();

  public Lookahead(Queue queue, Object paging, QueueStoreAdapter store, Groups groups) {
    this.queue = queue;
    this.paging = paging;
    this.store = store;
    this.groups = groups;
  }

  /** The list in which the queue must keep the messages that wait for a consumer. */
  public QueueDispatchPendingList page() {
    return page;
  }

  /**
   * Runs {@code dispatch}, and then looks ahead for the consumers that it has left out.
   *
   * @param forced whether it pages in although the page is full
   */
  public void after(boolean forced, Dispatch dispatch) throws Exception {
    if (running) { // a consumer in this JVM has answered on the thread of a pass
      wake();
      return;
    }
    if (!(queue.getMessages() instanceof StoreQueueCursor cursor)) {
      dispatch.run();
      return;
    }
    List<Subscription> rejecting = forced || !started ? List.of() : rejectingPage();
    if (!rejecting.isEmpty() && !cursor.getPersistent().isEmpty() && !pause.isActive()) {
      serve(rejecting, cursor);
      return;
    }
    atEnd = List.of();
    int waiting = page.size();
    int unpaged = cursor.getPersistent().size();
    Map<Subscription, Long> before = waiting == 0 ? Map.of() : dispatchCounts();
    dispatch.run();
    if (page.isEmpty()) {
      if (unpaged > 0) {
        afterWholePage(cursor, unpaged);
      }
      return;
    }
    List<Subscription> withRoom = withRoom(queue);
    if (withRoom.isEmpty()) {
      return;
    }
    if (cursor.getPersistent().isEmpty()) {
      selections.clear();
      return;
    }
    boolean blocked = page.size() >= queue.getMaxPageSize() || !cursor.getPersistent().hasSpace();
    List<Subscription> starved =
        withRoom.stream()
            .filter(each -> before.getOrDefault(each, -1L) == each.getEnqueueCounter())
            .toList();
    if (blocked ? starved.size() < withRoom.size() : page.size() != waiting) {
      wake(); // ActiveMQ would wait for an acknowledgement
    }
    if (blocked && !starved.isEmpty() && !pause.isActive()) {
      serve(starved, cursor);
    }
  }

  /**
   * Returns the consumers with room if a dispatch would only offer them a full page in vain, and
   * otherwise none. That offer evaluates each selector for each message, after every send.
   */
  private List<Subscription> rejectingPage() {
    Lock lock = CursorMembers.dispatchLock(queue);
    lock.lock();
    try {
      List<Subscription> withRoom = withRoom(queue);
      // A dispatch also reports slow consumers, and serves those that withRoom leaves out.
      long others =
          queue.getConsumers().stream()
              .filter(each -> !each.isBrowser() && !(each.isFull() && each.isSlowConsumer()))
              .count();
      return !withRoom.isEmpty()
              && withRoom.size() == others
              && page.size() >= queue.getMaxPageSize()
              && withRoom.stream().allMatch(this::rejectsPage)
          ? withRoom
          : List.of();
    } finally {
      lock.unlock();
    }
  }

  private boolean rejectsPage(Subscription consumer) {
    SelectorScan.Key key = SelectorScan.Key.of(consumer);
    SelectorScan selection = selections.get(key);
    if (selection == null || key.consumer() != null) { // an authorization can change
      return false;
    }
    for (String group : selection.groupsIn(queue, consumer)) {
      ConsumerId owner = group == null ? null : queue.getMessageGroupOwners().get(group);
      if (owner == null || owner.equals(consumer.getConsumerInfo().getConsumerId())) {
        return false;
      }
    }
    return true;
  }

  /** The consumers have taken all that was paged in, out of {@code unpaged} stored messages. */
  private void afterWholePage(StoreQueueCursor cursor, int unpaged) throws Exception {
    int left = cursor.getPersistent().size();
    List<Subscription> withRoom = left == 0 ? List.of() : withRoom(queue);
    if (withRoom.isEmpty()) {
      return;
    }
    if (left < unpaged) {
      wake(); // ActiveMQ would wait for an acknowledgement, and a batch consumer for more messages
      return;
    }
    boolean filledByOthers =
        queue.getMemoryUsage().getUsage() > 0 && !cursor.getPersistent().hasSpace();
    if (!filledByOthers || pause.isActive()) {
      return;
    }
    List<Subscription> stuck =
        withRoom.stream().filter(each -> Backlog.mayPassMark(queue, each)).toList();
    if (!stuck.isEmpty()) {
      serve(stuck, cursor);
    }
  }

  private Map<Subscription, Long> dispatchCounts() {
    return withRoom(queue).stream()
        .collect(Collectors.toMap(each -> each, Subscription::getEnqueueCounter, Math::max));
  }

  /** Leaves out network bridges, whose filter can accept a message that it has rejected before. */
  static List<Subscription> withRoom(Queue queue) {
    if (queue.isDispatchPaused()) {
      return List.of();
    }
    Subscription exclusive = CursorMembers.exclusiveConsumer(queue);
    return queue.getConsumers().stream()
        .filter(each -> !each.isFull() && !each.isBrowser())
        .filter(each -> exclusive == null || exclusive.equals(each))
        .filter(each -> each.getConsumerInfo().getAdditionalPredicate() == null)
        .toList();
  }

  private void serve(List<Subscription> starved, StoreQueueCursor cursor) throws Exception {
    OptionalLong now = store.cursor().epoch();
    if (now.isEmpty()) {
      atEnd = List.of();
      retryLater();
      return;
    }
    if (now.getAsLong() != epoch) { // a message has returned to the part that was read
      epoch = now.getAsLong();
      selections.clear();
    }
    if (!started) {
      started = true;
      store.setShortcut(this);
    }
    running = true;
    List<Demand> ended = List.of();
    try {
      store.forgetConsumed();
      Pass pass = pass(cursor, lastVisible());
      List<Demand> read = pass.run(demands(starved));
      if (pass.unfinished) { // a producer would wait for the next pass
        wake();
      } else {
        ended = read;
        if (pass.postponed) {
          retryLater();
        }
      }
    } catch (DamagedMessageException e) {
      pause.begin(this, e, this::wake);
    } catch (IOException | SuppressReplyException e) {
      if (!store.gate().endsWithReopening(e)) {
        throw e;
      }
      LOG.debug("Cannot look ahead in {} until the store is reopened", store, e);
    } finally {
      atEnd = ended;
      running = false;
    }
  }

  private Pass pass(StoreQueueCursor cursor, long last) {
    return new Pass(queue, store, new Backlog(queue, store, cursor), groups, epoch, last);
  }

  /**
   * Runs {@code purge}, which removes as many messages as the queue has counted. One that a
   * consumer has and the queue has yet to count would take the place of the backlog's last.
   */
  public void withoutShortcut(Dispatch purge) throws Exception {
    synchronized (paging) {
      purges++;
    }
    try {
      if (started) {
        PrivateMembers.updateCursor(queue);
      }
      purge.run();
    } finally {
      synchronized (paging) {
        purges--;
      }
    }
  }

  @Override
  public boolean isWanted(Message message) {
    // With these, the queue must store a message, or changes it, before a consumer has it.
    return !queue.isPersistJMSRedelivered()
        && !queue.isReduceMemoryFootprint()
        && demandFor(message, 0).isPresent();
  }

  /**
   * Is empty if the queue has another message that no pass has examined.
   *
   * @param sequence that of {@code message}, or 0 if it is not stored
   */
  private Optional<Demand> demandFor(Message message, long sequence) {
    List<Demand> waiting = atEnd;
    if (waiting.isEmpty()
        || store.lastKnownSequence() > (sequence == lastVisible + 1 ? sequence : lastVisible)
        || store.unstoredSends() != unstoredAtLastVisible) {
      return Optional.empty();
    }
    MessageEvaluationContext context = Demand.context(queue, message);
    return waiting.stream()
        .filter(each -> each.matches(context) && each.shortcutFor(message.getGroupID()).isPresent())
        .findFirst();
  }

  @Override
  public boolean dispatch(Message message, CompletableFuture<Position> position, Acceptance send)
      throws IOException {
    long sequence = position.isDone() ? position.join().sequence() : 0;
    if (sequence > 0 && demandFor(message, sequence).isEmpty()) {
      return false; // without waiting for the monitor
    }
    synchronized (paging) {
      Optional<Demand> demand =
          running || purges > 0 ? Optional.empty() : demandFor(message, sequence);
      if (demand.isEmpty() || store.cursor().epoch().orElse(-1) != epoch) {
        return false;
      }
      try {
        Pass pass = pass((StoreQueueCursor) queue.getMessages(), lastVisible);
        boolean dispatched = pass.dispatchNew(demand.get(), message, position, send);
        if (dispatched && sequence == lastVisible + 1) {
          pass.skipNext(atEnd);
        }
        return dispatched;
      } catch (IOException | RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new IOException("Cannot dispatch " + message.getMessageId() + " from " + store, e);
      }
    }
  }

  /** Asks the store only after a send, because a read waits for the queue's pending writes. */
  private long lastVisible() throws IOException {
    long unstored = store.unstoredSends();
    long announced = store.lastKnownSequence();
    if (announced > lastVisible || unstored != unstoredAtLastVisible) {
      lastVisible =
          store
              .read(open -> open.find(store.storeDestination()))
              .map(DestinationInfo::lastSequence)
              .orElse(announced);
      unstoredAtLastVisible = unstored;
      if (announced > lastVisible) { // the announcement precedes the end of the commit
        retryLater();
      }
    }
    return lastVisible;
  }

  private List<Demand> demands(List<Subscription> starved) {
    int known = selections.size();
    List<Demand> demands = new ArrayList<>();
    starved.stream()
        .collect(
            Collectors.groupingBy(SelectorScan.Key::of, LinkedHashMap::new, Collectors.toList()))
        .forEach((key, consumers) ->
            demands.add(
                new Demand(queue, selections.computeIfAbsent(key, SelectorScan::new), consumers)));
    if (selections.size() > known) {
      forgetIdle();
    }
    return demands;
  }

  private void forgetIdle() {
    Set<SelectorScan.Key> used =
        queue.getConsumers().stream().map(SelectorScan.Key::of).collect(Collectors.toSet());
    int weight = 0;
    for (var each : List.copyOf(selections.entrySet()).reversed()) {
      if (!used.contains(each.getKey())) {
        weight += each.getValue().weight();
        if (weight > MAX_IDLE_WEIGHT) {
          selections.remove(each.getKey());
        }
      }
    }
  }

  private void retryLater() {
    if (retryIsPending.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS)
          .execute(() -> {
            retryIsPending.set(false);
            wake();
          });
    }
  }

  /** Unlike {@code wakeup()}, this never dispatches on the calling thread. */
  private void wake() {
    queue.onUsageChanged(queue.getMemoryUsage(), 100, 99);
  }
}
