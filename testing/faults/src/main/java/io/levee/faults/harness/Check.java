package io.levee.faults.harness;

/** Judges a run from outside the product. It reports to the history, or throws a failure. */
public interface Check<T> {

  /** Runs when the topology has recovered, and also once before the first round. */
  default void afterRound(Run run, T topology) throws Exception {}

  /** Runs when the workloads have finished. The topology is still open. */
  void atEnd(Run run, T topology) throws Exception;
}
