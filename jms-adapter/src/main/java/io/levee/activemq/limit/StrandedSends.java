package io.levee.activemq.limit;

import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.usage.MemoryUsage;

/**
 * The sends that flow control has postponed in a destination that is now removed. It has no thread
 * to run them, so their producers would wait for ever.
 */
public final class StrandedSends {

  private StrandedSends() {}

  /** Runs them, which stores nothing and sends their replies. Ignores a live destination. */
  public static void release(BrokerService broker, Destination destination) {
    if (!destination.isDisposed() || broker.isStopping()) {
      return;
    }
    MemoryUsage memory = destination.getMemoryUsage();
    memory.setLimit(Long.MAX_VALUE);
    Runnable release = () -> broker.getTaskRunnerFactory().execute(destination::iterate);
    if (!memory.notifyCallbackWhenNotFull(release)) { // the whole broker can still be full
      release.run();
    }
  }
}
