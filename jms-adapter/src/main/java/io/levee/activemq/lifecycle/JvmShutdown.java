package io.levee.activemq.lifecycle;

/**
 * Detects that the JVM is shutting down. A start that waits for the store must then give up by
 * itself: Spring's shutdown hook does not stop a broker until its start has returned.
 */
public final class JvmShutdown {

  private static final Thread NEVER_REGISTERED = new Thread(() -> {}, "levee-exit-probe");

  private JvmShutdown() {}

  /** Returns whether the shutdown hooks have been started. */
  public static boolean hasBegun() {
    try {
      Runtime.getRuntime().removeShutdownHook(NEVER_REGISTERED);
      return false;
    } catch (IllegalStateException shutdownInProgress) {
      return true;
    }
  }
}
