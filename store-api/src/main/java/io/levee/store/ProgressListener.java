package io.levee.store;

/** Receives the progress of a long operation, such as a backup or a repair. */
@FunctionalInterface
public interface ProgressListener {

  /** Ignores all progress. */
  ProgressListener NONE = (phase, done, total) -> {};

  /**
   * Called often, on the thread that does the work, so it must return quickly.
   *
   * @param phase the current step, as text for people; it may change between releases
   * @param done the work done in this phase, in a unit that the phase chooses
   * @param total the expected work in the same unit, or 0 if it is unknown
   */
  void progress(String phase, long done, long total);
}
