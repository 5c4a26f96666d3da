package io.levee.activemq.transaction;

import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.BrokerTransactions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.transaction.Transaction;

/**
 * Lets an XA session start a branch while its previous one is undecided. The client acknowledges
 * everything it has received since its last completed branch, so the second range includes the
 * first. A message can belong to only one prepared branch, so this class trims the overlap.
 */
public final class OverlappingAcks {

  /** Each consumer's latest range in an undecided branch, as the client sent it. */
  private final Map<ConsumerId, MessageAck> claims = new ConcurrentHashMap<>();

  private final Broker next;
  private final HeldMessages held;

  public OverlappingAcks(Broker next, HeldMessages held) {
    this.next = next;
    this.held = held;
  }

  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    if (!isXaRange(ack)) {
      held.acknowledge(consumer, ack);
      return;
    }
    Transaction branch =
        BrokerTransactions.get(next, consumer.getConnectionContext(), ack.getTransactionId());
    int before = branch.size();
    ConsumerId id = ack.getConsumerId();
    MessageAck earlier = claims.get(id);
    if (earlier != null
        && earlier.getFirstMessageId().equals(ack.getFirstMessageId())
        && consumer.getSubscription() instanceof PrefetchSubscription subscription) {
      held.acknowledge(consumer, trimmed(ack, earlier, dispatched(subscription)));
    } else {
      held.acknowledge(consumer, ack);
    }
    if (branch.size() > before) { // else the broker ignored the range
      claims.put(id, ack);
      BrokerTransactions.atEnd(branch, () -> claims.remove(id, ack));
    }
  }

  private static boolean isXaRange(MessageAck ack) {
    return ack.isStandardAck()
        && ack.isInTransaction()
        && ack.getTransactionId().isXATransaction()
        && ack.getFirstMessageId() != null;
  }

  private static MessageAck trimmed(
      MessageAck ack, MessageAck earlier, List<MessageId> dispatched) {
    int first = dispatched.indexOf(earlier.getLastMessageId()) + 1;
    int last = dispatched.indexOf(ack.getLastMessageId());
    if (first == 0 || last < first) {
      return ack;
    }
    MessageAck rest = new MessageAck();
    ack.copy(rest);
    rest.setFirstMessageId(dispatched.get(first));
    rest.setMessageCount(last - first + 1);
    return rest;
  }

  private static List<MessageId> dispatched(PrefetchSubscription subscription) {
    return PrivateMembers.dispatched(subscription).stream()
        .map(MessageReference::getMessageId)
        .toList();
  }
}
