package io.levee.activemq.edit;

import io.levee.activemq.cursor.LaneScan;
import io.levee.activemq.queue.QueueStoreAdapter;
import io.levee.activemq.registry.BrokerStores;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.leveldb.key.EditMark;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;

/** Deletes and moves the messages of one running queue. */
final class QueueEditor {

  private static final int BATCH_MESSAGES = 1_000;
  private static final long BATCH_BYTES = 4 << 20;

  /** A message as it was just read from the store. */
  private record Item(Edit edit, Message message) {
    boolean moves() {
      return edit.operation().target().isPresent();
    }
  }

  private final Broker broker;
  private final BrokerStores stores;
  private final Queue queue;
  private final QueueStoreAdapter store;
  private final Editor.Client client;

  QueueEditor(
      Broker broker,
      BrokerStores stores,
      Queue queue,
      QueueStoreAdapter store,
      Editor.Client client) {
    this.broker = broker;
    this.stores = stores;
    this.queue = queue;
    this.store = store;
    this.client = client;
  }

  /** Each subject is a {@link Subject.Stored} of this queue. */
  void apply(List<Edit> edits) throws Exception {
    List<Item> items = new ArrayList<>();
    Set<Position> seen = new HashSet<>();
    for (Edit edit : edits) {
      Position at = ((Subject.Stored) edit.subject()).position();
      // Unlike a read, a page skips the messages that branches hold.
      Optional<StoredMessage> free =
          store.page(PageRequest.after(at.sequence() - 1, 1).inLane(at.lane())).items().stream()
              .filter(message -> message.position().equals(at))
              .findAny();
      if (free.isPresent() && seen.add(at)) {
        load(edit, free.get(), items);
      } else {
        boolean held = free.isEmpty() && store.read(open -> open.read(at)).isPresent();
        edit.leave(held ? BrokerEditor.HELD : Edit.GONE);
      }
    }
    change(items);
  }

  private void load(Edit edit, StoredMessage stored, List<Item> items) throws IOException {
    Optional<Message> message = stores.messages().toJms(stored);
    Optional<Destination> target = edit.operation().target();
    if (message.isEmpty()) {
      edit.leave(Edit.GONE);
    } else if (target.isPresent() && message.get().isExpired()) {
      edit.leave("expired, so the target would not accept it");
    } else if (target.isPresent() && !accepts(target.get(), stored)) {
      edit.leave(target.get() + " cannot take it now");
    } else {
      items.add(new Item(edit, message.get()));
    }
  }

  /** A topic that still holds the message would not store it again for its other subscriptions. */
  private boolean accepts(Destination target, StoredMessage stored) throws IOException {
    return switch (target.kind()) {
      case QUEUE -> !target.equals(store.storeDestination());
      case TOPIC ->
          store.read(open -> stored.identity().flatMap(id -> open.locate(target, id))).isEmpty();
      case DEAD_LETTER_CHANNEL -> false;
    };
  }

  /**
   * Removes the stored messages in batches, which needs no room in the broker's memory and lets
   * producers go on. Like the queue's own purge, it also takes non-persistent and dispatched ones,
   * but none that has arrived since the plan.
   */
  void purge(Edit purge) throws Exception {
    Subject.Whole planned = (Subject.Whole) purge.subject();
    Optional<DestinationInfo> info = store.read(open -> open.find(store.storeDestination()));
    for (int lane = 0; info.isPresent() && lane < info.get().options().lanes(); lane++) {
      purgeLane(new LaneScan(store::page, lane, 0), planned.lastSequence(), purge);
    }
    Subject.Unstored unstored = planned.unstored();
    if (unstored.count() > 0) {
      client.requireWaiting();
      int removed =
          queue.removeMatchingMessages(
              (context, message) -> EditableQueue.isUnstored(message, unstored.beforeSequence()),
              unstored.count());
      purge.count(removed);
      purge.countUnstored(removed);
    }
  }

  /** Uses a label of their own, because their consumers may still process them. */
  private void purgeDispatched(List<Item> items, Edit purge) throws Exception {
    QueueClaims claims = new QueueClaims(queue, store);
    List<Item> dispatched =
        items.stream()
            .filter(item -> item.edit().changed() == 0 && claims.isPagedIn(item.message()))
            .toList();
    if (dispatched.isEmpty()) {
      return;
    }
    try (EditTransaction transaction = new EditTransaction(broker, stores)) {
      for (Item item : dispatched) {
        transaction.remove(queue, item.message());
      }
      client.requireWaiting();
      transaction.commit(
          client.label() == EditMark.NO_LABEL
              ? client
              : new Editor.LabelledClient(EditMark.dispatched(client.label()), client));
    }
    for (Item item : dispatched) {
      if (!isStored(item) && claims.dropDispatched(item.message())) {
        purge.count(1);
        purge.countDispatched(1);
      }
    }
  }

