package io.levee.activemq.admin;

import io.levee.activemq.admin.EditTransaction.Route;
import io.levee.activemq.admin.QueueBatch.Item;
import io.levee.activemq.admin.QueueBatch.Outcome;
import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.queue.QueueClaims;
import io.levee.activemq.queue.QueueClaims.Reach;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.activemq.schema.Corrections;
import io.levee.activemq.transaction.DismissedMessages;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.leveldb.key.EditMark;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.util.BrokerSupport;

/** Deletes and moves the messages of one running queue. */
final class QueueEditor {

  static final String EXPIRED = "expired, so the target would not accept it";

  private final Broker broker;
  private final Queue queue;
  private final QueueStoreAdapter store;
  private final Editor.Client client;

  QueueEditor(Broker broker, Queue queue, QueueStoreAdapter store, Editor.Client client) {
    this.broker = broker;
    this.queue = queue;
    this.store = store;
    this.client = client;
  }

  /** Each subject is a {@link Subject.Stored} of this queue. */
  void apply(List<Edit> edits) throws Exception {
    Map<Item, Edit> items = new LinkedHashMap<>();
    Set<Position> seen = new HashSet<>();
    Map<Position, Edit> held = new LinkedHashMap<>();
    for (Edit edit : edits) {
      Position at = ((Subject.Stored) edit.subject()).position();
      Optional<StoredMessage> free = readUnlessHeld(at);
      if (free.isPresent() && seen.add(at)) {
        load(edit, free.get(), items);
      } else if (free.isEmpty() && edit.operation().action() == Operation.Action.DELETE_HELD) {
        held.put(at, edit);
      } else {
        edit.leave(free.isEmpty() ? whyUnread(at) : Edit.GONE);
      }
    }
    Set<Position> purged = held.isEmpty() ? Set.of() : purgeHeld(held::containsKey);
    DismissedMessages earlier = store.session().transactions().prepared().dismissed();
    for (Map.Entry<Position, Edit> each : held.entrySet()) {
      if (purged.contains(each.getKey()) || earlier.contains(each.getKey())) {
        each.getValue().count(1);
      } else {
        each.getValue().leave(whyUnread(each.getKey()));
      }
    }
    if (edits.get(0).operation().action() == Operation.Action.FIND_CONSUMERS) {
      Disconnects.list(consumers(items.keySet()), edits.get(0));
    } else if (client.takesDispatched() && !items.isEmpty()) {
      changeDispatched(items);
    } else {
      change(items);
    }
  }

  private void load(Edit edit, StoredMessage stored, Map<Item, Edit> items) throws IOException {
    Optional<Message> message = store.toJms(stored);
    Optional<Destination> target = edit.operation().target();
    if (message.isEmpty()) {
      edit.leave(Edit.GONE);
    } else if (target.filter(this::isUnfit).isPresent()) {
      edit.leave(target.get() + " cannot take it now");
    } else {
      Item item = new Item(message.get(), target.map(BrokerDestinations::toJms));
      item.content = Corrections.apply(edit, item.message);
      items.put(item, edit);
    }
  }

  private boolean isUnfit(Destination target) {
    return target.kind() == Destination.Kind.DEAD_LETTER_CHANNEL
        || target.equals(store.storeDestination())
        || BrokerDestinations.toJms(target).isComposite();
  }

  private List<Subscription> consumers(Collection<Item> items) {
    QueueClaims claims = new QueueClaims(queue, store);
    return items.stream()
        .filter(item -> item.target.isEmpty() || !item.content.isExpired())
        .flatMap(item -> claims.consumer(item.message).stream())
        .distinct()
        .toList();
  }

  /** The pause keeps the messages from other consumers, and from one that reconnects at once. */
  private void changeDispatched(Map<Item, Edit> items) throws Exception {
    batch(client).requireRoom(items.keySet());
    boolean pauses = !queue.isDispatchPaused();
    if (pauses) {
      new QueueClaims(queue, store).pauseDispatch();
    }
    try {
      client.requireWaiting();
      Disconnects.of(broker)
          .disconnect(consumers(items.keySet()), items.values().iterator().next());
      change(items);
    } finally {
      if (pauses) {
        queue.resumeDispatch();
      }
    }
  }

