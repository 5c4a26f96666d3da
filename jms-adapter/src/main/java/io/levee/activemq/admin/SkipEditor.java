package io.levee.activemq.admin;

import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.queue.CursorScan;
import io.levee.activemq.queue.QueueClaims;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.leveldb.damage.DamagedRecords.Damaged;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Bytes;
import io.levee.store.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * Sets damaged messages aside in a running broker, and takes them out of its counts. A copy that
 * the broker has in memory is intact, and is still delivered.
 */
final class SkipEditor {

  private final Broker broker;
  private final BrokerStores stores;
  private final DamagedRecords records;

  SkipEditor(Broker broker, BrokerStores stores) {
    this.broker = broker;
    this.stores = stores;
    this.records = ((LevelDbMessageStore) stores.gate().unguarded()).damagedRecords();
  }

  /** Each subject is a {@link Subject.Damaged}. */
  void apply(List<Edit> edits, Editor.Client client) throws Exception {
    for (Edit edit : edits) {
      Bytes key = ((Subject.Damaged) edit.subject()).key();
      List<Damaged> found = records.findFrom(key, stores.messages()::unmarshal);
      if (!found.isEmpty()) {
        client.requireWaiting();
        setAside(found);
        edit.count(found.size());
      }
      stores.gate().pauses().resume(key); // also if it has become readable
      found.forEach(each -> stores.gate().pauses().resume(each.key()));
    }
  }

  private void setAside(List<Damaged> found) throws Exception {
    List<Position> positions = found.stream().flatMap(each -> each.position().stream()).toList();
    Optional<DestinationStore> store =
        positions.isEmpty() ? Optional.empty() : storeOf(positions.get(0));
    Destination region =
        store.map(own -> BrokerEditor.region(broker, own.storeDestination())).orElse(null);
    if (region instanceof Queue queue && store.get() instanceof QueueStoreAdapter own) {
      List<Message> standIns = positions.stream().map(SkipEditor::standIn).toList();
      try (QueueClaims claims = new QueueClaims(queue, own)) {
        claims.take(standIns, QueueClaims.Reach.WAITING);
        records.setAside(found);
        standIns.stream().filter(claims::has).forEach(claims::removed);
      }
    } else if (region instanceof Topic topic) {
      List<Runnable> recounts = new ArrayList<>();
      for (DurableTopicSubscription each : topic.getDurableTopicSubs().values()) {
        prepareRecount(topic, each, store.get(), positions).ifPresent(recounts::add);
      }
      records.setAside(found);
      recounts.forEach(Runnable::run);
    } else {
      records.setAside(found);
    }
  }

  private Optional<DestinationStore> storeOf(Position position) throws IOException {
    return stores.gate().call(store -> store.destinations()).stream()
        .filter(info -> info.id() == position.destinationId())
        .findAny()
        .flatMap(info -> stores.find(info.destination()));
  }

  /** A message that is not paged in is claimed by its position alone. */
  private static Message standIn(Position position) {
    Message message = new ActiveMQMessage();
    message.setPersistent(true);
    message.setMessageId(new MessageId("levee-skip:1:1:1", position.sequence()));
    message.getMessageId().setEntryLocator(position);
    return message;
  }

  /** Returns what shrinks the cursor by the messages that it has counted and never read. */
  private static Optional<Runnable> prepareRecount(
      Topic topic,
      DurableTopicSubscription subscription,
      DestinationStore store,
      List<Position> positions)
      throws IOException {
    if (!(PrivateMembers.persistent(subscription, topic).orElse(null)
            instanceof AbstractStoreCursor cursor)
        || !cursor.isStarted()) {
      return Optional.empty();
    }
    Bytes name = JmsSubscriptions.name(subscription.getSubscriptionKey());
    Set<Object> inMemory = new HashSet<>();
    synchronized (CursorMembers.pendingLock(subscription)) {
      List<MessageReference> own = new ArrayList<>(PrivateMembers.dispatched(subscription));
      own.addAll(CursorScan.find(cursor, message -> true, Long.MAX_VALUE));
      own.forEach(message -> inMemory.add(message.getMessageId().getEntryLocator()));
    }
    long unread =
        store.read(open ->
            positions.stream()
                .filter(at -> !inMemory.contains(at))
                .filter(at ->
                    open.subscriptions().isPending(store.storeDestination(), name, at.sequence()))
                .count());
    return Optional.of(() -> {
      CursorMembers.shrink(cursor, (int) unread);
      subscription.getSubscriptionStatistics().getDequeues().add(unread);
    });
  }
}
