package io.levee.perf.work;

import io.levee.perf.peer.Payload;
import io.levee.perf.result.Setting;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * One backlog in ActiveMQ Classic, whose consecutive messages belong to different queues. The drain
 * checks each message's queue and body, and the order of each producer's messages.
 *
 * <p>Settings: {@code messages}, {@code queues}, {@code bytes}, {@code threads} that send and
 * consume, and {@code together} in a transaction. Each consumer drains one queue after the other;
 * with {@code allAtOnce} of 1, all queues have a consumer from the start.
 */
public final class InterleavedBacklog {

  private static final String PREFIX = "backlog.";
  private static final long POLL_MILLIS = 5;
  private static final long TIMEOUT_SECONDS = 300;

  /** A queue with a small memory limit dispatches no more until its consumer commits. */
  private static final long IDLE_COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long messages;
  private final int threads;
  private final int together;
  private final boolean allAtOnce;
  private final Payload payload;
  private final List<QueueState> queues;
  private final LongAdder sent = new LongAdder();
  private final LongAdder consumed = new LongAdder();

  /** Sends nothing yet. */
  public InterleavedBacklog(Setting setting) {
    messages = setting.get("messages");
    threads = setting.get("threads");
    together = setting.get("together");
    allAtOnce = setting.get("allAtOnce", 0) == 1;
    int count = setting.get("queues");
    if (count < 1 || messages < count || together < 1 || setting.get("bytes") < Long.BYTES) {
      throw new IllegalArgumentException(
          ("an interleaved backlog needs a queue, a message per queue and per transaction, and"
                  + " bodies of at least 8 bytes; found %s")
              .formatted(setting));
    }
    payload = new Payload(setting.get("bytes") - Long.BYTES);
    queues =
        IntStream.range(0, count)
            .mapToObj(index -> new QueueState(index, (messages - index + count - 1) / count))
            .toList();
  }

  /** Returns the messages whose send is committed. */
  public long sent() {
    return sent.sum();
  }

  /** Returns the messages whose acknowledgement is committed. */
  public long consumed() {
    return consumed.sum();
  }

  /** Sends all messages. */
  public void fill(ConnectionFactory broker) throws Exception {
    inThreads(broker, this::send);
  }

  private void send(Session session, int thread) throws JMSException {
    MessageProducer producer = session.createProducer(null);
    List<Queue> destinations = new ArrayList<>();
    for (QueueState queue : queues) {
      destinations.add(session.createQueue(queue.name()));
    }
    long step = (long) threads * together;
    for (long first = (long) thread * together; first < messages; first += step) {
      long end = Math.min(messages, first + together);
      for (long number = first; number < end; number++) {
        BytesMessage message = session.createBytesMessage();
        message.writeLong(number);
        message.writeBytes(payload.body(number));
        producer.send(destinations.get((int) (number % queues.size())), message);
      }
      session.commit();
      sent.add(end - first);
    }
  }

  /** Consumes one message, and returns the {@link System#nanoTime} of its delivery. */
  public long consumeFirst(ConnectionFactory broker) throws JMSException {
    QueueState first = queues.get(0);
    try (Connection connection = broker.createConnection()) {
      connection.start();
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      Queue queue = session.createQueue(first.name() + "?consumer.prefetchSize=0");
      Message message = session.createConsumer(queue).receive(TIMEOUT_SECONDS * 1_000);
      long delivered = System.nanoTime();
      if (message == null) {
        throw first.timeout();
      }
      first.check((BytesMessage) message);
      session.commit();
      consumed.increment();
      return delivered;
    }
  }

  /**
   * Consumes all messages that are left.
   *
   * @throws IllegalStateException if one is missing, damaged, repeated or out of order
   */
  public void drain(ConnectionFactory broker) throws Exception {
    inThreads(
        broker,
        (session, thread) -> {
          List<QueueState> own =
              queues.stream().filter(queue -> queue.index % threads == thread).toList();
          for (List<QueueState> group :
              allAtOnce ? List.of(own) : own.stream().map(List::of).toList()) {
            new Drain(session).run(group);
          }
        });
  }

  /**
   * Compares the broker's queue sizes with the messages that have not been consumed.
   *
   * @throws IllegalStateException if one differs
   */
  public void requireSizes(Map<String, Long> sizes) {
    for (QueueState queue : queues) {
      long found = sizes.getOrDefault(queue.name(), 0L);
      if (found != queue.left) {
        throw new IllegalStateException(
            "the broker counts %d messages in %s, expected %d"
                .formatted(found, queue.name(), queue.left));
      }
    }
  }

