package io.levee.spring.store;

import io.levee.spring.store.LocalCopies.Mark;
import io.levee.store.Bytes;
import io.levee.store.DeadLetter;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Compares the marks with the messages, and carries over to the rows what was done to the store
 * past the starter: a deletion, a move, a retry of a dead letter, or the store's own
 * dead-lettering.
 */
final class Audit {

  private static final int READINGS = 20;

  private final MessageStore store;
  private final ApplicationDatabase database;
  private final JobRowTable table;
  private final Membership membership;
  private final LocalCopies copies;

  /** By destination, how many more messages than marks it had at the last look. */
  private final Map<Destination, Long> surpluses = new HashMap<>();

  Audit(
      MessageStore store,
      ApplicationDatabase database,
      JobRowTable table,
      Membership membership,
      LocalCopies copies) {
    this.store = store;
    this.database = database;
    this.table = table;
    this.membership = membership;
    this.copies = copies;
  }

  /** Returns whether the counts show that a marked message may have left a destination. */
  boolean isEdited(Destination destination) {
    Long last = surpluses.get(destination);
    long expected = last == null ? 0 : Math.max(0, last);
    long surplus = surplus(destination);
    // A commit between the two counts makes one reading wrong, but not many in a row.
    for (int reading = 1; reading < READINGS && surplus != expected; reading++) {
      LockSupport.parkNanos(100_000);
      surplus = surplus(destination);
    }
    surpluses.put(destination, surplus);
    return surplus < expected || (last == null && surplus > 0);
  }

  private long surplus(Destination destination) {
    return store.find(destination).map(it -> it.messageCount() + it.delayedCount()).orElse(0L)
        - copies.markCount(destination);
  }

  /**
   * Returns a task that reads a page of marks at each call, until it returns false.
   *
   * @param dropStale whether to drop the copies whose row is gone or has another owner
   */
  BooleanSupplier scan(Destination destination, boolean dropStale) {
    return new BooleanSupplier() {
      private ItemRequest request = ItemRequest.first(JobRowTable.PAGE);

      @Override
      public boolean getAsBoolean() {
        Page<Item> page = store.collections().browse(copies.marksOf(destination), request);
        List<Mark> missing = new ArrayList<>();
        List<String> present = new ArrayList<>();
        for (Item item : page.items()) {
          Mark mark = copies.mark(item.key(), item.value(), destination);
          if (copies.holds(destination, mark.id())) {
            present.add(mark.id());
          } else {
            missing.add(mark);
          }
        }
        follow(missing);
        if (dropStale && !present.isEmpty()) {
          dropStale(destination, present);
        }
        if (!page.items().isEmpty()) {
          request = request.after(page.items().getLast().key());
        }
        return page.more();
      }
    };
  }

  /** Drops those of these new copies that a cancel has overtaken. */
  void dropCancelled(Collection<JobRow> copied) {
    for (JobRow row : copied) {
      if (copies.wasCancelled(row.id())) { // asks the table, since a restore can undo a cancel
        dropStale(row.destination(), List.of(row.id()));
      }
    }
  }

  private void dropStale(Destination destination, List<String> ids) {
    Set<String> owned = database.transact(() -> table.owned(ids, membership.owner()));
    StoreTransaction transaction = store.begin();
    for (String id : ids) {
      if (!owned.contains(id)) {
        copies.drop(transaction, id, destination);
      }
    }
    LocalCopies.commit(transaction);
  }

  /**
   * Makes the rows of these marks say where their messages are, and deletes those whose message is
   * gone. That holds also for rows that another instance has taken over, but not for the marks of a
   * copied directory, whose jobs belong to the original.
   */
  void follow(List<Mark> marks) {
    if (!marks.isEmpty()) { // a worker may hold the lock for long, and heartbeats must not wait
      findAndApply(marks);
    }
  }

