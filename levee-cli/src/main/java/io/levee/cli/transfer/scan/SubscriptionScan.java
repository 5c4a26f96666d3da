package io.levee.cli.transfer.scan;

import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.NoLocalNote;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.SubscriptionInfo;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Follows one durable subscription through a scan of its topic. */
public final class SubscriptionScan {

  private final MessageStore store;
  private final SubscriptionInfo info;
  private final long firstPending;
  private long pendingLeft;

  private SubscriptionScan(MessageStore store, SubscriptionInfo info, long lastSequence) {
    this.store = store;
    this.info = info;
    this.pendingLeft = info.pendingCount();
    this.firstPending =
        store
            .subscriptions()
            .browse(info.topic(), info.name(), PageRequest.first(1))
            .items()
            .stream()
            .map(message -> message.position().sequence())
            .findFirst()
            .orElse(lastSequence + 1);
  }

  /** The subscriptions of {@code destination}; none unless it is a JMS topic. */
  public static List<SubscriptionScan> of(MessageStore store, DestinationInfo destination) {
    if (destination.destination().kind() != Destination.Kind.TOPIC) {
      return List.of();
    }
    return store.subscriptions().list(destination.destination()).stream()
        .map(info -> new SubscriptionScan(store, info, destination.lastSequence()))
        .toList();
  }

  public SubscriptionInfo info() {
    return info;
  }

  /** The sequence of its first pending message, or the topic's next sequence if it has none. */
  public long firstPending() {
    return firstPending;
  }

  /** The broker's form of the subscription; empty if an application created it. */
  public Optional<org.apache.activemq.command.SubscriptionInfo> toJms() {
    return decode().map(jms -> NoLocalNote.apply(store, jms));
  }

  /** Whether it was copied from a JDBC store, and has had no consumer since. */
  public boolean isNoLocalUnknown() {
    return NoLocalNote.find(store, info.name()).equals(Optional.of(NoLocalNote.UNKNOWN));
  }

  private Optional<org.apache.activemq.command.SubscriptionInfo> decode() {
    try {
      return Optional.of(new JmsSubscriptions().toJms(info.data()))
          .filter(jms -> JmsSubscriptions.name(jms).equals(info.name()))
          .filter(jms -> jms.getClientId() != null && jms.getSubscriptionName() != null);
    } catch (IOException | RuntimeException e) {
      return Optional.empty();
    }
  }

  /**
   * Whether the next message of the scan is pending. Call it once for every message, in order.
   *
   * @param messagesLeft the messages of the topic from this one on
   */
  public boolean isPending(long sequence, long messagesLeft) {
    if (sequence < firstPending || pendingLeft == 0) {
      return false;
    }
    // Without gaps ahead there is nothing to look up.
    boolean pending =
        pendingLeft == messagesLeft
            || store.subscriptions().isPending(info.topic(), info.name(), sequence);
    pendingLeft -= pending ? 1 : 0;
    return pending;
  }
}
