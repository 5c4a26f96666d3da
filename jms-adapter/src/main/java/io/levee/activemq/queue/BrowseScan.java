package io.levee.activemq.queue;

import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.DestinationInfo;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.util.BitSet;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.cursors.FilePendingMessageCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.store.PList;

/**
 * Returns a copy of each message that a queue had when the scan began, by priority and then by age.
 * Persistent messages come from the store, wherever else they are. For one thread at a time.
 */
final class BrowseScan {

  /** Small, because a stalled browser keeps its page. */
  private static final long PAGE_BYTES = 128 << 10;

  private static final int DEFAULT = jakarta.jms.Message.DEFAULT_PRIORITY;

  private record Place(int priority, long sequence) {}

  private static final Comparator<Place> ORDER =
      Comparator.comparingInt(Place::priority).reversed().thenComparingLong(Place::sequence);

  /** The size of a large message of this queue, as far as it is known. */
  final long largeBytes;

  /** The most that a browse may keep in the heap at once, plus one message. */
  final long maxBytes;

  boolean metExpired;

  private final BrokerService broker;
  private final LeveeQueue queue;
  private final QueueStoreAdapter store;
  private final long lastStored;
  private final long endOfSends;

  /** A lane is read once for its highest priority, and again for each other one that it has. */
  private final BitSet passes = BitSet.valueOf(new long[] {1 << 9 | 1 << DEFAULT | 1 << 3});

  private int priority = 9;
  private LaneScan lane;
  private Message stored;

  /** The next non-persistent messages. If the collector takes them, they are gathered again. */
  private SoftReference<NavigableSet<Message>> round = new SoftReference<>(null);

  private Place lastUnstored = new Place(Integer.MAX_VALUE, 0);
  private Place endOfRound;
  private long roundBytes;

  BrowseScan(LeveeQueue queue) throws IOException {
    this.queue = queue;
    this.store = queue.stored;
    broker = queue.createConnectionContext().getBroker().getBrokerService();
    long limit = broker.getSystemUsage().getMemoryUsage().getLimit();
    maxBytes = Math.min(limit > 0 ? limit : Long.MAX_VALUE, Runtime.getRuntime().maxMemory() / 8);
    Optional<DestinationInfo> found = store.info(); // which waits, so that the pages need not
    lastStored = found.map(DestinationInfo::lastSequence).orElse(0L);
    endOfSends = queue.nextSequence();
    largeBytes =
        Math.max(
            queue.getDestinationStatistics().getMessageSize().getMaxSize(),
            found.map(all -> all.messageBytes() / Math.max(1, all.messageCount())).orElse(0L));
  }

  /** Returns null at the end. */
  Message next() throws IOException {
    for (Message message = nextOfEither(); message != null; message = nextOfEither()) {
      MessageReference live = queue.paged.get(message.getMessageId());
      if (live instanceof QueueMessageReference own && own.isAcked()) {
        continue; // in a transaction that is still open
      }
      if ((live == null ? message : live).isExpired()) {
        metExpired = true;
        continue;
      }
      if (live != null) {
        message.setRedeliveryCounter(live.getRedeliveryCounter());
      } else if (queue.getMessages() instanceof BacklogCursor backlog) {
        backlog.restoreCounter(message);
      }
      message.setRegionDestination(queue);
      message.getMessageId().setDataLocator(DestinationStore.BROWSED);
      return message;
    }
    return null;
  }

  private Message nextOfEither() throws IOException {
    Message next = stored == null ? nextStored() : stored;
    NavigableSet<Message> unstored = unstored();
    if (unstored.isEmpty()
        || (next != null && ORDER.compare(place(next, priority), place(unstored.first())) < 0)) {
      stored = null;
      return next;
    }
    stored = next;
    lastUnstored = place(unstored.first());
    return unstored.removeFirst().copy();
  }

  private Message nextStored() throws IOException {
    for (; priority >= 0; priority = passes.previousSetBit(priority - 1), lane = null) {
      lane = lane == null ? new LaneScan(this::page, PriorityBand.of(priority).lane(), 0) : lane;
      while (lane.advance(Integer.MAX_VALUE)
          && lane.current().position().sequence() <= lastStored) {
        int pass = PriorityBand.servedPriority(lane.current());
        passes.set(pass);
        Message message = pass == priority ? store.toJms(lane.current()).orElse(null) : null;
        if (message != null && !store.acks().awaitsLetter(lane.current().position())) {
          return message;
        }
      }
    }
    return null;
  }

  private Page<StoredMessage> page(PageRequest next) throws IOException {
    return store.stalePage(
        new PageRequest(next.lane(), next.afterSequence(), next.limit(), PAGE_BYTES));
  }

  /** Empty at the end. The cursor's order is not stable, so each round reads all of it. */
  private NavigableSet<Message> unstored() throws IOException {
    NavigableSet<Message> known = round.get();
    if (known != null && (!known.isEmpty() || endOfRound == null)) {
      return known;
    }
    NavigableSet<Message> next = new TreeSet<>(Comparator.comparing(this::place, ORDER));
    endOfRound = null;
    roundBytes = 0;
    Consumer<MessageReference> offer = each -> offer(each, next);
    if (queue.paged.unstoredPart() instanceof FilePendingMessageCursor file
        && readSpilled(file, offer)) {
      // Afterwards and under the lock, to meet those that are leaving the cursor meanwhile.
      queue.paged.locked(() -> queue.paged.all().forEach(offer));
    } else {
      queue.forEachUnstored(offer);
    }
    round = new SoftReference<>(next);
    return next;
  }

  private void offer(MessageReference each, NavigableSet<Message> next) {
    if (!LeveeQueue.isUnstored(each, endOfSends)) {
      return;
    }
    Message message = each.getMessage();
    if (ORDER.compare(place(message), lastUnstored) > 0
        && (endOfRound == null || ORDER.compare(place(message), endOfRound) < 0)
        && next.add(message)) {
      roundBytes += message.getSize();
      while (roundBytes > maxBytes && next.size() > 1) {
        endOfRound = place(next.last());
        roundBytes -= next.removeLast().getSize();
      }
    }
  }

  /**
   * Reads the temporary store without the queue's lock. Returns false if the messages are in memory
   * instead, or if some could not be read, which the cursor then reports.
   */
  private boolean readSpilled(FilePendingMessageCursor cursor, Consumer<MessageReference> offer)
      throws IOException {
    long size;
    synchronized (cursor) { // or it may have spilled only a part
      size = cursor.isEmpty() ? 0 : cursor.getDiskList().size();
    }
    if (size == 0) {
      return false;
    }
    OpenWireFormat format = new OpenWireFormat(broker.getStoreOpenWireVersion());
    PList list = cursor.getDiskList();
    synchronized (BrowseScan.class) { // one round at a time, because the broker does not count it
      long read = 0;
      PList.PListIterator entries = list.iterator();
      try {
        for (; read < size && entries.hasNext(); read++) {
          offer.accept((Message) format.unmarshal(entries.next().getByteSequence()));
        }
      } finally {
        entries.release();
      }
      return read >= Math.min(size, list.size());
    }
  }

  private Place place(Message unstored) {
    return place(unstored, queue.isPrioritizedMessages() ? unstored.getPriority() : DEFAULT);
  }

  private static Place place(Message message, int priority) {
    return new Place(priority, message.getMessageId().getBrokerSequenceId());
  }
}
