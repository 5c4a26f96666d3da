package io.levee.perf.work;

/**
 * How long clients work, and how fast.
 *
 * @param seconds how long; 0 when the messages decide
 * @param messages how many messages all of them have then; 0 when the time decides
 * @param perSecond how many operations all of them begin in a second; 0 for as many as they can
 * @param after how long after the others it begins, in operations of its own
 */
record Plan(double seconds, long messages, double perSecond, double after) {

  static Plan seconds(double seconds) {
    return new Plan(seconds, 0, 0, 0);
  }

  static Plan messages(long messages) {
    return new Plan(0, messages, 0, 0);
  }

  /** Ends early after so many messages; 0 for no limit. */
  Plan atMost(long limit) {
    return new Plan(seconds, limit, perSecond, after);
  }

  Plan atRate(double operationsPerSecond) {
    return new Plan(seconds, messages, operationsPerSecond, 0);
  }

  /** What one of so many clients has of it. They do not begin their operations all at once. */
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
   * When the next operation is due, after one that was due at {@code due} and ended at {@code now}.
   * One that ends late does not put off those behind it: they are late, too, and that is counted.
   */
  long nextDue(long due, long now) {
    return perSecond > 0 ? due + (long) (1e9 / perSecond) : now;
  }
}
