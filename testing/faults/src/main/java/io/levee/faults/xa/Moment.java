package io.levee.faults.xa;

/**
 * Where a process can be halted.
 *
 * @param when before or after the message store does a step, or between the two resources
 * @param step the step
 */
record Moment(When when, Step step) {

  enum When {
    BEFORE,
    AFTER,
    BETWEEN
  }

  static Moment before(Step step) {
    return new Moment(When.BEFORE, step);
  }

  static Moment after(Step step) {
    return new Moment(When.AFTER, step);
  }

  /** One of the two resources has done the step, the other was not asked. */
  static Moment between(Step step) {
    return new Moment(When.BETWEEN, step);
  }

  @Override
  public String toString() {
    return switch (when) {
      case BEFORE -> "before the " + step;
      case AFTER -> "after the " + step;
      case BETWEEN -> "between the two resources at " + step;
    };
  }
}
