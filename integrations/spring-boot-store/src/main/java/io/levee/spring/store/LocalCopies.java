package io.levee.spring.store;

import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.JobMarks;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.util.ConcurrentLruCache;

/**
 * The store's copies of job rows, and their marks.
 *
 * <p>A mark says that the starter has put a job into a destination and has not taken it out. It is
 * written and removed in the same transactions as the message, so a mark without its message shows
 * an operator's edit. Each destination has a collection of marks. The key is the job's id, and the
 * value the owner id that the store had then.
 */
final class LocalCopies {

  static final String MARKS = JobMarks.PREFIX;

  /** From this depth, retries included, a queue gains more by batches than by 10 ms less delay. */
  private static final int BACKLOG = 100;

  /** Far more than can be cancelled while one copy is on its way from the table to the store. */
  private static final int REMEMBERED_CANCELS = 10_000;

  /** A job's mark. It is not {@code current} if it was made under a former owner id. */
  record Mark(String id, Destination destination, boolean current) {}

  private final MessageStore store;
  private final Supplier<String> owner;
  private final Map<Destination, String> collections = new ConcurrentHashMap<>();
  private final ConcurrentLruCache<String, Boolean> cancelled =
      new ConcurrentLruCache<>(REMEMBERED_CANCELS, _ -> true);

  LocalCopies(MessageStore store, Supplier<String> owner) {
    this.store = store;
    this.owner = owner;
    for (CollectionInfo collection : store.collections().list()) {
      for (Destination destination : destinationsOf(collection.name())) {
        collections.put(destination, collection.name());
      }
    }
  }

  private static List<Destination> destinationsOf(String collection) {
    String[] parts = collection.split("://", 2);
    if (parts.length < 2 || parts[1].isEmpty()) {
      return List.of();
    }
    return List.of(Destination.queue(parts[1]), Destination.deadLetterChannel(parts[1])).stream()
        .filter(destination -> collection.equals(MARKS + destination))
        .toList();
  }

  /** Returns the destinations that have held a job. */
  Set<Destination> destinations() {
    return Set.copyOf(collections.keySet());
  }

  /** Returns the name of a destination's collection of marks, which it declares if need be. */
  String marksOf(Destination destination) {
    String known = collections.get(destination);
    if (known == null) {
      known = store.collections().declare(MARKS + destination).name();
      collections.put(destination, known);
    }
    return known;
  }

  /** Adds the copy of a row and its mark. A copy that is already there is kept. */
  void put(StoreTransaction transaction, JobRow row) {
    put(transaction, row, OptionalInt.empty());
  }

  /** A queue with lanes of its own may have a {@code lane} that no priority stands for. */
  void put(StoreTransaction transaction, JobRow row, OptionalInt lane) {
    Destination queue = OutgoingJob.declare(store, Destination.queue(row.queue()));
    MessageIdentity identity = JobIds.identity(row.id());
    Message message = Message.of(row.header(), row.body()).withIdentity(identity);
    if (row.channel().isPresent()) {
      OutgoingJob.declare(store, row.destination());
      transaction.enqueueDeadLetter(
          queue, message, row.attempts(), row.channel().get(), row.reason());
    } else {
      message =
          message.inLane(lane.orElseGet(() -> OutgoingJob.lane(store, queue, row.priority())));
      if (row.attempts() > 0) {
        transaction.enqueueFailed(queue, message, row.attempts(), row.dueMillis());
      } else if (row.dueMillis() <= System.currentTimeMillis()) {
        transaction.enqueue(queue, message, StoreTransaction.OnDuplicate.KEEP_STORED);
      } else {
        transaction.cancelDelayed(queue, identity);
        transaction.enqueueAt(queue, message, row.dueMillis());
      }
    }
    mark(transaction, row.id(), row.destination());
  }

  /** Removes a marked copy and its mark. */
  void drop(StoreTransaction transaction, String id, Destination destination) {
    MessageIdentity identity = JobIds.identity(id);
    if (destination.kind() == Destination.Kind.QUEUE && store.find(destination).isPresent()) {
      transaction.remove(destination, identity);
    }
    store.locate(identity).forEach(transaction::acknowledge); // it may have been moved
    unmark(transaction, id, destination);
  }

  /**
   * A cancel can overtake its job's copy. So it calls this before it drops the copy, and the writer
   * of a copy asks {@link #wasCancelled} after its commit. One of the two then sees the other.
   */
  void noteCancel(String id) {
    var _ = cancelled.get(id);
  }

  boolean wasCancelled(String id) {
    return cancelled.contains(id);
  }

  void mark(StoreTransaction transaction, String id, Destination destination) {
    transaction.put(marksOf(destination), Bytes.utf8(id), Bytes.utf8(owner.get()));
  }

  void unmark(StoreTransaction transaction, String id, Destination destination) {
    transaction.delete(marksOf(destination), Bytes.utf8(id));
  }

  Mark mark(Bytes key, Bytes value, Destination destination) {
    return new Mark(key.toUtf8(), destination, value.toUtf8().equals(owner.get()));
  }

  /** Returns a job's mark, wherever it is. Looks at {@code likely} first. */
  Optional<Mark> findMark(String id, Destination likely) {
    return markAt(id, likely)
        .or(() ->
            collections.keySet().stream()
                .filter(other -> !other.equals(likely))
                .flatMap(other -> markAt(id, other).stream())
                .findFirst());
  }

  /** Returns whether the row has a current mark. The commit fails if that changes. */
  boolean isMarked(StoreTransaction transaction, JobRow row) {
    return transaction
        .get(marksOf(row.destination()), Bytes.utf8(row.id()))
        .equals(Optional.of(Bytes.utf8(owner.get())));
  }

  Optional<Mark> markAt(String id, Destination destination) {
    Bytes key = Bytes.utf8(id);
    return markCount(destination) == 0
        ? Optional.empty()
        : store
            .collections()
            .get(marksOf(destination), key)
            .map(value -> mark(key, value, destination));
  }

  long markCount(Destination destination) {
    return Optional.ofNullable(collections.get(destination))
        .flatMap(store.collections()::find)
        .map(CollectionInfo::count)
        .orElse(0L);
  }

  /** Returns whether a destination holds the job, delayed or not. */
  boolean holds(Destination destination, String id) {
    MessageIdentity identity = JobIds.identity(id);
    try {
      return store.find(destination).isPresent()
          && (store.delays().findJob(destination, identity).isPresent()
              || store.locate(destination, identity).isPresent());
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.CORRUPT) {
        throw e;
      }
      return true; // damaged, not deleted: the store reports it, and a repair restores it from its
      // row
    }
  }

  /** Returns whether changes of the queue are in no hurry, and so can be committed lazily. */
  boolean hasBacklog(Destination queue) {
    Optional<DestinationInfo> info = store.find(queue);
    return info.isPresent() && info.get().messageCount() >= BACKLOG;
  }

  /** Commits without an fsync, because the rows restore what a power cut takes. */
  static void commit(StoreTransaction transaction) {
    if (transaction.size() > 0) {
      transaction.commit(CommitDurability.BUFFERED);
    }
  }
}
