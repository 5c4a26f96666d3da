package io.levee.activemq.transaction;

import static io.levee.activemq.schema.BrokerCollections.DISMISSED;

import io.levee.activemq.access.StoreGate;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that the broker dropped, as in a purge, while a prepared branch held them. The
 * branch must still be able to commit, so they are noted in the store and removed at its end.
 */
public final class DismissedMessages {

  private static final Logger LOG = LoggerFactory.getLogger(DismissedMessages.class);
  private static final int PAGE = 1_000;

  private final StoreGate gate;
  private final Set<Position> positions = ConcurrentHashMap.newKeySet();

  DismissedMessages(StoreGate gate) {
    this.gate = gate;
  }

  public void add(Position position) throws IOException {
    positions.add(position);
    gate.run(store -> write(store, List.of(position), CommitDurability.BUFFERED));
  }

  /** As {@link #add}, for the store's committing thread, which must not wait for a commit. */
  public void addLater(Position position) {
    positions.add(position);
    var _ =
        CompletableFuture.runAsync(() -> {
          try {
            gate.run(store -> write(store, List.of(position), CommitDurability.BUFFERED));
          } catch (IOException e) {
            LOG.warn("Cannot store that {} was purged. A restart may bring it back.", position, e);
          }
        });
  }

  /** Notes messages that the broker does not have in memory, durably. */
  void addAll(List<Position> held) throws IOException {
    for (List<Position> page : pages(held)) {
      gate.run(store -> write(store, page, CommitDurability.SYNC));
      positions.addAll(page);
    }
  }

  private static void write(MessageStore store, List<Position> held, CommitDurability durability) {
    StoreTransaction notes = store.begin();
    notes.useWholeReserve(); // a purge must work on a full disk
    held.forEach(position -> note(store, notes, position));
    notes.commit(durability);
  }

  /** Adds a note to {@code transaction}. On a stopped store, the broker finds it at its start. */
  public static void note(MessageStore store, StoreTransaction transaction, Position position) {
    if (store.collections().find(DISMISSED).isEmpty()) {
      store.collections().declare(DISMISSED);
    }
    transaction.put(DISMISSED, key(position), Bytes.EMPTY);
  }

  private static List<List<Position>> pages(List<Position> all) {
    return all.stream().gather(Gatherers.windowFixed(PAGE)).toList();
  }

  boolean isEmpty() {
    return positions.isEmpty();
  }

  public boolean contains(Position position) {
    return positions.contains(position);
  }

  /** Removes messages whose branch has ended, unless its commit has done so, and their notes. */
  void remove(List<Position> released) throws IOException {
    for (List<Position> page : pages(released)) {
      gate.run(store -> remove(store, page));
      page.forEach(positions::remove);
    }
  }

  private static void remove(MessageStore store, List<Position> released) {
    boolean noted = store.collections().find(DISMISSED).isPresent();
    StoreTransaction removal = store.begin();
    for (Position position : released) {
      if (store.read(position).isPresent()) {
        removal.acknowledge(position);
      }
      if (noted) {
        removal.delete(DISMISSED, key(position));
      }
    }
    removal.commit(CommitDurability.BUFFERED); // the note outlives a lost removal
  }

  /** Reads the notes at the start, and removes the messages whose branches have ended since. */
  void recover(MessageStore store) {
    if (store.collections().find(DISMISSED).isEmpty()) {
      return;
    }
    ItemRequest request = ItemRequest.first(PAGE);
    Page<Item> page;
    do {
      page = store.collections().browse(DISMISSED, request);
      for (Item item : page.items()) {
        recover(store, position(item.key()));
        request = request.after(item.key());
      }
    } while (page.more());
  }

  private void recover(MessageStore store, Position position) {
    try {
      remove(store, List.of(position));
    } catch (StoreException e) {
      if (e.category() == StoreException.Category.FATAL) {
        throw e;
      }
      if (e.code() != StoreException.Code.MESSAGE_HELD) {
        LOG.warn("Cannot remove the purged message {}, so it may be delivered.", position, e);
      }
      positions.add(position);
    }
  }

  private static Bytes key(Position at) {
    ByteBuffer key = ByteBuffer.allocate(16);
    return Bytes.wrap(
        key.putInt(at.destinationId()).putInt(at.lane()).putLong(at.sequence()).array());
  }

  private static Position position(Bytes key) {
    ByteBuffer in = key.asBuffer();
    return new Position(in.getInt(), in.getInt(), in.getLong());
  }
}
