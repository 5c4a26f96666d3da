package io.levee.activemq.logtopic;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;

/**
 * What a consumer was given and has not acknowledged, in the order in which it gets it. It may have
 * messages of several topics, and one acknowledgement speaks for all of them. For any thread.
 */
final class GivenMessages {

  /** One id can be in several topics, and at several positions of one. */
  private record Key(ActiveMQDestination topic, MessageId id, long position) {}

  private record Given(ReplayCursor cursor, long position) {
    void take() {
      cursor.take(position);
    }
  }

  private final ReentrantLock giving = new ReentrantLock();
  private final Map<Key, Given> unacknowledged = new LinkedHashMap<>();

  /** Gives the consumer a message of the log, one after the other. */
  void give(Subscription consumer, ReplayCursor cursor, long position, Message message)
      throws Exception {
    giving.lock();
    try {
      note(new Key(cursor.topic(), message.getMessageId(), position), new Given(cursor, position));
      consumer.add(message);
    } finally {
      giving.unlock();
    }
  }

  private synchronized void note(Key key, Given given) {
    unacknowledged.put(key, given);
  }

  /** Only a usual acknowledgement speaks for all before its message, too. */
  synchronized void take(MessageAck ack) {
    boolean alone = ack.isIndividualAck() || ack.isPoisonAck() || ack.isExpiredAck();
    if (!alone && !ack.isStandardAck()) {
      return;
    }
    Optional<Key> last = find(ack, ack.getLastMessageId());
    if (last.isPresent()) {
      Optional<Key> first =
          alone ? find(ack, ack.getFirstMessageId()).or(() -> last) : Optional.empty();
      take(first, last.get());
    }
  }

  /** Some clients name neither the topic of a message nor its number. */
  private Optional<Key> find(MessageAck ack, MessageId id) {
    if (id == null) {
      return Optional.empty();
    }
    Key named = new Key(ack.getDestination(), id, id.getBrokerSequenceId());
    return unacknowledged.containsKey(named)
        ? Optional.of(named)
        : unacknowledged.keySet().stream().filter(key -> key.id().equals(id)).findFirst();
  }

  private void take(Optional<Key> first, Key last) {
    if (first.equals(Optional.of(last))) {
      unacknowledged.remove(last).take();
      return;
    }
    boolean within = first.isEmpty();
    Iterator<Map.Entry<Key, Given>> all = unacknowledged.entrySet().iterator();
    for (boolean more = true; more && all.hasNext(); ) {
      Map.Entry<Key, Given> next = all.next();
      within |= first.equals(Optional.of(next.getKey()));
      more = !next.getKey().equals(last);
      if (within) {
        next.getValue().take();
        all.remove();
      }
    }
  }
}