  private synchronized void findAndApply(List<Mark> marks) {
    List<DestinationInfo> destinations = store.destinations();
    List<Mark> lost = marks.stream().filter(mark -> find(mark, destinations).isEmpty()).toList();
    if (!lost.isEmpty()) {
      store.flush(); // a job that becomes due is in neither place until that commit is done
    }
    Map<Mark, Optional<Destination>> edits = new LinkedHashMap<>();
    for (Mark mark : marks) {
      Optional<Destination> place = find(mark, store.destinations());
      // After the message, because an acknowledgement removes both at once.
      if (!place.equals(Optional.of(mark.destination()))
          && copies.markAt(mark.id(), mark.destination()).isPresent()) {
        edits.put(mark, place);
      }
    }
    if (!edits.isEmpty()) {
      apply(edits);
    }
  }

  private Optional<Destination> find(Mark mark, List<DestinationInfo> destinations) {
    return destinations.stream()
        .filter(info -> info.messageCount() + info.delayedCount() > 0)
        .map(DestinationInfo::destination)
        .filter(destination -> destination.kind() != Destination.Kind.TOPIC)
        .filter(destination -> copies.holds(destination, mark.id()))
        .min((a, b) -> a.equals(mark.destination()) ? -1 : b.equals(mark.destination()) ? 1 : 0);
  }

  /**
   * A deletion removes the mark before the row, so that an undo finds no mark without a row. A move
   * changes the row first, so that a worker who finds the new mark can also claim the row.
   */
  private void apply(Map<Mark, Optional<Destination>> edits) {
    List<String> ids = edits.keySet().stream().filter(Mark::current).map(Mark::id).toList();
    StoreTransaction moves = store.begin();
    moves.useWholeReserve();
    database.run(() -> {
      Set<String> free = table.lock(ids);
      Set<String> existing = table.existing(ids);
      StoreTransaction deletions = store.begin();
      List<String> deleted = new ArrayList<>();
      edits.forEach((mark, place) -> {
        String id = mark.id();
        if (existing.contains(id) && !free.contains(id)) {
          return; // it is running; the next audit finds it again
        }
        if (place.isEmpty()) {
          copies.unmark(deletions, id, mark.destination());
          if (free.contains(id)) {
            deleted.add(id);
          }
        } else if (!free.contains(id)) {
          copies.unmark(moves, id, mark.destination());
          copies.drop(moves, id, place.get());
        } else if (relocate(id, place.get())) {
          // Fails the commit if a worker has ended the job since.
          moves.get(copies.marksOf(mark.destination()), Bytes.utf8(id));
          copies.unmark(moves, id, mark.destination());
          copies.mark(moves, id, place.get());
        }
      });
      table.delete(deleted);
      if (deletions.size() > 0) {
        deletions.commit();
      }
    });
    LocalCopies.commit(moves);
  }

  /** Writes a message's place to its row. Returns false if it has left that place. */
  boolean relocate(String id, Destination place) {
    MessageIdentity identity = JobIds.identity(id);
    String owner = membership.owner();
    Optional<DelayedJob> delayed = store.delays().findJob(place, identity);
    if (delayed.isPresent()) {
      table.requeue(id, owner, 0, place.name(), delayed.get().key().dueAtMillis());
      return true;
    }
    Optional<Position> position = store.locate(place, identity);
    if (place.kind() == Destination.Kind.QUEUE) {
      Optional<StoredMessage> message = position.flatMap(store::read);
      message.ifPresent(
          it -> table.requeue(id, owner, it.redeliveries(), place.name(), it.storedAtMillis()));
      return message.isPresent();
    }
    Optional<DeadLetter> letter =
        position.flatMap(at ->
            store.deadLetters().list(place.name(), at.sequence() - 1, 1).items().stream()
                .filter(it -> it.message().position().equals(at))
                .findAny());
    letter.ifPresent(it -> table.bury(id, owner, it.redeliveries(), place.name(), it.reason()));
    return letter.isPresent();
  }
}
