package io.levee.activemq.limit;

import io.levee.activemq.scheduler.FiredJob;
import java.util.Optional;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;

/**
 * Tells the code below the broker that a send is a dead letter, an edit or a scheduled message.
 * None of them may wait for a quota, and a quota is told nothing of the send that it checks.
 *
 * <p>A {@code concurrentSend} makes its copies on pool threads, which inherit no scoped value. An
 * instance therefore follows one send, with an exchange that marks each thread that uses it.
 */
public final class InternalSend implements AutoCloseable {

  /** Why the broker sends: {@link #EDIT}, or else a message that it gives up. */
  public interface Cause {}

  /** An operator moves or retries a message, which adds nothing to the store. */
  public static final Cause EDIT = new Cause() {};

  private static final ScopedValue<Cause> CAUSE = ScopedValue.newInstance();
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

  private final boolean deadLetter = isGivingUp();
  private volatile Optional<FiredJob> job = FiredJob.current();
  private volatile boolean ended;

  private InternalSend() {}

  /** Runs {@code send}, within which another cause can take over for a while. */
  public static <T, X extends Exception> T because(Cause cause, ScopedValue.CallableOp<T, X> send)
      throws X {
    return ScopedValue.where(CAUSE, cause).call(send);
  }

  public static Optional<Cause> cause() {
    return CAUSE.isBound() ? Optional.of(CAUSE.get()) : Optional.empty();
  }

  static boolean isEdit() {
    return CAUSE.isBound() && CAUSE.get().equals(EDIT);
  }

  /**
   * Whether the calling thread is giving a message up. What it sends may use the disk reserve,
   * because that frees the space of the original.
   */
  public static boolean isGivingUp() {
    return CAUSE.isBound() && !isEdit();
  }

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
    return isGivingUp() || current().filter(send -> send.deadLetter).isPresent();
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
