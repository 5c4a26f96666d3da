package io.levee.faults.xa;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Ends this process at a moment of the protocol, without a last word to anyone: no finally, no
 * shutdown hook, no other thread goes on. Never armed, it does nothing.
 */
final class Halt {

  /** How a process ends that was halted. */
  static final int STATUS = 86;

  private static final long LIFE_MINUTES = 5;

  private static Moment armed;
  private static int countdown;

  private Halt() {}

  /** Ends this process when it hangs, with what its threads wait for; called once. */
  static void whenItHangs() {
    Thread watch =
        new Thread(
            () -> {
              try {
                TimeUnit.MINUTES.sleep(LIFE_MINUTES);
              } catch (InterruptedException e) {
                return;
              }
              Thread.getAllStackTraces()
                  .forEach((thread, stack) -> System.out.println(thread + Arrays.toString(stack)));
              Runtime.getRuntime().halt(1);
            },
            "hang-watch");
    watch.setDaemon(true);
    watch.start();
  }

  /** Halts when {@code moment} comes for the {@code nth} time from now, counted from 1. */
  static synchronized void arm(Moment moment, int nth) {
    armed = moment;
    countdown = nth;
  }

  /** Tells that this process is at {@code moment}. */
  static synchronized void at(Moment moment) {
    if (moment.equals(armed) && --countdown == 0) {
      System.out.println("Halted " + moment);
      Runtime.getRuntime().halt(STATUS);
    }
  }
}
