package io.levee.activemq.queue;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Stands on a message's id for the sequence that the message has yet to get. The broker's cursor
 * waits for it when it goes over to reading from the store; so the store begins to write then.
 */
final class ExpectedPlace implements Future<Object> {

  private final EarlyAddition addition;
  private final EarlyAdditions additions;

  ExpectedPlace(EarlyAddition addition, EarlyAdditions additions) {
    this.addition = addition;
    this.additions = additions;
  }

  @Override
  public Object get() throws InterruptedException, ExecutionException {
    additions.begin(addition);
    return addition.place().get();
  }

  @Override
  public Object get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (timeout > 0) {
      additions.begin(addition);
    }
    return addition.place().get(timeout, unit);
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return false;
  }

  /** Whether the message was consumed, and never gets a sequence. */
  @Override
  public boolean isCancelled() {
    return addition.place().isCancelled();
  }

  @Override
  public boolean isDone() {
    return addition.place().isDone();
  }
}
