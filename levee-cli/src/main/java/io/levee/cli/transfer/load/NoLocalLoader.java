package io.levee.cli.transfer.load;

import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.NoLocalNote;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Item;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.command.SubscriptionInfo;

/** Keeps an imported subscription and its {@link NoLocalNote} in agreement, on all its topics. */
final class NoLocalLoader {

  private final LoadContext context;
  private final MessageStore store;
  private final CollectionLoader collections;

  NoLocalLoader(LoadContext context, CollectionLoader collections) {
    this.context = context;
    this.store = context.store();
    this.collections = collections;
  }

  /** If the flag of {@code imported} is {@code unknown}, it takes that of a stored namesake. */
  void reconcile(SubscriptionInfo imported, boolean unknown) throws IOException {
    if (unknown && imported.isNoLocal()) {
      throw new IllegalArgumentException(
          "A subscription cannot have both \"noLocal\" and \"noLocalUnknown\". Remove one of them.");
    }
    Bytes name = JmsSubscriptions.name(imported);
    if (!unknown && NoLocalNote.find(store, name).isEmpty()) {
      return;
    }
    Optional<SubscriptionInfo> stored = findOnAnyTopic(name);
    if (stored.isEmpty()) {
      NoLocalNote.delete(store, name);
      if (unknown) {
        collections.note(new Item(NoLocalNote.key(name), NoLocalNote.UNKNOWN.value()));
        context.batch().commit();
      }
    } else if (unknown) {
      imported.setNoLocal(stored.get().isNoLocal());
    } else if (imported.isNoLocal() != stored.get().isNoLocal()) {
      throw new IllegalArgumentException(
          "%s has this subscription with another noLocal. Remove it, or rename one of them."
              .formatted(stored.get().getDestination()));
    }
  }

  private Optional<SubscriptionInfo> findOnAnyTopic(Bytes name) throws IOException {
    for (DestinationInfo info : store.destinations()) {
      if (info.destination().kind() == Destination.Kind.TOPIC) {
        Optional<io.levee.store.SubscriptionInfo> found =
            store.subscriptions().find(info.destination(), name);
        if (found.isPresent()) {
          return Optional.of(
              NoLocalNote.apply(store, new JmsSubscriptions().toJms(found.get().data())));
        }
      }
    }
    return Optional.empty();
  }
}
