package io.levee.activemq.logtopic;

import io.levee.activemq.access.PlainLogger;
import io.levee.store.topic.Seek;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.MessageAck;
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
}
