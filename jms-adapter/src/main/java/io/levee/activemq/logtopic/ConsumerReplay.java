package io.levee.activemq.logtopic;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.ReadPause;
import io.levee.activemq.host.SelectorGuard;
import io.levee.activemq.logtopic.ReplayingConsumer.GivenMessages;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicPage;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.filter.NonCachedMessageEvaluationContext;
import org.apache.activemq.usage.MemoryUsage;
import org.slf4j.Logger;

/**
 * Gives one consumer the messages of one topic from the log, as fast as it takes them. It works
 * when it is woken, on one thread at a time: by a message that was appended, by an acknowledgement,
 * or by the connection that has sent what it was given.
 */
final class ConsumerReplay {

  /** The property by which a consumer learns where it is in the log. */
  static final String POSITION = "levee_position";

  private static final Logger LOG = PlainLogger.of(ConsumerReplay.class);
  private static final int PAGE = 200;

  /** What may wait for the network; the broker's own memory is for those who send. */
  private static final long WINDOW_BYTES = 1 << 20;

  private final StoredTopicLog log;
  private final Destination topic;
  private final Subscription consumer;
  private final ReplayCursor cursor;
  private final GivenMessages given;
  private final ThreadPoolExecutor threads;
  private final MemoryUsage onTheWay;
  private final AtomicInteger wakeups = new AtomicInteger();
  private final ReadPause pause = new ReadPause();
  private volatile boolean stopped;
  private volatile boolean waitsForNetwork;

  // Of the thread that works, one at a time.
  private final ReentrantLock working = new ReentrantLock();
  private Seek next;
  private Iterator<StoredTopicMessage> page = Collections.emptyIterator();

  ConsumerReplay(
      StoredTopicLog log,
      Destination topic,
      Subscription consumer,
      ReplayCursor cursor,
      GivenMessages given,
      ThreadPoolExecutor threads) {
    this.log = log;
    this.topic = topic;
    this.consumer = consumer;
    this.cursor = cursor;
    this.given = given;
    this.next = cursor.next();
    this.threads = threads;
    onTheWay = new MemoryUsage("replay " + consumer.getConsumerInfo().getConsumerId());
    onTheWay.setLimit(WINDOW_BYTES);
    onTheWay.setExecutor(threads);
    onTheWay.start();
  }

  Subscription subscription() {
    return consumer;
  }

  /** How far the consumer has come. */
  ReplayCursor cursor() {
    return cursor;
  }

  /** Lets it look whether there is something to do. */
  void wake() {
    if (!stopped && wakeups.getAndIncrement() == 0) {
      threads.execute(this::work);
    }
  }

  /** Nothing is given to the consumer any more, but for what is on its way. */
  void stop() {
    stopped = true;
  }

  private void work() {
    int seen;
    do {
      seen = wakeups.get();
      lookNow();
    } while (!wakeups.compareAndSet(seen, 0));
  }

  /** Returns when the consumer has what it takes now. */
  void lookNow() {
    working.lock();
    try {
      give();
    } catch (DamagedMessageException e) {
      pause.begin(next, e, this::wake);
    } catch (Exception | Error e) {
      fail(e);
    } finally {
      working.unlock();
    }
  }

  /** The consumer's connection ends: without a word it would wait for ever. */
  private void fail(Throwable e) {
    if (!stopped) {
      stop();
      LOG.error("The replay of {} for {} has failed", topic.getName(), consumer, e);
      consumer.getContext().getConnection().serviceException(e);
    }
  }

  private void give() throws Exception {
    if (!stopped) {
      cursor.store();
    }
    while (hasRoom() && hasNext()) {
      give(page.next());
    }
  }

  /** With a prefetch of 0 one message waits at the broker, so that a pull finds it at once. */
  private boolean hasRoom() {
    if (consumer.getPrefetchSize() == 0) {
      return !stopped && consumer.getPendingQueueSize() == 0;
    }
    return !stopped && !isNetworkBusy() && !consumer.isFull();
  }

  private boolean isNetworkBusy() {
    if (!waitsForNetwork) {
      waitsForNetwork = true;
      if (!onTheWay.notifyCallbackWhenNotFull(this::sent)) {
        waitsForNetwork = false;
      }
    }
    return waitsForNetwork;
  }

  private void sent() {
    waitsForNetwork = false;
    wake();
  }

  private boolean hasNext() throws IOException {
    if (!page.hasNext() && !pause.isActive()) {
      TopicPage read = log.read(topic.getActiveMQDestination(), next, PAGE);
      if (read.lapsed() > 0) {
        LOG.warn(
            "Retention deleted {} messages of {} before {} could replay them",
            read.lapsed(),
            topic.getName(),
            consumer);
      }
      next = read.next();
      page = read.messages().iterator();
    }
    return page.hasNext();
  }

  private void give(StoredTopicMessage stored) throws Exception {
    Message message = log.restore(stored);
    message.setMemoryUsage(onTheWay);
    message.setRegionDestination(topic);
    message.getMessageId().setBrokerSequenceId(stored.position());
    boolean wanted = !message.isExpired() && isWanted(message);
    cursor.come(stored.position(), wanted); // before it can be acknowledged
    if (!wanted) {
      return;
    }
    message.setProperty(POSITION, stored.position());
    message.incrementReferenceCount();
    try {
      given.give(consumer, cursor, stored.position(), message);
    } finally {
      message.decrementReferenceCount();
    }
  }

  private boolean isWanted(Message message) throws IOException {
    MessageEvaluationContext context = new NonCachedMessageEvaluationContext();
    context.setDestination(topic.getActiveMQDestination());
    context.setMessageReference(message);
    SelectorGuard.install(consumer);
    return consumer.matches(message, context);
  }
}
