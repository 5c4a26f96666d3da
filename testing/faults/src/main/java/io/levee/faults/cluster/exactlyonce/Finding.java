package io.levee.faults.cluster.exactlyonce;

import java.util.Locale;

/** An order that was not processed exactly once. */
record Finding(Kind kind, long order, String detail) {

  /** The guarantees that an order can break. */
  enum Kind {
    /** It lacks its row or its invoice, and is in no queue. */
    LOST,
    /** It has more than one row or invoice. */
    DUPLICATED,
    /** It or its invoice is in the dead-letter queue. */
    DEAD_LETTERED,
    /** Its delayed invoice reached a queue before its time. */
    EARLY,
    /** It is still in its queue, although the sessions were idle. */
    UNCONSUMED,
    /** The effects of a transaction are partial, or contradict what the application was told. */
    WRONG_OUTCOME;

    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Override
  public String toString() {
    return "order " + order + " " + kind.label() + ": " + detail;
  }
}
