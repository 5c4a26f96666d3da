package io.levee.activemq.logtopic;

import io.levee.activemq.access.PlainLogger;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerId;
import org.slf4j.Logger;

/** The consumers of a broker that asked for a replay, and the threads that serve them. */
final class ReplayingConsumers {

  private static final long IDLE_SECONDS = 10;

  /** A consumer that lost its connection, and a topic in which its position is kept. */
  private record Lost(ActiveMQDestination topic, String consumer) {}

  private static final Logger LOG = PlainLogger.of(ReplayingConsumers.class);

  private final Executor afterReconnect;
  private final Map<ConsumerId, ReplayingConsumer> all = new ConcurrentHashMap<>();
  private final Map<Lost, Object> awaited = new ConcurrentHashMap<>();

  // As many as work at the same time: one may be held up by the network of its consumer.
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("levee-replay-", 1).factory(),
          new ThreadPoolExecutor.DiscardPolicy()); // the broker stops, and every replay with it

  /** Consumers that may take so long to come back when they have lost their connection. */
  ReplayingConsumers(long reconnectMillis) {
    afterReconnect =
        CompletableFuture.delayedExecutor(reconnectMillis, TimeUnit.MILLISECONDS, threads);
  }

  /** The same; what is to be done after that time goes to {@code afterReconnect}. */
  ReplayingConsumers(Executor afterReconnect) {
    this.afterReconnect = afterReconnect;
  }

  ThreadPoolExecutor threads() {
    return threads;
  }

  void add(ConsumerId id, ReplayingConsumer consumer) {
    all.put(id, consumer);
    awaited.keySet().removeIf(lost -> lost.consumer().equals(id.toString()));
  }

  Optional<ReplayingConsumer> find(ConsumerId id) {
    return Optional.ofNullable(all.get(id));
  }

  void remove(ConsumerId id) {
    ReplayingConsumer removed = all.remove(id);
    if (removed != null) {
      removed.stop();
    }
  }

  void wakeAll() {
    forEach(ReplayingConsumer::wake);
  }

  void forEach(Consumer<ReplayingConsumer> action) {
    all.values().forEach(action);
  }

  /**
   * Forgets the position of a consumer that lost its connection and does not come back in time.
   * Each lost connection restarts that time.
   */
  void awaitBack(StoredTopicLog log, ActiveMQDestination topic, String consumer) {
    Lost lost = new Lost(topic, consumer);
    Object thisTime = new Object();
    awaited.put(lost, thisTime);
    afterReconnect.execute(() -> {
      boolean back = all.keySet().stream().anyMatch(id -> id.toString().equals(consumer));
      if (awaited.remove(lost, thisTime) && !back) {
        forget(log, topic, consumer);
      }
    });
  }

  private static void forget(StoredTopicLog log, ActiveMQDestination topic, String consumer) {
    try {
      log.forgetPosition(topic, consumer);
    } catch (IOException e) {
      LOG.warn(
          "Cannot delete the replay position of {} in {}; it remains until the next start",
          consumer,
          topic,
          e);
    }
  }

  /** Ends every replay. */
  void stop() {
    all.values().forEach(ReplayingConsumer::stop);
    threads.shutdown();
  }
}
