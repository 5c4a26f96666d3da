package io.levee.activemq.edit;

import io.levee.activemq.cursor.LaneScan;
import io.levee.activemq.reflect.CursorMembers;
import io.levee.activemq.reflect.PrivateMembers;
import io.levee.activemq.schema.codec.JmsMessages;
import io.levee.activemq.schema.codec.JmsSubscriptions;
import io.levee.activemq.topic.TopicStoreAdapter;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Bytes;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.SubscriptionInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;

/** Deletes messages of a running topic, for one durable subscription after the other. */
final class TopicEditor {

  private final Topic topic;
  private final TopicStoreAdapter store;
  private final Editor.Client client;

  TopicEditor(Topic topic, TopicStoreAdapter store, Editor.Client client) {
    this.topic = topic;
    this.store = store;
    this.client = client;
  }

  /** Each subject is a {@link Subject.Stored} of this topic. */
  void apply(List<Edit> edits) throws IOException {
    for (SubscriptionInfo each :
        store.read(open -> open.subscriptions().list(store.storeDestination()))) {
      List<Edit> own =
          edits.stream()
              .filter(edit -> stored(edit).subscription().map(each.name()::equals).orElse(true))
              .toList();
      if (!own.isEmpty()) {
        delete(each.name(), own);
      }
    }
    for (Edit edit : edits) {
      Subject.Stored subject = stored(edit);
      if (edit.reasonLeft().isEmpty()
          && subject.subscription().isEmpty()
          && store.read(open -> open.read(subject.position())).isPresent()) {
        edit.leave(BrokerEditor.HELD);
      }
      if (edit.changed() > 0) {
        edit.reasonLeft()
            .ifPresent(why -> edit.leave(why + "; only the other subscriptions lost it"));
      } else if (edit.reasonLeft().isEmpty()) {
        edit.leave(Edit.GONE);
      }
    }
  }

  private static Subject.Stored stored(Edit edit) {
    return (Subject.Stored) edit.subject();
  }

  private void delete(Bytes name, List<Edit> edits) throws IOException {
    Optional<DurableTopicSubscription> known =
        topic.getDurableTopicSubs().values().stream()
            .filter(subscription -> name.equals(nameOf(subscription)))
            .findAny();
    if (known.isEmpty()) { // it counts its messages when it becomes active
      settle(name, edits, Map.of());
      return;
    }
    DurableTopicSubscription subscription = known.get();
    synchronized (CursorMembers.pendingLock(subscription)) {
      Set<MessageIdentity> gone = Set.copyOf(settle(name, edits, dispatched(subscription)));
      PrivateMembers.persistent(subscription, topic).ifPresent(cursor -> drop(cursor, gone));
      subscription.getSubscriptionStatistics().getDequeues().add(gone.size());
      topic.getDestinationStatistics().getDequeues().add(gone.size());
    }
  }

  /** The subscriptions that have dispatched a message which {@code edits} would take from them. */
  List<Subscription> consumers(List<Edit> edits) throws IOException {
    List<Subscription> consumers = new ArrayList<>();
    for (DurableTopicSubscription subscription : topic.getDurableTopicSubs().values()) {
      Bytes name = nameOf(subscription);
      Set<MessageIdentity> dispatched = dispatched(subscription).keySet();
      for (Edit edit : edits) {
        if (!dispatched.isEmpty()
            && stored(edit).subscription().map(name::equals).orElse(true)
            && pending(name, edit).filter(dispatched::contains).isPresent()) {
          consumers.add(subscription);
          break;
        }
      }
    }
    return consumers;
  }

  private static Map<MessageIdentity, Subscription> dispatched(DurableTopicSubscription consumer) {
    Map<MessageIdentity, Subscription> dispatched = new HashMap<>();
    PrivateMembers.dispatched(consumer).forEach(each -> dispatched.put(identity(each), consumer));
    return dispatched;
  }

  /** The edit's message, if the subscription waits for it. */
  private Optional<MessageIdentity> pending(Bytes name, Edit edit) throws IOException {
    Position at = stored(edit).position();
    LaneScan pending = store.pending(name, at.sequence() - 1);
    return pending.advance(1) && pending.current().position().equals(at)
        ? pending.current().identity()
        : Optional.empty();
  }

  private static Bytes nameOf(DurableTopicSubscription subscription) {
    return JmsSubscriptions.name(
        subscription.getSubscriptionKey().getClientId(),
        subscription.getSubscriptionKey().getSubscriptionName());
  }

  private static MessageIdentity identity(MessageReference message) {
    return JmsMessages.identity(message.getMessageId());
  }

  /** Acknowledges what the subscription waits for and has not dispatched, and returns that. */
  private Collection<MessageIdentity> settle(
      Bytes name, List<Edit> edits, Map<MessageIdentity, Subscription> dispatched)
      throws IOException {
    Map<Edit, MessageIdentity> settled = new HashMap<>();
    StoreTransaction transaction = store.gate().call(open -> client.labelled(open.begin()));
    for (Edit edit : edits) {
      Optional<MessageIdentity> identity = pending(name, edit);
      if (identity.filter(dispatched::containsKey).isPresent()) {
        edit.leave(Disconnects.refusal(dispatched.get(identity.get())));
      } else if (identity.isPresent()) {
        transaction.settle(store.storeDestination(), name, stored(edit).position().sequence());
        settled.put(edit, identity.get());
      }
    }
    if (!settled.isEmpty()) {
      client.requireWaiting();
      store.gate().call(open -> transaction.commit());
      // At once, because this subscription needs an undo even if another fails or keeps the
      // message.
      settled.keySet().stream().filter(edit -> edit.changed() == 0).forEach(edit -> edit.count(1));
    }
    return settled.values();
  }

  private void drop(PendingMessageCursor cursor, Set<MessageIdentity> gone) {
    Collection<MessageReference> inMemory =
        CursorScan.take(
                cursor,
                message ->
                    topic.equals(message.getRegionDestination())
                        && gone.contains(identity(message)),
                gone.size())
            .values();
    inMemory.forEach(MessageReference::decrementReferenceCount);
    if (cursor instanceof AbstractStoreCursor paging) {
      CursorMembers.shrink(paging, gone.size() - inMemory.size());
    }
  }
}
