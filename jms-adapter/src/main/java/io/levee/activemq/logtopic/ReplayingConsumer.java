package io.levee.activemq.logtopic;

import io.levee.activemq.access.PlainLogger;
import io.levee.store.topic.Seek;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionId;
import org.slf4j.Logger;

/** A consumer that asked for a replay: of one topic, or of all that its wildcards match. */
final class ReplayingConsumer {

  private static final Logger LOG = PlainLogger.of(ReplayingConsumer.class);

  private final Seek from;
  private final Map<ActiveMQDestination, ConsumerReplay> replays = new ConcurrentHashMap<>();
  private final GivenMessages given = new GivenMessages();
  private final Map<TransactionId, List<MessageAck>> undecided = new ConcurrentHashMap<>();
  private volatile boolean leaving;

  ReplayingConsumer(Seek from) {
    this.from = from;
  }

  Seek from() {
    return from;
  }

  GivenMessages given() {
    return given;
  }

  /** It is about to be closed, or has lost its connection; a topic may also go before it does. */
  void leave() {
    leaving = true;
  }

  boolean isLeaving() {
    return leaving;
  }

  /** How far it has come in a topic that was removed under it, and comes again. */
  Optional<ReplayCursor> cursorIn(ActiveMQDestination topic) {
    return Optional.ofNullable(replays.get(topic)).map(ConsumerReplay::cursor);
  }

  /** It does not come back, and topics that were removed before it do not see it go. */
  void forgetPositions() {
    replays.forEach((topic, replay) -> {
      try {
        replay.cursor().forget();
      } catch (IOException e) {
        LOG.warn(
            "Cannot delete a consumer's replay position in {}; it remains until the next start",
            topic,
            e);
      }
    });
  }

  void add(ActiveMQDestination topic, ConsumerReplay replay) {
    replays.put(topic, replay);
  }

  /** Lets its replays look whether it takes more. */
  void wake() {
    replays.values().forEach(ConsumerReplay::wake);
  }

  /** Has them look now, for who asks for a message and does not wait. */
  void lookNow() {
    replays.values().forEach(ConsumerReplay::lookNow);
  }

  void stop() {
    replays.values().forEach(ConsumerReplay::stop);
  }

  /**
   * Takes note of what it has worked off; in a transaction at the commit. When it waits for the
   * answer, its position is stored before that.
   */
  void acknowledge(MessageAck ack) {
    if (ack.isInTransaction()) {
      undecided
          .computeIfAbsent(ack.getTransactionId(), begun -> new CopyOnWriteArrayList<>())
          .add(ack);
    } else {
      given.take(ack);
      if (ack.isResponseRequired()) {
        storePlaces();
      }
    }
    wake();
  }

  void commit(TransactionId transaction) {
    List<MessageAck> decided = undecided.remove(transaction);
    if (decided != null) {
      decided.forEach(given::take);
      storePlaces();
      wake();
    }
  }

  /** What was acknowledged is done, whether its position can be stored or not. */
  private void storePlaces() {
    replays.forEach((topic, replay) -> {
      try {
        replay.cursor().store();
      } catch (IOException e) {
        LOG.warn("Cannot save a consumer's replay position in {}", topic, e);
      }
    });
  }

  void rollback(TransactionId transaction) {
    undecided.remove(transaction);
  }

  /**
   * What a consumer was given and has not acknowledged, in the order in which it gets it. It may
   * have messages of several topics, and one acknowledgement speaks for all of them. For any
   * thread.
   */
  static final class GivenMessages {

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
        note(
            new Key(cursor.topic(), message.getMessageId(), position), new Given(cursor, position));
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
}
