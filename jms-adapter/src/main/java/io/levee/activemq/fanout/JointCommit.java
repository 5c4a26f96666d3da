package io.levee.activemq.fanout;

import io.levee.activemq.cursor.CursorUpdate;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.PendingSends;
import io.levee.activemq.destination.StoreSession;
import io.levee.store.CommitDurability;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;

/** Copies that are stored in one transaction, and that their queues get only after it. */
final class JointCommit {

  /** Well below the lowest {@code maxTransactionSize}. */
  private static final long MAX_BYTES = 2 << 20;

  /** More than a transaction counts for a message besides its header and body. */
  private static final long OVERHEAD_BYTES = 1 << 10;

  private record Copy(
      Queue queue, DestinationStore store, Message message, io.levee.store.Message stored) {}

  private final ConnectionContext context;
  private final List<Copy> copies = new ArrayList<>();
  private final List<Queue> storedIn = new ArrayList<>();
  private StoreSession session;
  private long bytes;

  JointCommit(ConnectionContext context) {
    this.context = context;
  }

  /** Adds a copy. Commits the earlier ones first if it does not fit into their transaction. */
  void add(Queue queue, DestinationStore store, Message message) throws IOException {
    io.levee.store.Message stored = store.toStored(message);
    long size = OVERHEAD_BYTES + stored.header().size() + stored.body().size();
    if (!store.session().equals(session) || bytes + size > MAX_BYTES) {
      commit();
    }
    session = store.session();
    bytes += size;
    copies.add(new Copy(queue, store, message, stored));
  }

  /** Larger bodies may be written ahead, and would have to be deleted if their turn never came. */
  static boolean isSmall(Message message) {
    return message.getSize() <= MAX_BYTES / 4;
  }

  /** Stores and syncs the copies that were added since the last call. */
  void commit() throws IOException {
    if (copies.isEmpty()) {
      return;
    }
    try {
      store(copies);
    } catch (IOException | RuntimeException e) {
      copies.forEach(copy -> PendingSends.abandon(copy.queue, copy.message));
      throw e;
    } finally {
      copies.clear();
      bytes = 0;
    }
  }

  /** Gives the stored copies to their queues. Takes the queues' locks. */
  void updateCursors() {
    storedIn.forEach(CursorUpdate::run);
  }

  /** A queue that was removed meanwhile loses its own copy, and not those of the other queues. */
  private void store(List<Copy> due) throws IOException {
    try {
      session
          .transactions()
          .perform(
              null,
              CommitDurability.SYNC,
              tx -> due.forEach(copy -> copy.store.addTo(tx, context, copy.message, copy.stored)));
    } catch (IOException e) {
      List<Copy> left = RemovedQueues.caused(e) ? withoutRemovedQueues(due) : due;
      if (left.size() == due.size()) {
        throw e;
      }
      RemovedQueues.logSkipped(due.get(0).message.getMessageId(), e);
      store(left);
      return;
    }
    due.forEach(copy -> storedIn.add(copy.queue));
  }

  private List<Copy> withoutRemovedQueues(List<Copy> due) throws IOException {
    return session
        .gate()
        .ask(
            store ->
                due.stream().filter(copy -> store.find(copy.store.place()).isPresent()).toList());
  }
}
