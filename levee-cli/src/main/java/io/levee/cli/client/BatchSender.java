package io.levee.cli.client;

import io.levee.cli.console.Plural;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;

/**
 * Sends messages in order, in small transactions, and knows the line with which to continue. On
 * Ctrl-C or SIGTERM it lets a running commit end, and reports that line.
 */
final class BatchSender implements AutoCloseable {

  private static final int BATCH_MESSAGES = 100;

  /** A transaction that exceeds a destination's memory limit would block forever. */
  private static final long BATCH_BYTES = 256 << 10;

  private static final long STOP_SECONDS = 5;

  private final Session session;
  private final MessageProducer producer;
  private final LongConsumer progress;
  private final Thread hook;
  private final Semaphore mayCommit = new Semaphore(1, true);
  private long bytes;
  private long lastLine;
  private final AtomicInteger unconfirmed = new AtomicInteger();
  private final LongAdder confirmed = new LongAdder();
  private volatile long nextLine;
  private volatile boolean committing;

  /**
   * The caller closes {@code connection}, which rolls back what is unconfirmed.
   *
   * @param progress receives the {@link #nextLine} after each commit
   */
  BatchSender(
      Connection connection,
      ActiveMQDestination destination,
      long firstLine,
      LongConsumer progress,
      Consumer<String> warnings)
      throws JMSException {
    session = connection.createSession(true, Session.SESSION_TRANSACTED);
    producer = session.createProducer(destination);
    nextLine = firstLine;
    this.progress = progress;
    hook = new Thread(() -> warnings.accept(terminate()), "levee-resend");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  void send(long line, ActiveMQMessage message, long timeToLiveMillis) throws JMSException {
    producer.send(message, DeliveryMode.PERSISTENT, message.getPriority(), timeToLiveMillis);
    lastLine = line;
    bytes += message.getSize();
    if (unconfirmed.incrementAndGet() >= BATCH_MESSAGES || bytes >= BATCH_BYTES) {
      commit();
    }
  }

  void commit() throws JMSException {
    if (unconfirmed.get() == 0) {
      return;
    }
    mayCommit.acquireUninterruptibly();
    try {
      committing = true;
      session.commit();
      confirmed.add(unconfirmed.getAndSet(0));
      nextLine = lastLine + 1;
      bytes = 0;
      committing = false;
      progress.accept(nextLine);
    } finally {
      mayCommit.release();
    }
  }

  long confirmed() {
    return confirmed.sum();
  }

  long nextLine() {
    return nextLine;
  }

  /** Says how to continue after a failure. */
  String advice() {
    return "To continue, repeat the command with --from-line "
        + nextLine
        + "."
        + (committing
            ? " That can repeat the %s whose commit was not confirmed."
                .formatted(Plural.of(unconfirmed.get(), "message"))
            : "");
  }

  /** Keeps the permit, so that nothing is committed after the report. */
  private String terminate() {
    boolean stopped;
    try {
      stopped = mayCommit.tryAcquire(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopped = false;
    }
    return "levee resend: Interrupted after %s%s. %s"
        .formatted(
            Plural.of(confirmed(), "confirmed send"),
            stopped ? "" : ", while the broker did not answer",
            advice());
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is terminating, and the hook is already running.
    }
  }
}