  private void purgeLane(LaneScan scan, long lastSequence, Edit purge) throws Exception {
    List<Item> items = new ArrayList<>();
    long bytes = 0;
    boolean more = true;
    while (more) {
      more = scan.advance(BATCH_MESSAGES) && scan.current().position().sequence() <= lastSequence;
      if (more) {
        StoredMessage stored = scan.current();
        load(new Edit(Operation.of(Operation.Action.DELETE, purge.subject())), stored, items);
        bytes += stored.countedBytes();
      }
      if (!more || items.size() >= BATCH_MESSAGES || bytes >= BATCH_BYTES) {
        try {
          change(items);
        } finally {
          items.forEach(item -> purge.count(item.edit().changed()));
        }
        purgeDispatched(items, purge);
        items.clear();
        bytes = 0;
      }
    }
  }

  /** Commits all items but those that their target refuses or a consumer has. */
  private void change(List<Item> items) throws Exception {
    if (items.stream().anyMatch(Item::moves)) {
      requireRoom(null);
    }
    for (List<Item> rest = items; !rest.isEmpty(); ) {
      int refused = attempt(rest);
      if (refused == rest.size()) {
        return;
      }
      change(rest.subList(0, refused));
      rest = rest.subList(refused + 1, rest.size());
    }
  }

  /**
   * Returns the index of a refused item, and has changed nothing then; otherwise their number. It
   * claims the messages last, because giving one back can change its place in the queue.
   */
  private int attempt(List<Item> items) throws Exception {
    QueueClaims claims = new QueueClaims(queue, store);
    try {
      List<Item> claimed;
      try (EditTransaction transaction = new EditTransaction(broker, stores)) {
        int accepted = resend(items, transaction);
        if (accepted < items.size()) {
          return accepted;
        }
        client.requireWaiting();
        claimed = claim(items, claims);
        if (claimed.size() == items.size() || items.stream().noneMatch(Item::moves)) {
          commit(claimed, transaction, claims);
          return items.size();
        }
      }
      try (EditTransaction transaction = new EditTransaction(broker, stores)) {
        if (resend(claimed, transaction) < claimed.size()) {
          throw new IOException("A target has begun to refuse messages. Run the command again.");
        }
        commit(claimed, transaction, claims);
        return items.size();
      }
    } finally {
      claims.end(items.stream().map(Item::message).toList());
    }
  }

  private List<Item> claim(List<Item> items, QueueClaims claims) throws Exception {
    claims.take(items.stream().map(Item::message).toList());
    List<Item> claimed = new ArrayList<>();
    for (Item item : items) {
      if (claims.has(item.message())) {
        claimed.add(item);
      } else {
        item.edit().leave(isStored(item) ? BrokerEditor.DISPATCHED : Edit.GONE);
      }
    }
    return claimed;
  }

  private void commit(List<Item> items, EditTransaction transaction, QueueClaims claims)
      throws Exception {
    if (items.isEmpty()) {
      return;
    }
    for (Item item : items) {
      transaction.remove(queue, item.message());
    }
    client.requireWaiting();
    try {
      transaction.commit(client);
    } catch (Exception e) {
      if (!isStored(items.get(0))) { // only a step after the commit has failed
        items.forEach(item -> removed(item, claims));
      }
      throw e;
    }
    items.forEach(item -> removed(item, claims));
  }

  /** Returns how many were accepted before the first refusal. */
  private int resend(List<Item> items, EditTransaction transaction) throws IOException {
    int accepted = 0;
    while (accepted < items.size() && resend(items.get(accepted), transaction)) {
      accepted++;
    }
    return accepted;
  }

  private boolean resend(Item item, EditTransaction transaction) throws IOException {
    Optional<Destination> target = item.edit().operation().target();
    try {
      if (target.isEmpty() || transaction.resend(item.message(), target.get())) {
        return true;
      }
      item.edit().leave("the broker would not store it in " + target.get());
    } catch (Exception e) {
      requireRoom(e);
      item.edit().leave(target.orElseThrow() + " has refused it: " + BrokerEditor.reason(e));
    }
    return false;
  }

  private void requireRoom(Exception cause) throws IOException {
    if (broker.getBrokerService().getSystemUsage().getStoreUsage().isFull()) {
      throw new IOException(
          "The broker's store is full, so it cannot move messages. Delete some, or free disk space.",
          cause);
    }
  }

  private boolean isStored(Item item) throws IOException {
    return store.read(open -> open.read(QueueClaims.position(item.message()))).isPresent();
  }

  private static void removed(Item item, QueueClaims claims) {
    claims.removed(item.message());
    item.edit().count(1);
  }
}
