package io.levee.faults.shared;

/** A broken condition, and the number of messages or processes that it concerns. */
record Finding(Kind kind, int count, String detail) {

  enum Kind {
    /** A stored or confirmed message is missing, and no acknowledgement was tried. */
    LOST,
    /** A message is stored or consumed again after a confirmed acknowledgement. */
    RESURRECTED,
    /** A message appeared that the previous owner neither found nor tried to send. */
    UNEXPECTED,
    DUPLICATED,
    DAMAGED,
    DEAD_LETTERED,
    /** The rightful owner stopped, refused work or made no progress. */
    NO_SERVICE,
    FORMER_OWNER_RUNS,
    FORMER_OWNER_CRASHED,
    CHECK_FAILED
  }

  @Override
  public String toString() {
    return kind + " " + count + ": " + detail;
  }
}
