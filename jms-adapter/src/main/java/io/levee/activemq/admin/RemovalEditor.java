package io.levee.activemq.admin;

import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.StoreEditor;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.util.BrokerSupport;

/** Removes a queue or a durable subscription from a running broker, unless it is in use. */
record RemovalEditor(Broker broker, BrokerStores stores, Editor.Client client) {

  /** Any timeout but 0 makes ActiveMQ remove a queue that a consumer has only just joined. */
  private static final long FORCED = 1;

  void apply(Edit edit) throws Exception {
    Subject.Removal removal = (Subject.Removal) edit.subject();
    RegionBroker regions = (RegionBroker) broker.getAdaptor(RegionBroker.class);
    Optional<DurableTopicSubscription> durable =
        removal
            .subscription()
            .flatMap(name ->
                ((TopicRegion) regions.getTopicRegion())
                    .getDurableSubscriptions().values().stream()
                        .filter(it -> JmsSubscriptions.name(it.getSubscriptionKey()).equals(name))
                        .findAny());
    if (durable.isPresent()) {
      remove(durable.get(), removal, edit);
    } else if (BrokerEditor.region(broker, removal.destination()) instanceof Queue queue
        && queue.getMessageStore() instanceof QueueStoreAdapter store) {
      remove(queue, store, removal, edit);
    } else { // the broker keeps none of it in memory
      new StoreEditor(stores.gate().unguarded()).apply(List.of(edit), client);
    }
  }

  private void remove(Queue queue, QueueStoreAdapter store, Subject.Removal removal, Edit edit)
      throws Exception {
    Optional<Subscription> consumer = queue.getConsumers().stream().findFirst();
    if (consumer.isPresent()) {
      edit.leave(Disconnects.name(consumer.get()) + " uses it; stop its consumers first");
    } else if (edit.operation().action() == Operation.Action.DELETE) {
      client.requireWaiting();
      // The store goes first, because the broker purges what has arrived, and cannot turn back.
      if (removal.withMessages()
          || (!hasUnstored(queue)
              && store.removeWith(open -> new StoreEditor(open).remove(removal)))) {
        broker.removeDestination(
            BrokerSupport.getConnectionContext(broker), queue.getActiveMQDestination(), FORCED);
        edit.count(1);
      } else {
        edit.leave(Edit.NOT_EMPTY);
      }
    }
  }

  private void remove(DurableTopicSubscription durable, Subject.Removal removal, Edit edit)
      throws Exception {
    if (durable.isActive()) {
      edit.leave(Disconnects.name(durable) + " uses it; stop that client first");
    } else if (edit.operation().action() == Operation.Action.DELETE) {
      if (mustKeepInAnyTopic(removal)) {
        edit.leave(Edit.NOT_EMPTY);
        return;
      }
      RemoveSubscriptionInfo info = new RemoveSubscriptionInfo();
      info.setClientId(durable.getSubscriptionKey().getClientId());
      info.setSubscriptionName(durable.getSubscriptionKey().getSubscriptionName());
      ConnectionContext context = BrokerSupport.getConnectionContext(broker).copy();
      context.setClientId(info.getClientId());
      client.requireWaiting();
      broker.removeSubscription(context, info);
      edit.count(1);
    }
  }

  /** Whether it has non-persistent messages, or an open transaction has sent it any. */
  private boolean hasUnstored(Queue queue) {
    return stores.transactions().uses(Destination.queue(queue.getName()))
        || (queue instanceof EditableQueue own && own.countUnstored().count() > 0);
  }

  /** The broker removes a subscription from all its topics. */
  private boolean mustKeepInAnyTopic(Subject.Removal removal) throws IOException {
    return stores
        .gate()
        .call(store ->
            store.destinations().stream()
                .map(DestinationInfo::destination)
                .filter(it -> it.kind() == Destination.Kind.TOPIC)
                .map(it -> new Subject.Removal(it, removal.subscription(), removal.withMessages()))
                .anyMatch(new StoreEditor(store)::mustKeep));
  }
}