  private interface Client {
    void run(Session session, int thread) throws JMSException;
  }

  /** Throws the first failure, without waiting for the other threads. */
  private void inThreads(ConnectionFactory broker, Client client) throws Exception {
    ExecutorService pool =
        Executors.newFixedThreadPool(threads, task -> new Thread(task, "perf-client"));
    try {
      CompletionService<Void> clients = new ExecutorCompletionService<>(pool);
      for (int thread = 0; thread < threads; thread++) {
        int number = thread;
        var _ =
            clients.submit(() -> {
              try (Connection connection = broker.createConnection()) {
                connection.start();
                client.run(connection.createSession(Session.SESSION_TRANSACTED), number);
              }
              return null;
            });
      }
      for (int thread = 0; thread < threads; thread++) {
        clients.take().get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } finally {
      pool.shutdownNow();
    }
  }

  private record Source(QueueState queue, MessageConsumer consumer) {}

  /** Empties some queues through one session. */
  private final class Drain {
    private final Session session;
    private int uncommitted;
    private long lastDelivery = System.nanoTime();

    Drain(Session session) {
      this.session = session;
    }

    void run(List<QueueState> group) throws JMSException {
      List<Source> all = new ArrayList<>();
      for (QueueState queue : group) {
        all.add(new Source(queue, session.createConsumer(session.createQueue(queue.name()))));
      }
      List<Source> open = new ArrayList<>(all);
      open.removeIf(source -> source.queue().left == 0);
      while (!open.isEmpty()) {
        int taken = 0;
        for (Source source : open) {
          taken += takePrefetched(source);
        }
        if (taken == 0) {
          await(open.get(0));
        }
        open.removeIf(source -> source.queue().left == 0);
      }
      commit();
      for (Source source : all) {
        source.consumer().close();
      }
    }

    private int takePrefetched(Source source) throws JMSException {
      int taken = 0;
      while (taken < together
          && source.queue().left > 0
          && take(source, source.consumer().receiveNoWait())) {
        taken++;
      }
      return taken;
    }

    private void await(Source source) throws JMSException {
      if (!take(source, source.consumer().receive(POLL_MILLIS))) {
        long idle = System.nanoTime() - lastDelivery;
        if (idle > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
          throw source.queue().timeout();
        }
        if (idle > IDLE_COMMIT_NANOS) {
          commit();
        }
      }
    }

    private boolean take(Source source, Message message) throws JMSException {
      if (message == null) {
        return false;
      }
      source.queue().check((BytesMessage) message);
      if (++uncommitted == together) {
        commit();
      }
      lastDelivery = System.nanoTime();
      return true;
    }

    private void commit() throws JMSException {
      if (uncommitted > 0) {
        session.commit();
        consumed.add(uncommitted);
        uncommitted = 0;
      }
    }
  }

  /** What one queue still has to deliver. Used by one thread at a time. */
  private final class QueueState {
    private final int index;
    private final long[] lastOfProducer = new long[threads];
    private long left;

    QueueState(int index, long left) {
      this.index = index;
      this.left = left;
      Arrays.fill(lastOfProducer, -1);
    }

    String name() {
      return PREFIX + index;
    }

    /** The numbers of a producer ascend, so the right count means that none is missing. */
    void check(BytesMessage message) throws JMSException {
      long number = message.readLong();
      byte[] body = new byte[(int) message.getBodyLength() - Long.BYTES];
      message.readBytes(body);
      if (number < 0
          || number >= messages
          || number % queues.size() != index
          || !Arrays.equals(body, payload.body(number))) {
        throw new IllegalStateException(
            "%s delivered a message that was not sent to it, with the number %d"
                .formatted(name(), number));
      }
      int producer = (int) (number / together % threads);
      if (number <= lastOfProducer[producer]) {
        throw new IllegalStateException(
            "%s delivered message %d after message %d of the same producer"
                .formatted(name(), number, lastOfProducer[producer]));
      }
      lastOfProducer[producer] = number;
      left--;
    }

    IllegalStateException timeout() {
      return new IllegalStateException(
          "%s delivered nothing for %d s, with %d messages missing"
              .formatted(name(), TIMEOUT_SECONDS, left));
    }
  }
}
