package io.levee.activemq.lifecycle;

import org.apache.activemq.broker.BrokerService;

/**
 * Detects that the JVM is shutting down. A start that waits for the store must then give up by
 * itself: Spring's shutdown hook does not stop a broker until its start has returned.
 */
public final class JvmShutdown {

  private static final Thread NEVER_REGISTERED = new Thread(() -> {}, "levee-exit-probe");

  private JvmShutdown() {}

  /** Returns whether the shutdown hooks have been started. */
  public static boolean hasBegun() {
    return !removeHook(NEVER_REGISTERED);
  }

  /**
   * Runs {@code action} at exit, if {@code broker} is not null and uses a shutdown hook. ActiveMQ
   * adds its own hook only once the broker has the lock, so a standby would exit without closing
   * its store.
   *
   * @return the hook, for {@link #removeHook}
   */
  static Thread addStandbyHook(BrokerService broker, Runnable action) {
    Thread hook = new Thread(action, "levee-standby-exit");
    if (broker != null && broker.isUseShutdownHook()) {
      try {
        Runtime.getRuntime().addShutdownHook(hook);
      } catch (IllegalStateException exiting) {
        action.run();
      }
    }
    return hook;
  }

  /** Returns false if it is too late, because the hooks are running. */
  static boolean removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
      return true;
    } catch (IllegalStateException shutdownInProgress) {
      return false;
    }
  }
}
