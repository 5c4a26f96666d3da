package io.levee.cli.transfer.kahadb;

import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.cli.console.Plural;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.scan.SubscriptionScan;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.store.TopicMessageStore;

/**
 * Recreates a topic's durable subscriptions while its messages are copied. Each starts just before
 * its first pending message, and acknowledges the later ones that it had acknowledged.
 */
final class SubscriptionCopy {

  private final Map<SubscriptionScan, SubscriptionInfo> all = new LinkedHashMap<>();
  private final Set<SubscriptionScan> started = new HashSet<>();
  private final List<SubscriptionInfo> acknowledging = new ArrayList<>();
  private final Map<SubscriptionInfo, Long> gaps = new LinkedHashMap<>();
  private final TopicMessageStore to;
  private final Totals totals;
  private final Consumer<String> risks;
  private long unsubscribed;

  /** {@code risks} hears of each subscription whose messages KahaDB may lose or repeat. */
  SubscriptionCopy(
      List<SubscriptionScan> subscriptions,
      TopicMessageStore to,
      Totals totals,
      Consumer<String> risks)
      throws IOException {
    this.risks = risks;
    this.to = to;
    this.totals = totals;
    Set<String> keys = new HashSet<>();
    for (SubscriptionScan scan : subscriptions) {
      Optional<SubscriptionInfo> info = scan.toJms();
      Consumer<String> report = scan.info().pendingCount() > 0 ? risks : totals::warn;
      if (info.isEmpty()) {
        report.accept(
            "KahaDB cannot hold subscription %s of %s, which a broker did not create: left out %s."
                .formatted(
                    scan.info().name().toUtf8(),
                    scan.info().topic(),
                    Plural.of(scan.info().pendingCount(), "pending message")));
      } else if (keys.add(JmsSubscriptions.readable(scan.info().name()))) {
        all.put(scan, info.get());
        if (scan.isNoLocalUnknown()) {
          report.accept(
              ("Subscription %s of %s has had no consumer since the migration from JDBC, and is written without noLocal."
                      + " If its consumer uses noLocal, a broker on KahaDB deletes its backlog: connect that consumer to Levee once, and export again.")
                  .formatted(JmsSubscriptions.readable(scan.info().name()), scan.info().topic()));
        }
      } else {
        throw new IOException(
            "KahaDB cannot tell two subscriptions of %s apart, because both are named '%s'. Remove one of them."
                .formatted(scan.info().topic(), JmsSubscriptions.readable(scan.info().name())));
      }
    }
  }

  /** Call it for every message of the topic. Returns whether a subscription waits for it. */
  boolean before(long sequence, long messagesLeft) throws IOException {
    acknowledging.clear();
    boolean needed = false;
    for (Map.Entry<SubscriptionScan, SubscriptionInfo> each : all.entrySet()) {
      if (each.getKey().isPending(sequence, messagesLeft)) {
        needed = true;
        start(each.getKey());
      } else if (started.contains(each.getKey())) {
        acknowledging.add(each.getValue());
      }
    }
    unsubscribed += all.isEmpty() ? 1 : 0;
    return needed;
  }

  /** Call it when the message is in KahaDB. */
  void after(Message message) throws IOException {
    MessageId id = message.getMessageId();
    for (SubscriptionInfo subscription : acknowledging) {
      if (selects(subscription, message)) {
        gaps.merge(subscription, 1L, Long::sum);
      }
      // After an "unmatched" acknowledgement KahaDB would deliver the message again.
      MessageAck ack = new MessageAck();
      ack.setAckType(MessageAck.INDIVIDUAL_ACK_TYPE);
      ack.setMessageID(id);
      ack.setDestination(to.getDestination());
      to.acknowledge(null, subscription.getClientId(), subscription.getSubscriptionName(), id, ack);
    }
  }

  private static boolean selects(SubscriptionInfo subscription, Message message) {
    try {
      return OfflineStore.selects(subscription, message);
    } catch (JMSException cannotTell) {
      return true; // the risk is then reported
    }
  }

  /** Creates the subscriptions that have no pending message. */
  void finish() throws IOException {
    for (SubscriptionScan scan : all.keySet()) {
      start(scan);
    }
    gaps.forEach((subscription, count) ->
        risks.accept(
            ("Subscription %s:%s of %s has acknowledged %s out of order, which KahaDB can deliver again after a restart."
                    + " To rule that out, let it consume its backlog on Levee, and export again.")
                .formatted(
                    subscription.getClientId(),
                    subscription.getSubscriptionName(),
                    to.getDestination(),
                    Plural.of(count, "message"))));
    if (unsubscribed > 0) {
      totals.warn(
          "KahaDB cannot hold messages of %s without a durable subscription: left out %s."
              .formatted(to.getDestination(), Plural.of(unsubscribed, "message")));
    }
  }

  private void start(SubscriptionScan scan) throws IOException {
    if (started.add(scan)) {
      to.addSubscription(all.get(scan), false);
      totals.add(Totals.Unit.SUBSCRIPTIONS);
    }
  }
}
