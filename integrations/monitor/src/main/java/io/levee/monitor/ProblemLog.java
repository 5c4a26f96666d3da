package io.levee.monitor;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs at most one problem a minute, on another thread: the log's disk may be the one that hangs.
 */
final class ProblemLog implements Consumer<Throwable> {

  private static final Logger LOG = LoggerFactory.getLogger(ProblemLog.class.getPackageName());

  private Thread writer;
  private long loggedNanos;

  @Override
  public synchronized void accept(Throwable problem) {
    long now = System.nanoTime();
    if (writer != null && (writer.isAlive() || now - loggedNanos < TimeUnit.MINUTES.toNanos(1))) {
      return;
    }
    loggedNanos = now;
    try {
      writer =
          new Thread(
              () -> LOG.warn("The HTTP endpoint has met an error, and tries again", problem),
              "levee-monitor-log");
      writer.setDaemon(true);
      writer.start();
    } catch (OutOfMemoryError noThread) {
      writer = null; // the caller must survive; its next problem is logged
    }
  }
}
