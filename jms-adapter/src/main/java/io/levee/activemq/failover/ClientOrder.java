package io.levee.activemq.failover;

import io.levee.activemq.schema.MessageKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;

/**
 * Translates the acknowledgements of a reconnected consumer from the client's order of messages to
 * the broker's. The client first has those that it kept from the lost connection, then the others
 * in dispatch order.
 *
 * <p>The broker resolves each end of a range to the first dispatched message with that id. A later
 * copy, from another destination, can be inside a range but not at its end. If no range covers it,
 * it is deferred until the earlier copies are gone. Thread-safe.
 */
final class ClientOrder {

  private final Set<MessageKey> dispatched = new LinkedHashSet<>();
  private final Set<MessageKey> keptByClient = new LinkedHashSet<>();
  private final Map<MessageKey, MessageAck> deferred = new HashMap<>();

  synchronized void dispatched(MessageKey message) {
    dispatched.add(message);
  }

  /** The client had received it, and did not put it behind the others when it came again. */
  synchronized void keptByClient(MessageKey message) {
    keptByClient.add(message);
  }

  static MessageKey lastOf(MessageAck ack) {
    return new MessageKey(ack.getDestination(), ack.getLastMessageId());
  }

  /** The messages that the client means; none when they cannot be determined. */
  synchronized List<MessageKey> meantBy(MessageAck ack) {
    MessageKey last = lastOf(ack);
    int count = ack.getMessageCount();
    if (count < 1 || !dispatched.contains(last)) {
      return List.of();
    }
    if (count == 1) {
      return List.of(last);
    }
    List<MessageKey> brokerOrder =
        dispatched.stream().filter(message -> !deferred.containsKey(message)).toList();
    List<MessageKey> clientOrder = new ArrayList<>(keptByClient);
    brokerOrder.stream()
        .filter(message -> !keptByClient.contains(message))
        .forEach(clientOrder::add);
    if (count == Math.max(keptByClient.size(), clientOrder.indexOf(last) + 1)) {
      List<MessageKey> head = clientOrder.subList(0, count);
      return head.stream().anyMatch(message -> isFirstOf(ack, message)) ? head : List.of();
    }
    // Otherwise the broker's own reading stands if both ends and the count agree with it.
    int end = brokerOrder.indexOf(last) + 1;
    List<MessageKey> range = brokerOrder.subList(Math.max(0, end - count), end);
    boolean agrees =
        range.size() == count
            && isFirstOf(ack, range.get(0))
            && (keptByClient.isEmpty() || keptByClient.containsAll(range));
    return agrees ? range : List.of();
  }

  private static boolean isFirstOf(MessageAck ack, MessageKey message) {
    return message.id().equals(ack.getFirstMessageId());
  }

  /** The ranges, in the broker's order, that cover the most of {@code meant} and nothing else. */
  synchronized List<List<MessageKey>> rangesOf(List<MessageKey> meant) {
    Set<MessageKey> left = new HashSet<>(meant);
    Set<MessageId> seen = new HashSet<>();
    List<List<MessageKey>> ranges = new ArrayList<>();
    List<MessageKey> range = new ArrayList<>();
    List<MessageKey> laterCopies = new ArrayList<>();
    for (Iterator<MessageKey> all = dispatched.iterator(); all.hasNext() && !left.isEmpty(); ) {
      MessageKey message = all.next();
      boolean firstCopy = seen.add(message.id());
      if (!left.remove(message)) {
        range = new ArrayList<>();
      } else if (firstCopy) {
        if (range.isEmpty()) {
          ranges.add(range);
        } else {
          range.addAll(laterCopies);
        }
        laterCopies.clear();
        range.add(message);
      } else {
        laterCopies.add(message);
      }
    }
    return ranges;
  }

  /** The broker has removed {@code ranges}; the rest of {@code meant} is deferred. */
  synchronized void settled(MessageAck ack, List<MessageKey> meant, List<List<MessageKey>> ranges) {
    ranges.forEach(range -> range.forEach(dispatched::remove));
    for (MessageKey message : meant) {
      keptByClient.remove(message);
      if (dispatched.contains(message)) {
        MessageAck single = narrow(ack, List.of(message));
        single.setTransactionId(null);
        deferred.put(message, single);
      }
    }
  }

  /** Takes the next deferred acknowledgement whose message is now the first with its id. */
  synchronized Optional<MessageAck> nextDeferred() {
    Set<MessageId> seen = new HashSet<>();
    for (Iterator<MessageKey> all = dispatched.iterator(); all.hasNext() && !deferred.isEmpty(); ) {
      MessageKey message = all.next();
      if (seen.add(message.id()) && deferred.containsKey(message)) {
        all.remove();
        return Optional.of(deferred.remove(message));
      }
    }
    return Optional.empty();
  }

  /** Whether no known difference between the two orders is left. */
  synchronized boolean matchesBroker() {
    return keptByClient.isEmpty() && deferred.isEmpty();
  }

  /** A copy of {@code ack} that covers only {@code range}. */
  static MessageAck narrow(MessageAck ack, List<MessageKey> range) {
    MessageKey last = range.getLast();
    MessageAck part = new MessageAck();
    ack.copy(part);
    part.setDestination(last.destination());
    part.setFirstMessageId(range.get(0).id());
    part.setLastMessageId(last.id());
    part.setMessageCount(range.size());
    part.setPoisonCause(ack.getPoisonCause());
    return part;
  }
}
