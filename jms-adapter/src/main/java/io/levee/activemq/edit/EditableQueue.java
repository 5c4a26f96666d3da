package io.levee.activemq.edit;

import io.levee.activemq.cursor.LaneScan;
import io.levee.activemq.edit.QueueClaims.Action;
import io.levee.activemq.memory.BudgetedQueue;
import io.levee.activemq.queue.QueueStoreAdapter;
import io.levee.activemq.reflect.CursorMembers;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.DestinationInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.MessageReferenceFilter;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.util.BrokerSupport;

/**
 * A queue whose JMX operations reach each of its messages once. ActiveMQ's own loops end where the
 * memory does, and its copy repeats and recounts every earlier page. What happens to one message is
 * still ActiveMQ's code.
 */
final class EditableQueue extends BudgetedQueue {

  private final QueueStoreAdapter stored;

  EditableQueue(
      BrokerService broker,
      ActiveMQDestination name,
      QueueStoreAdapter stored,
      DestinationStatistics all)
      throws Exception {
    super(broker, name, stored, all);
    this.stored = stored;
  }

  @Override
  public int copyMatchingMessages(
      ConnectionContext context, MessageReferenceFilter filter, ActiveMQDestination to, int max)
      throws Exception {
    Action copy = message -> BrokerSupport.resend(context, message.getMessage(), to);
    return destination.equals(to) ? 0 : new Walk(context, filter, max, copy, false).run();
  }

  @Override
  public int moveMatchingMessagesTo(
      ConnectionContext context, MessageReferenceFilter filter, ActiveMQDestination to, int max)
      throws Exception {
    Action move = message -> super.moveMessageTo(context, message, to);
    return destination.equals(to) ? 0 : new Walk(context, filter, max, move, true).run();
  }

  @Override
  public int removeMatchingMessages(MessageReferenceFilter filter, int max) throws Exception {
    ConnectionContext context = createConnectionContext();
    return new Walk(context, filter, max, message -> removeMessage(context, message), true).run();
  }

  @Override
  public int retryMessages(ConnectionContext context, int max) throws Exception {
    if (!isDLQ()) {
      return super.retryMessages(context, max); // throws
    }
    MessageReferenceFilter hasOrigin = (unused, message) -> origin(message) != null;
    Action retry = message -> super.moveMessageTo(context, message, origin(message));
    return new Walk(context, hasOrigin, max, retry, true).run();
  }

  private static ActiveMQDestination origin(MessageReference message) {
    return message.getMessage().getOriginalDestination();
  }

  /** A result of {@link #getMessage} may still be in the cursor, which would dispatch it too. */
  @Override
  public boolean moveMessageTo(
      ConnectionContext context, QueueMessageReference message, ActiveMQDestination to)
      throws Exception {
    MessageId id = message.getMessageId();
    return message.equals(locked(() -> CursorMembers.pagedIn(this).get(id)))
        ? super.moveMessageTo(context, message, to)
        : moveMessageTo(context, id.toString(), to);
  }

  @Override
  public QueueMessageReference getMessage(String id) {
    QueueMessageReference found = super.getMessage(id);
    if (found != null) {
      return found;
    }
    MessageId wanted = new MessageId(id);
    try {
      return Optional.ofNullable(stored.getMessage(wanted))
          .or(() -> findNonPersistent(wanted))
          .map(this::reference)
          .orElse(null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** ActiveMQ searches only one of the cursor's two parts. */
  private Optional<Message> findNonPersistent(MessageId id) {
    return messages instanceof StoreQueueCursor both
        ? locked(CursorMembers.cursorLock(this), () -> CursorScan.find(both.getNonPersistent(), id))
        : Optional.empty();
  }

  private QueueMessageReference reference(Message message) {
    message.setRegionDestination(this);
    return new IndirectMessageReference(message);
  }

  private <T> T locked(Supplier<T> read) {
    return locked(CursorMembers.pagedInLock(this), read);
  }

  private static <T> T locked(Lock lock, Supplier<T> read) {
    lock.lock();
    try {
      return read.get();
    } finally {
      lock.unlock();
    }
  }

  /** Above the mark, messages that are only in the store stay there. */
  private boolean mayPageIn() {
    return !isAtMark()
        || messages instanceof StoreQueueCursor both
            && (both.getPersistent().hasMessagesBufferedToDeliver()
                || !both.getNonPersistent().isEmpty());
  }

  /** One operation: first on the messages that it can page in, and then on those in the store. */
  private final class Walk {
    private final ConnectionContext context;
    private final MessageReferenceFilter filter;
    private final int max;
    private final Action action;
    private final boolean removes;

    /** The paged-in messages that have been visited. */
    private Set<MessageId> visited = Set.of();

    private int done;

    /** There is no limit unless {@code max} is positive. */
    Walk(
        ConnectionContext context,
        MessageReferenceFilter filter,
        int max,
        Action action,
        boolean removes) {
      this.context = context;
      this.filter = filter;
      this.max = max > 0 ? max : Integer.MAX_VALUE;
      this.action = action;
      this.removes = removes;
    }

    /** Ends with the messages that were there at its start, however many are sent meanwhile. */
    int run() throws Exception {
      long lastSequence =
          stored
              .read(store -> store.find(stored.storeDestination()))
              .map(DestinationInfo::lastSequence)
              .orElse(0L);
      long left = messages.size();
      left += locked(() -> CursorMembers.pagedIn(EditableQueue.this).size());
      for (int found = 1; found > 0 && left > 0 && done < max; left -= found) {
        found = visitNextPages();
      }
      for (PriorityBand band : PriorityBand.SERVED) {
        visitStored(new LaneScan(stored::page, band.lane(), 0), lastSequence);
      }
      return done;
    }

    /** Returns how many new messages it has found. */
    private int visitNextPages() throws Exception {
      // Each round lists all paged-in messages, so it adds more pages as those grow.
      for (int size = 0; size <= visited.size() / 2 && mayPageIn(); size += pageSize()) {
        pageInMessages(true, pageSize());
      }
      Set<MessageId> before = visited;
      visited = new HashSet<>();
      int found = 0;
      for (MessageReference message :
          locked(() -> List.copyOf(CursorMembers.pagedIn(EditableQueue.this).values()))) {
        visited.add(message.getMessageId());
        if (!before.contains(message.getMessageId())) {
          found++;
          if (done < max && !message.isDropped() && filter.evaluate(context, message)) {
            action.apply((QueueMessageReference) message);
            done++;
          }
        }
      }
      return found;
    }

    private int pageSize() {
      return Math.max(1, getMaxPageSize());
    }

    private void visitStored(LaneScan scan, long lastSequence) throws Exception {
      while (done < max
          && scan.advance(Integer.MAX_VALUE)
          && scan.current().position().sequence() <= lastSequence) {
        Optional<Message> message = stored.toJms(scan.current());
        if (message.isPresent()
            && !visited.contains(message.get().getMessageId())
            && !message.get().isExpired()) {
          QueueMessageReference reference = reference(message.get());
          if (filter.evaluate(context, reference) && apply(reference)) {
            done++;
          }
        }
      }
    }

    /** Returns false if a consumer has got the message meanwhile. */
    private boolean apply(QueueMessageReference read) throws Exception {
      if (!removes) {
        action.apply(read);
        return true;
      }
      List<Message> message = List.of(read.getMessage());
      QueueClaims claims = new QueueClaims(EditableQueue.this, stored);
      try {
        claims.take(message);
        if (!claims.has(read.getMessage())) {
          return false;
        }
        claims.removeBy(read, action);
        return true;
      } finally {
        claims.end(message);
      }
    }
  }
}
