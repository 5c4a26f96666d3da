package io.levee.store.worker;

import java.util.Arrays;

/** Recognizes a thread that waits for the shutdown hooks, so that no hook waits for it. */
public final class JvmExit {

  private JvmExit() {}

  /** Returns whether {@code thread} has called {@code System.exit}, which never returns. */
  public static boolean isCalledBy(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame ->
            frame.getClassName().equals("java.lang.Runtime")
                && frame.getMethodName().equals("exit"));
  }
}
