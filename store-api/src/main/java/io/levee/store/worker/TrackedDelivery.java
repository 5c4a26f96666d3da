package io.levee.store.worker;

import java.util.function.BooleanSupplier;

/**
 * A delivery whose store looks for jobs that kill the process. A consumer calls these methods
 * around each run of its handler.
 */
public interface TrackedDelivery {

  /**
   * Waits while a job that is suspected of killing the process must run alone. After {@code true},
   * the caller must call {@link #leave}.
   *
   * @param wanted asked now and then while waiting
   * @return false if the wait ended because the job is no longer wanted
   */
  boolean enter(BooleanSupplier wanted);

  /**
   * Stores that the handler is about to run, if that is needed to attribute a crash.
   *
   * @throws io.levee.store.StoreException as a commit that acknowledges the delivery
   */
  void recordStart();

  /**
   * Undoes {@link #recordStart} if the store allows it, because the run is being cut short through
   * no fault of the job. May be called on any thread.
   */
  void forgetStart();

  /** Ends the run. */
  void leave();
}
