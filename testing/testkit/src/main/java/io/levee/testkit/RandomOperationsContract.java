package io.levee.testkit;

import org.junit.jupiter.api.RepeatedTest;

/**
 * Runs {@link RandomOperations} as a test. The run is short by default, and {@code
 * -Dlevee.operations} sets its length; see {@link Seeds}.
 */
public abstract class RandomOperationsContract {

  private static final int USUAL_OPERATIONS = 1000;

  /** Returns a new fixture without stored data. */
  protected abstract CrashableFixture newFixture();

  @RepeatedTest(3)
  void theStoreHoldsWhatTheModelHolds() {
    long seed = Seeds.next();
    try (CrashableFixture fixture = newFixture()) {
      new RandomOperations(fixture, seed).run(Seeds.operations(USUAL_OPERATIONS));
    }
  }
}
