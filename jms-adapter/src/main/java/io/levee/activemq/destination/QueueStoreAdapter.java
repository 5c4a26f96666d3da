package io.levee.activemq.destination;

import io.levee.activemq.limit.Pager;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.ListenableFuture;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.usage.MemoryUsage;

/**
 * The message store of one queue. It announces each new message to the queue in sequence order, and
 * reads only the {@link UnreadMessages}.
 */
public final class QueueStoreAdapter extends DestinationStore {

  /** The broker's side of a queue. */
  public interface Reader {

    /**
     * Moves the announced messages into the queue. It does that itself only at the end of a send,
     * which is too early for a later commit. The committing thread must not wait for its locks.
     */
    void addAnnounced() throws ReflectiveOperationException;
  }

  private final UnreadMessages unread;
  private final long sequenceAtStart;
  private Function<Queue, Reader> readers;
  private volatile Reader reader;
  private volatile long lastVisible;

  QueueStoreAdapter(ActiveMQQueue queue, DestinationInfo declared, StoreSession session) {
    super(queue, declared, session);
    unread = session.unread().open(declared.id());
    sequenceAtStart = declared.lastSequence();
  }

  /** Names what to do with the queue after it has chosen its cursor, and before it uses that. */
  public void attachWith(Function<Queue, Reader> attach) {
    readers = attach;
  }

  /** The only call that a queue of any destination factory makes at that time. */
  @Override
  public void setMemoryUsage(MemoryUsage usage) {
    super.setMemoryUsage(usage);
    if (indexListener instanceof Queue queue) {
      reader = readers.apply(queue);
    }
  }

  @Override
  void addAnnounced() throws ReflectiveOperationException {
    reader.addAnnounced();
  }

  /** Waits for earlier sends and acknowledgements. Empty once the queue is removed. */
  public Optional<DestinationInfo> info() throws IOException {
    return read(store -> store.find(storeDestination()));
  }

  public UnreadMessages unread() {
    return unread;
  }

  /** A queue without priorities uses one band, so that the setting may change between starts. */
  @Override
  public int laneOf(Message message) {
    return isPrioritizedMessages()
        ? PriorityBand.of(message.getPriority()).lane()
        : PriorityBand.DEFAULT.lane();
  }

  @Override
  public ListenableFuture<Object> asyncAddQueueMessage(
      ConnectionContext context, Message message, boolean canOptimizeHint) throws IOException {
    return asyncAddQueueMessage(context, message);
  }

  /** The queue calls this instead of {@link #addMessage} while its cache is on. */
  @Override
  public ListenableFuture<Object> asyncAddQueueMessage(ConnectionContext context, Message message)
      throws IOException {
    Optional<PendingSend> pending =
        sends().send(context, message, SendPath.Dispatch.FROM_CACHE, tx -> {});
    return pending.isPresent() ? pending.get() : FUTURE;
  }

  /** Makes all stored messages unread. Call before the queue gets a send. */
  public void startWithBacklog() throws IOException {
    long last = read(this::lastSequence);
    int count = getMessageCount();
    unread.startAfter(count == 0 ? last : 0);
    unread.addUpTo(last, count);
  }

  /**
   * Returns the sequence up to which a scan may read now. A message is announced just before the
   * store shows it, so the caller has to come back while {@link UnreadMessages#highest} is higher.
   */
  public long beginScan() throws IOException {
    long highest = unread.highest();
    if (highest > lastVisible) {
      lastVisible = gate().call(this::lastSequence);
    }
    if (highest > lastVisible) {
      lastVisible = read(this::lastSequence); // waits for the queue's pending writes
    }
    long last = Math.min(highest, lastVisible);
    unread.beginScan(last);
    return last;
  }

  private long lastSequence(MessageStore store) {
    return store.find(storeDestination()).map(DestinationInfo::lastSequence).orElse(0L);
  }

  /**
   * Passes unread messages to {@code listener}, the highest priority first.
   *
   * @param last the result of {@link #beginScan}
   * @param mayRead whether to go on with a priority
   */
  public void readUnread(int max, long last, IntPredicate mayRead, MessageRecoveryListener listener)
      throws Exception {
    int left = max;
    for (int priority = UnreadMessages.HIGHEST_PRIORITY; priority >= 0 && left > 0; priority--) {
      if (!unread.has(priority, false)) {
        continue;
      }
      if (!mayRead.test(priority)) {
        return;
      }
      UnreadScan scan = new UnreadScan(this, priority, false, 0, last);
      while (left > 0 && scan.advance(left)) {
        left -= handOut(scan.current(), listener) ? 1 : 0;
        unread.remove(scan.current().position());
        left = listener.canRecoveryNextMessage() ? left : 0;
      }
    }
  }

  /** Serves a reader that does not tell which messages it has, such as a VM or file cursor. */
  @Override
  public void recoverNextMessages(int maxReturned, MessageRecoveryListener listener)
      throws Exception {
    unread.addUpTo(read(this::lastSequence), 0);
    readUnread(maxReturned, beginScan(), _ -> true, listener);
  }

  @Override
  public void resetBatching() {
    unread.startAfter(0);
  }

  /** A duplicate has no sequence, and its negative value must not mean the head of the queue. */
  @Override
  public void setBatch(MessageId last) {
    if (last.getFutureOrSequenceLong() instanceof Long sequence && sequence >= 0) {
      unread.startAfter(sequence);
    }
  }

  @Override
  protected Pager pager(MessageRecoveryListener listener) {
    return listener instanceof Pager pager ? pager : null;
  }

  /** The highest sequence that the queue has counted, or has been told of. */
  public long lastKnownSequence() {
    return Math.max(sequenceAtStart, Math.max(sends().lastAnnounced(), unread.highest()));
  }

  /** Queues ignore the type, and the broker's enum has no value for another store. */
  @Override
  public StoreType getType() {
    return StoreType.KAHADB;
  }
}
