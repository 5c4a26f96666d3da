package io.levee.activemq.lifecycle;

import org.apache.activemq.broker.BrokerService;

/**
 * A JVM shutdown hook for a standby. ActiveMQ adds its own only once the broker has the lock, so a
 * standby would exit without closing its store.
 */
final class ExitHook {

  private final Thread thread;

  private ExitHook(Thread thread) {
    this.thread = thread;
  }

  /** Runs {@code action} at exit, if {@code broker} is not null and uses a shutdown hook. */
  static ExitHook add(BrokerService broker, Runnable action) {
    ExitHook hook = new ExitHook(new Thread(action, "levee-standby-exit"));
    if (broker != null && broker.isUseShutdownHook()) {
      try {
        Runtime.getRuntime().addShutdownHook(hook.thread);
      } catch (IllegalStateException exiting) {
        action.run();
      }
    }
    return hook;
  }

  void remove() {
    try {
      Runtime.getRuntime().removeShutdownHook(thread);
    } catch (IllegalStateException exiting) {
      // The hook is already running.
    }
  }
}
