package io.levee.faults.cluster.load;

/** What a client was told about a send or a commit. */
enum Outcome {
  CONFIRMED,
  /** No answer yet, or an error that leaves the result open. */
  IN_DOUBT,
  ROLLED_BACK
}
