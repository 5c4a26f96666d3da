package io.levee.activemq.migration;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.NoLocalNote;
import io.levee.store.Bytes;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.util.SubscriptionKey;

/**
 * Takes the {@code noLocal} flag of a subscription from its first consumer after a migration. The
 * JDBC store does not keep that flag, and the broker deletes the backlog of a subscription whose
 * flag seems to have changed.
 */
public final class UnknownNoLocal {

  private UnknownNoLocal() {}

  /** Notes that the flag of {@code subscription} is unknown. */
  static void note(StoreTransaction transaction, SubscriptionInfo subscription) {
    transaction.put(
        BrokerCollections.MIGRATION,
        NoLocalNote.key(JmsSubscriptions.name(subscription)),
        NoLocalNote.UNKNOWN.value());
  }

  /** Call before the broker adds a durable consumer. */
  public static void learn(
      BrokerService broker, StoreHandle handle, String clientId, ConsumerInfo info)
      throws IOException {
    StoreGate gate = handle.current().map(BrokerStores::gate).orElse(null);
    if (gate == null) {
      return;
    }

    Bytes name = JmsSubscriptions.name(clientId, info.getSubscriptionName());
    Optional<NoLocalNote> note = gate.call(store -> NoLocalNote.find(store, name));
    if (note.isEmpty()) {
      return;
    }
    boolean unknown = note.get() == NoLocalNote.UNKNOWN;
    Optional<Subscription> recovered =
        recovered(broker, new SubscriptionKey(clientId, info.getSubscriptionName()));
    if (unknown && info.isNoLocal()) {
      gate.run(store -> NoLocalNote.SET.write(store, name));
      recovered.ifPresent(subscription -> subscription.getConsumerInfo().setNoLocal(true));
    } else if (!info.isNoLocal() && (unknown || recovered.isEmpty())) {
      // A note outlives its subscription if the topic is removed.
      gate.run(store -> NoLocalNote.delete(store, name));
    }
  }

  private static Optional<Subscription> recovered(BrokerService broker, SubscriptionKey key) {
    return broker.getRegionBroker() instanceof RegionBroker regions
            && regions.getTopicRegion() instanceof TopicRegion topics
        ? Optional.ofNullable(topics.getDurableSubscriptions().get(key))
        : Optional.empty();
  }
}