  /**
   * Removes the stored messages in batches, which needs no room in the broker's memory and lets
   * producers go on. Like the queue's own purge, it also takes non-persistent and dispatched ones,
   * but none that has arrived since the plan.
   */
  void purge(Edit purge) throws Exception {
    Subject.Whole planned = (Subject.Whole) purge.subject();
    int lanes = store.info().map(info -> info.options().lanes()).orElse(0);
    for (int lane = 0; lane < lanes; lane++) {
      purgeLane(new LaneScan(store::page, lane, 0), planned.lastSequence(), purge);
    }
    if (!store.read(open -> open.dtx().needing(store.storeDestination())).isEmpty()) {
      purge.count(
          purgeHeld(at -> at.sequence() <= planned.lastSequence()).size()); // since the plan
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

  private Set<Position> purgeHeld(Predicate<Position> wanted) throws IOException {
    client.requireWaiting();
    Set<Position> purged =
        queue instanceof EditableQueue editable ? editable.purgeHeld(wanted) : Set.of();
    store.gate().run(MessageStore::flush); // the broker's own removals are not synced
    return purged;
  }

  /**
   * Dispatched messages get a label of their own, because their consumers may still process them.
   */
  private void purgeBatch(List<Item> items, Edit purge) throws Exception {
    batch(client).apply(items, Reach.WAITING);
    purge.count(countDone(items));
    List<Item> dispatched = items.stream().filter(item -> item.outcome == Outcome.MISSED).toList();
    batch(
            client.label() == EditMark.NO_LABEL
                ? client
                : new Editor.LabelledClient(EditMark.dispatched(client.label()), client))
        .apply(dispatched, Reach.DISPATCHED_TOO);
    purge.count(countDone(dispatched));
    purge.countDispatched(countDone(dispatched));
  }

  private static long countDone(List<Item> items) {
    return items.stream().filter(item -> item.outcome == Outcome.DONE).count();
  }

  private void purgeLane(LaneScan scan, long last, Edit purge) throws Exception {
    List<Item> items = new ArrayList<>();
    long bytes = 0;
    while (scan.advance(QueueBatch.MAX_MESSAGES) && scan.current().position().sequence() <= last) {
      store.toJms(scan.current()).ifPresent(it -> items.add(new Item(it, Optional.empty())));
      bytes += scan.current().countedBytes();
      if (items.size() >= QueueBatch.MAX_MESSAGES || bytes >= QueueBatch.MAX_BYTES) {
        purgeBatch(items, purge);
        items.clear();
        bytes = 0;
      }
    }
    purgeBatch(items, purge);
  }

  private QueueBatch batch(Editor.Client labelled) {
    return new QueueBatch(
        queue, store, BrokerSupport.getConnectionContext(broker), Route.DIRECT, labelled);
  }

  private void change(Map<Item, Edit> items) throws Exception {
    batch(client).apply(List.copyOf(items.keySet()), Reach.WAITING);
    for (Map.Entry<Item, Edit> each : items.entrySet()) {
      Item item = each.getKey();
      Edit edit = each.getValue();
      Destination target = edit.operation().target().orElse(null);
      switch (item.outcome) {
        case DONE -> edit.count(1);
        case EXPIRED -> edit.leave(EXPIRED);
        case DROPPED -> edit.leave(item.reason);
        case REFUSED ->
            edit.leave(target + " has refused it: " + BrokerEditor.reason(item.refusal));
        default -> edit.leave(whyMissed(item.message));
      }
    }
  }

  private String whyMissed(Message message) throws IOException {
    Position at = QueueClaims.position(message);
    if (readUnlessHeld(at).isEmpty()) {
      return whyUnread(at);
    }
    return new QueueClaims(queue, store)
        .consumer(message)
        .map(Disconnects::refusal)
        .orElse("on its way to or from a consumer, or in an open transaction; run the edit again");
  }

  /** Unlike a read, a page skips the messages that branches hold. */
  private Optional<StoredMessage> readUnlessHeld(Position at) throws IOException {
    return store.page(PageRequest.after(at.sequence() - 1, 1).inLane(at.lane())).items().stream()
        .filter(message -> message.position().equals(at))
        .findAny();
  }

  private String whyUnread(Position at) throws IOException {
    return store.read(open -> open.read(at)).isPresent() ? BrokerEditor.HELD : Edit.GONE;
  }
}
