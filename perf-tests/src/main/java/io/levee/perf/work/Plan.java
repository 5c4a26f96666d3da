package io.levee.perf.work;

/**
 * The duration and rate of the clients' work.
 *
 * @param seconds the duration; 0 if {@code messages} ends the work
 * @param messages the total for all clients; 0 if {@code seconds} ends the work
 * @param perSecond the combined rate of operations; 0 for no limit
 * @param after the delay of this client's start, as a fraction of its interval between operations
 */
record Plan(double seconds, long messages, double perSecond, double after) {

  static Plan seconds(double seconds) {
    return new Plan(seconds, 0, 0, 0);
  }

  static Plan messages(long messages) {
    return new Plan(0, messages, 0, 0);
  }

  /** Ends early after {@code limit} messages; 0 for no limit. */
  Plan atMost(long limit) {
    return new Plan(seconds, limit, perSecond, after);
  }

  Plan atRate(double operationsPerSecond) {
    return new Plan(seconds, messages, operationsPerSecond, 0);
  }

  /** Returns one client's share. The clients' operations are staggered. */
  Plan ofClient(int number, int clients) {
    return new Plan(
        seconds,
        (messages + clients - 1) / clients,
        perSecond / clients,
        (double) number / clients);
  }

  boolean isOver(long nanos, long done) {
    boolean timeIsUp = nanos >= seconds * 1e9;
    return messages > 0 ? done >= messages || (seconds > 0 && timeIsUp) : timeIsUp;
  }

  long firstDue(long begin) {
    return perSecond > 0 ? begin + (long) (after * 1e9 / perSecond) : begin;
  }

  /**
   * Returns when the next operation is due, after one that was due at {@code due} and ended at
   * {@code now}. A late operation does not shift the schedule, so the delay of later ones counts
   * too.
   */
  long nextDue(long due, long now) {
    return perSecond > 0 ? due + (long) (1e9 / perSecond) : now;
  }
}
