package io.levee.store.worker;

import java.util.function.Consumer;

/**
 * Restarts a background thread's loop after an {@link OutOfMemoryError}. A handler inside the loop
 * is not enough, because waiting and logging need heap too.
 */
public final class OomSafeLoop implements Runnable {

  private static final long PAUSE_MILLIS = 100;

  private final Runnable loop;
  private final Consumer<String> warnings;

  /** {@code loop} must be safe to restart from any point. {@code warnings} reports each restart. */
  public OomSafeLoop(Runnable loop, Consumer<String> warnings) {
    this.loop = loop;
    this.warnings = warnings;
  }

  /** Returns when the loop does, or if the pause before a restart is interrupted. */
  @Override
  public void run() {
    OutOfMemoryError failure = null;
    while (true) {
      try {
        if (failure != null) {
          Thread.sleep(PAUSE_MILLIS);
          // Not with +, whose first use initializes JDK classes. On a full heap, that fails for
          // good.
          String thread = Thread.currentThread().getName();
          warnings.accept(String.join(" ", thread, "continues after", failure.toString()));
        }
        loop.run();
        return;
      } catch (OutOfMemoryError e) {
        failure = e;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }
}
