package io.levee.activemq.queue;

import io.levee.activemq.access.StoreGate;
import io.levee.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.store.ListenableFuture;

/**
 * What the broker waits for before it answers a producer. At first it only gives the consumers a
 * moment; then it lets the store write the message.
 */
final class ProducerAnswer implements ListenableFuture<Object> {

  private final EarlyAddition addition;
  private final EarlyAdditions additions;
  private final StoreGate gate;

  ProducerAnswer(EarlyAddition addition, EarlyAdditions additions, StoreGate gate) {
    this.addition = addition;
    this.additions = additions;
    this.gate = gate;
  }

  @Override
  public void addListener(Runnable listener) {
    CompletableFuture<?> unused = addition.answer().whenComplete((done, failure) -> listener.run());
  }

  @Override
  public Object get() throws InterruptedException, ExecutionException {
    try {
      addition.isAnsweredWithin(additions.hesitationNanos() - addition.ageNanos());
    } finally {
      additions.begin(addition);
    }
    try {
      return addition.answer().get();
    } catch (ExecutionException e) {
      throw translated(e);
    }
  }

  @Override
  public Object get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    additions.begin(addition);
    try {
      return addition.answer().get(timeout, unit);
    } catch (ExecutionException e) {
      throw translated(e);
    }
  }

  private ExecutionException translated(ExecutionException e) {
    return e.getCause() instanceof StoreException refusal
        ? new ExecutionException(gate.translated(refusal))
        : e;
  }

  /** Whoever waits for it does not decide whether it is stored. */
  @Override
  public boolean cancel(boolean mayInterrupt) {
    return false;
  }

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public boolean isDone() {
    return addition.answer().isDone();
  }
}
