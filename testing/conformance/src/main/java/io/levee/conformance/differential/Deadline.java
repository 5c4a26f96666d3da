package io.levee.conformance.differential;

/**
 * A time to live or a delay that a step has to beat. If the machine is too slow, the run is
 * discarded before it is compared, and repeated with longer times.
 */
record Deadline(long start, long millis) {

  static final class MissedException extends Exception {
    private static final long serialVersionUID = 1L;

    MissedException(long millis) {
      super("The step took longer than " + millis + " ms");
    }
  }

  void requireNotReached() throws MissedException {
    if (System.currentTimeMillis() >= start + millis) {
      throw new MissedException(millis);
    }
  }
}
