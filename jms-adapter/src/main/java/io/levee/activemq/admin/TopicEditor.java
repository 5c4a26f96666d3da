package io.levee.activemq.admin;

import static java.util.stream.Collectors.toSet;

import io.levee.activemq.admin.EditTransaction.Route;
import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.TopicStoreAdapter;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.ReportedSize;
import io.levee.activemq.queue.CursorScan;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.activemq.schema.Corrections;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.Origin;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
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
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.util.BrokerSupport;

/** Deletes and moves messages of a running topic, for one durable subscription after the other. */
final class TopicEditor {

  private final Broker broker;
  private final Topic topic;
  private final TopicStoreAdapter store;
  private final Editor.Client client;

  TopicEditor(Broker broker, Topic topic, TopicStoreAdapter store, Editor.Client client) {
    this.broker = broker;
    this.topic = topic;
    this.store = store;
    this.client = client;
  }

  /** Refuses a move, or creates its queue, before a client is disconnected or a lock is taken. */
  void prepareTargets(List<Edit> edits) throws Exception {
    for (Destination target :
        edits.stream().flatMap(edit -> edit.operation().target().stream()).distinct().toList()) {
      ActiveMQDestination name = BrokerDestinations.toJms(target);
      // A send to a topic takes its subscriptions' locks, and the move holds one already.
      if (target.kind() != Destination.Kind.QUEUE || name.isComposite()) {
        throw new IOException(
            "A subscription's messages can only move to one queue, not " + target);
      }
      EditTransaction.requireRoom(broker);
      broker.addDestination(BrokerSupport.getConnectionContext(broker), name, false);
    }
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
        take(each.name(), own);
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

  private void take(Bytes name, List<Edit> edits) throws IOException {
    Optional<DurableTopicSubscription> known =
        topic.getDurableTopicSubs().values().stream()
            .filter(subscription ->
                name.equals(JmsSubscriptions.name(subscription.getSubscriptionKey())))
            .findAny();
    if (known.isEmpty()) { // it counts its messages when it becomes active
      settle(name, edits, null);
      return;
    }
    DurableTopicSubscription subscription = known.get();
    synchronized (CursorMembers.pendingLock(subscription)) {
      forget(topic, subscription, settle(name, edits, subscription));
    }
  }

  /** Takes settled messages out of the cursor and the counts. The caller holds the pending lock. */
  static void forget(
      Topic topic, DurableTopicSubscription subscription, Set<MessageIdentity> gone) {
    PendingMessageCursor cursor = PrivateMembers.persistent(subscription, topic).orElse(null);
    if (cursor != null) {
      Predicate<MessageReference> isGone =
          each -> topic.equals(each.getRegionDestination()) && gone.contains(identity(each));
      Collection<MessageReference> inMemory = CursorScan.take(cursor, isGone, gone.size()).values();
      inMemory.forEach(MessageReference::decrementReferenceCount);
      if (cursor instanceof AbstractStoreCursor paging) {
        CursorMembers.shrink(paging, gone.size() - inMemory.size());
      }
    }
    subscription.getSubscriptionStatistics().getDequeues().add(gone.size());
    topic.getDestinationStatistics().getDequeues().add(gone.size());
  }

  /** The subscriptions that have dispatched a message which {@code edits} would take from them. */
  List<Subscription> consumers(List<Edit> edits) throws IOException {
    List<Subscription> consumers = new ArrayList<>();
    for (DurableTopicSubscription subscription : topic.getDurableTopicSubs().values()) {
      Bytes name = JmsSubscriptions.name(subscription.getSubscriptionKey());
      Set<MessageIdentity> dispatched = dispatched(subscription);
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

  static Set<MessageIdentity> dispatched(DurableTopicSubscription consumer) {
    return PrivateMembers.dispatched(consumer).stream().map(TopicEditor::identity).collect(toSet());
  }

  static MessageIdentity identity(MessageReference message) {
    return JmsMessages.identity(message.getMessageId());
  }

  /** The edit's message, if the subscription waits for it. */
  private Optional<MessageIdentity> pending(Bytes name, Edit edit) throws IOException {
    Position at = stored(edit).position();
    LaneScan pending = store.pending(name, at.sequence() - 1);
    return pending.advance(1) && pending.current().position().equals(at)
        ? pending.current().identity()
        : Optional.empty();
  }

  /**
   * Takes what the subscription waits for and has not dispatched, and returns that.
   *
   * @param consumer null if the topic does not know it
   */
  private Set<MessageIdentity> settle(
      Bytes name, List<Edit> edits, DurableTopicSubscription consumer) throws IOException {
    Set<MessageIdentity> dispatched = consumer == null ? Set.of() : dispatched(consumer);
    Map<Edit, MessageIdentity> settled = new LinkedHashMap<>();
    Set<MessageIdentity> seen = new HashSet<>();
    for (Edit edit : edits) {
      Optional<MessageIdentity> id = pending(name, edit);
      if (id.filter(dispatched::contains).isPresent()) {
        edit.leave(Disconnects.refusal(consumer));
      } else if (id.filter(seen::add).isPresent()) {
        settled.put(edit, id.get());
      }
    }
    commit(name, settled.keySet());
    // At once, because this subscription needs an undo even if another fails or keeps the message.
    settled.keySet().stream().filter(edit -> edit.changed() == 0).forEach(edit -> edit.count(1));
    return Set.copyOf(settled.values());
  }

  /** Removes from {@code edits} the moves whose copies would not arrive, and commits the rest. */
  private void commit(Bytes name, Set<Edit> edits) throws IOException {
    Origin source = new Origin(topic.getActiveMQDestination(), Optional.of(name));
    ConnectionContext context = BrokerSupport.getConnectionContext(broker);
    while (!edits.isEmpty()) {
      try (EditTransaction transaction =
          new EditTransaction(source, store, context, Route.DIRECT)) {
        for (Edit edit : List.copyOf(edits)) {
          Optional<String> obstacle = resend(edit, transaction);
          if (obstacle.isPresent()) {
            edit.leave(obstacle.get());
            edits.remove(edit);
          } else {
            transaction.settle(store, stored(edit).position().sequence());
          }
        }
        if (!edits.isEmpty() && !transaction.isSpoiled()) {
          client.requireWaiting();
          transaction.commit(client);
          return;
        }
      }
    }
  }

  /** Sends the copy of a move, or returns why the message must stay. */
  private Optional<String> resend(Edit edit, EditTransaction transaction) throws IOException {
    Destination target = edit.operation().target().orElse(null);
    if (target == null) {
      return Optional.empty();
    }
    Optional<StoredMessage> stored = store.read(open -> open.read(stored(edit).position()));
    Message original = stored.isPresent() ? store.toJms(stored.get()).orElse(null) : null;
    Message message = original == null ? null : Corrections.apply(edit, original);
    if (message == null || message.isExpired()) {
      return Optional.of(message == null ? Edit.GONE : QueueEditor.EXPIRED);
    }
    try {
      return ReportedSize.withoutGrowth(
          () -> transaction.resend(message, BrokerDestinations.toJms(target)));
    } catch (Exception e) {
      return Optional.of(target + " has refused it: " + BrokerEditor.reason(e));
    }
  }
}
