package io.levee.faults.cluster.edit;

import io.levee.system.ClusterFailure;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import org.apache.activemq.ActiveMQConnectionFactory;

/**
 * A long-lived producer and a slower consumer of one queue, and their record of each message. The
 * edits select a message by its number {@code n}, so the record knows which ones they may touch.
 */
final class EditLoad implements AutoCloseable {

  static final String QUEUE = "orders";
  static final String DELETED = "n % 3 = 0";
  static final String MOVED = "n % 3 = 1";

  private static final int BATCH = 10;
  private static final int BURST_BATCH = 500;

  private final Connection connection;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private final ReadWriteLock running = new ReentrantReadWriteLock(true);
  private final AtomicInteger numbers = new AtomicInteger();
  private final AtomicLong sendCommits = new AtomicLong();
  private final AtomicLong receiveCommits = new AtomicLong();
  private final BitSet sent = new BitSet();
  private final BitSet received = new BitSet();
  private final BitSet perhapsReceived = new BitSet();
  private volatile boolean stopping;

  EditLoad(String failoverUrl) throws JMSException {
    connection =
        new ActiveMQConnectionFactory(
                failoverUrl
                    + "&jms.checkForDuplicates=false&jms.redeliveryPolicy.maximumRedeliveries=-1"
                    + "&jms.redeliveryPolicy.initialRedeliveryDelay=0&jms.prefetchPolicy.all=20")
            .createConnection();
    connection.start();
    Session sending = connection.createSession(Session.SESSION_TRANSACTED);
    Session receiving = connection.createSession(Session.SESSION_TRANSACTED);
    MessageProducer producer = sending.createProducer(sending.createQueue(QUEUE));
    MessageConsumer consumer = receiving.createConsumer(receiving.createQueue(QUEUE));
    repeat(() -> send(sending, producer, BATCH), sendCommits);
    repeat(() -> receive(receiving, consumer), receiveCommits);
  }

  private void repeat(Callable<Boolean> transaction, AtomicLong commits) {
    clients.add(
        threads.submit(
            () -> {
              while (!stopping) {
                running.readLock().lock();
                try {
                  commits.addAndGet(transaction.call() ? 1 : 0);
                } finally {
                  running.readLock().unlock();
                }
                Thread.sleep(20);
              }
              return null;
            }));
  }

  /** Adds a backlog to {@code queue}. Only the messages of {@link #QUEUE} are recorded. */
  void burst(String queue, int messages) throws JMSException {
    try (Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
      MessageProducer producer = session.createProducer(session.createQueue(queue));
      for (int done = 0; done < messages; done += BURST_BATCH) {
        if (queue.equals(QUEUE)) {
          send(session, producer, BURST_BATCH);
        } else {
          for (int i = 0; i < BURST_BATCH; i++) {
            producer.send(session.createMessage());
          }
          session.commit();
        }
      }
    }
  }

  private boolean send(Session session, MessageProducer producer, int count) throws JMSException {
    int first = numbers.getAndAdd(count);
    for (int number = first; number < first + count; number++) {
      Message message = session.createMessage();
      message.setIntProperty("n", number);
      producer.send(message);
    }
    boolean confirmed = commit(session);
    synchronized (this) {
      sent.set(first, first + count, confirmed);
    }
    return confirmed;
  }

  private boolean receive(Session session, MessageConsumer consumer) throws JMSException {
    List<Integer> batch = new ArrayList<>();
    while (batch.size() < BATCH) {
      Message message = consumer.receive(100);
      if (message == null) {
        break;
      }
      batch.add(message.getIntProperty("n"));
    }
    boolean confirmed = commit(session);
    synchronized (this) {
      batch.forEach(confirmed ? this::found : perhapsReceived::set);
    }
    return confirmed && !batch.isEmpty();
  }

  /** Returns false after a failover, when the outcome is unknown. */
  private static boolean commit(Session session) throws JMSException {
    try {
      session.commit();
      return true;
    } catch (TransactionRolledBackException e) {
      return false;
    }
  }

  /** Records that a message was consumed. */
  synchronized void found(int number) {
    if (received.get(number)) {
      throw new ClusterFailure("Message " + number + " was doubled");
    }
    received.set(number);
  }

  /** Waits until both clients have committed again, and then keeps them from starting more. */
  void pauseAfterProgress(Waiter waiter) throws Exception {
    long sends = sendCommits.get();
    long receives = receiveCommits.get();
    waiter.await(
        () ->
            clients.stream().anyMatch(Future::isDone)
                || (sendCommits.get() > sends && receiveCommits.get() > receives));
    for (Future<?> client : clients) {
      if (client.isDone()) {
        client.get();
      }
    }
    running.writeLock().lock();
  }

  interface Waiter {
    void await(BooleanSupplier condition) throws InterruptedException;
  }

  void resume() {
    running.writeLock().unlock();
  }

  /** Lets both clients finish their transactions, and returns their messages to the broker. */
  void stop() throws Exception {
    stopping = true;
    for (Future<?> client : clients) {
      client.get();
    }
    connection.close();
  }

  /** Call when every remaining message was {@link #found}. Returns the confirmed sends. */
  synchronized int requireNoneLost() {
    for (int number = sent.nextSetBit(0); number >= 0; number = sent.nextSetBit(number + 1)) {
      if (number % 3 != 0 && !received.get(number) && !perhapsReceived.get(number)) {
        throw new ClusterFailure("Message " + number + " was lost, and no delete selected it");
      }
    }
    return sent.cardinality();
  }

  @Override
  public void close() throws JMSException {
    stopping = true;
    threads.shutdownNow();
    connection.close();
  }
}
