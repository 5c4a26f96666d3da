package io.levee.testkit.model;

/**
 * What a work queue stores about a message, besides its failed attempts.
 *
 * @param availableAtMillis the end of its backoff or release delay
 * @param unfinishedRuns how many runs in a row have started without settling it
 */
record ModelRetry(long availableAtMillis, int unfinishedRuns) {

  static final ModelRetry NONE = new ModelRetry(Long.MIN_VALUE, 0);

  private static final int CRASHES_BEFORE_ISOLATION = 2;

  boolean mustRunAlone() {
    return unfinishedRuns >= CRASHES_BEFORE_ISOLATION;
  }

  boolean crashedAlone() {
    return unfinishedRuns > CRASHES_BEFORE_ISOLATION;
  }
}
