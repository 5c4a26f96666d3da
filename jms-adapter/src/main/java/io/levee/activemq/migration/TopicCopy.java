package io.levee.activemq.migration;

import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.TopicStoreAdapter;
import io.levee.activemq.migration.ContentCopy.CopyBatch;
import io.levee.activemq.migration.FormerStore.FormerTopic;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.store.Bytes;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.SubscriptionInfo;

/**
 * Copies a topic with its durable subscriptions, each of which waits for the same messages then.
 *
 * <p>A subscription of ours starts behind what its topic has. So each is made right before the
 * first message that it waits for is copied, and is given all that come after; mostly that is it.
 * One that has taken later messages before earlier ones, or has a selector, is gone through once
 * more: KahaDB counts no messages that a selector left out, and hands them out again all the same.
 */
final class TopicCopy {

  private static final int SETTLE_BYTES = 64;

  private final FormerTopic from;
  private final TopicStoreAdapter to;
  private final CopyBatch batch;
  private final CopyProgress progress;
  private boolean anyBegun;

  TopicCopy(FormerTopic from, TopicStoreAdapter to, CopyBatch batch, CopyProgress progress) {
    this.from = from;
    this.to = to;
    this.batch = batch;
    this.progress = progress;
  }

  void run() throws Exception {
    List<SubscriptionInfo> pending = new ArrayList<>();
    List<SubscriptionInfo> settled = new ArrayList<>();
    Map<MessageId, List<SubscriptionInfo>> waiting = new HashMap<>();
    for (SubscriptionInfo subscription : from.subscriptions()) {
      Optional<MessageId> first = from.firstPending(subscription);
      if (first.isEmpty()) {
        settled.add(subscription);
      } else {
        pending.add(subscription);
        waiting.computeIfAbsent(first.get(), id -> new ArrayList<>()).add(subscription);
      }
    }
    from.readAll(message -> copy(message, waiting));
    batch.commit();
    if (!waiting.isEmpty()) {
      throw disagreement("has subscriptions with pending messages that are missing from the topic");
    }
    begin(settled);
    batch.commit();
    for (SubscriptionInfo subscription : pending) {
      settleWhatItHasTaken(subscription);
    }
  }

  private void copy(Message message, Map<MessageId, List<SubscriptionInfo>> waiting)
      throws Exception {
    List<SubscriptionInfo> beginning = waiting.remove(message.getMessageId());
    if (beginning != null) {
      batch.commit();
      begin(beginning);
    }
    if (anyBegun) {
      batch.copy(message, to);
      progress.message();
    }
  }

  private void begin(List<SubscriptionInfo> subscriptions) throws IOException {
    for (SubscriptionInfo subscription : subscriptions) {
      to.addSubscription(subscription, false);
      if (!from.keepsNoLocal()) {
        batch.add(0, tx -> UnknownNoLocal.note(tx, subscription));
      }
      progress.subscription();
      anyBegun = true;
    }
  }

  private void settleWhatItHasTaken(SubscriptionInfo subscription) throws Exception {
    String client = subscription.getClientId();
    String name = subscription.getSubscriptionName();
    CopySelector selector = CopySelector.of(subscription);
    if (selector.takesAll()
        && to.getMessageCount(client, name) == from.pendingCount(subscription)) {
      return;
    }
    Bytes stored = JmsSubscriptions.name(subscription);
    LaneScan copied = to.pending(stored, 0);
    int[] kept = new int[1];
    from.readPending(
        subscription,
        message -> {
          progress.requireGoingOn();
          if (selector.takes(message)) {
            settleUpTo(message, copied, stored);
            kept[0]++;
          }
        });
    while (copied.advance(Integer.MAX_VALUE)) {
      settle(copied.current().position(), stored);
    }
    batch.commit();
    if (to.getMessageCount(client, name) != kept[0]) {
      throw disagreement(
          "has %d pending messages for %s:%s, but %d were copied"
              .formatted(kept[0], client, name, to.getMessageCount(client, name)));
    }
  }

  /** Settles what lies before {@code message}, which the subscription waits for. */
  private void settleUpTo(Message message, LaneScan copied, Bytes subscription) throws IOException {
    MessageIdentity wanted = JmsMessages.identity(message.getMessageId());
    while (copied.advance(Integer.MAX_VALUE)) {
      if (copied.current().identity().orElseThrow().equals(wanted)) {
        return;
      }
      settle(copied.current().position(), subscription);
    }
  }

  private void settle(Position position, Bytes subscription) throws IOException {
    batch.add(
        SETTLE_BYTES, tx -> tx.settle(to.storeDestination(), subscription, position.sequence()));
  }

  private IOException disagreement(String what) {
    return new IOException("Topic " + to.storeDestination().name() + " " + what);
  }
}
