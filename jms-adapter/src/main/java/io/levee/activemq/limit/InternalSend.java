package io.levee.activemq.limit;

import io.levee.activemq.scheduler.FiredJob;
import java.util.Optional;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;

/**
 * The broker's send of a dead letter or a scheduled message, which must not wait for a quota. A
 * {@code concurrentSend} copies it on other threads, and a quota is told nothing of the send that
 * it checks. The exchange therefore marks each thread that uses it.
 */
public final class InternalSend implements AutoCloseable {

  private static final ThreadLocal<InternalSend> LAST = new ThreadLocal<>();

  private final class Exchange extends ProducerBrokerExchange {
    Exchange(ProducerBrokerExchange original) {
      setConnectionContext(original.getConnectionContext());
      setProducerState(original.getProducerState());
      setMutable(original.isMutable());
    }

    @Override
    public ConnectionContext getConnectionContext() {
      LAST.set(InternalSend.this);
      return super.getConnectionContext();
    }

    @Override
    public ProducerBrokerExchange copy() {
      return new Exchange(super.copy());
    }
  }

  private final boolean deadLetter = DeadLetterSends.isUnderWay();
  private volatile Optional<FiredJob> job = FiredJob.current();
  private volatile boolean ended;

  private InternalSend() {}

  /** Begins to follow the dead letter or the job that the calling thread sends. */
  public static InternalSend begin() {
    return new InternalSend();
  }

  /** Returns the exchange to send it with. */
  public ProducerBrokerExchange follow(ProducerBrokerExchange producer) {
    return new Exchange(producer);
  }

  /** Whether the calling thread sends a dead letter, or a copy of one. */
  public static boolean isDeadLetter() {
    return DeadLetterSends.isUnderWay() || current().filter(send -> send.deadLetter).isPresent();
  }

  /** The job whose message, or a copy of it, the calling thread sends. */
  public static Optional<FiredJob> job() {
    return FiredJob.current().or(() -> current().flatMap(send -> send.job));
  }

  private static Optional<InternalSend> current() {
    return Optional.ofNullable(LAST.get()).filter(send -> !send.ended);
  }

  @Override
  public void close() {
    ended = true;
    job = Optional.empty(); // the marked threads keep this object
  }
}
