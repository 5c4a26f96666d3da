package io.levee.activemq.redelivery;

/**
 * What the earlier deliveries of a message have shown.
 *
 * @param count its redelivery count, unless the broker's own is higher
 * @param laterCount its count after a restart, which also has the rollbacks within a client
 * @param doubtful whether the count may come from prefetches that no application saw
 * @param suspicion 1 or 2 after it was in flight in as many crashes; more if it outlasted a trial
 * @param blames the crashes during its trials
 */
record History(int count, int laterCount, boolean doubtful, int suspicion, int blames) {

  static final History NONE = new History(0, 0, false, 0, 0);
  static final History FLAGGED = NONE.ended(false, false);

  /** One crash says little, and isolating a whole prefetch after each would be costly. */
  static final int SUSPECT = 2;

  private static final int TOP_SUSPICION = 6;
  private static final int MAX = 0xFFFF;

  static History orNone(History history) {
    return history == null ? NONE : history;
  }

  static History decode(long bits) {
    int count = (int) (bits & MAX);
    // The flag alone must not make a client that allows no redelivery reject the message.
    boolean doubtful = (bits >> 40 & 1) == 1 || count == 1;
    return new History(count, count, doubtful, (int) (bits >> 32 & 0xFF), (int) (bits >> 16 & MAX));
  }

  /** The history as the next start reads it. */
  long encode() {
    long counts = Math.clamp(Math.max(count, laterCount), 1, MAX) | (long) blames << 16;
    return counts | (long) suspicion << 32 | (doubtful ? 1L << 40 : 0);
  }

  boolean isSuspect() {
    return suspicion >= SUSPECT;
  }

  /** The crashes that count against its limit. */
  int crashes() {
    return Math.min(suspicion, SUSPECT) + blames;
  }

  History atLeast(int brokersCount) {
    return new History(Math.max(count, brokersCount), laterCount, doubtful, suspicion, blames);
  }

  /** The application had it, and did not acknowledge it. */
  History delivered() {
    return new History(count + 1, laterCount, false, suspicion, blames);
  }

  /** The client redelivers it, and counts that itself for as long as it has the message. */
  History rolledBack() {
    return new History(count, Math.max(count, laterCount) + 1, doubtful, suspicion, blames);
  }

  /** The application may have had it. As on ActiveMQ, that does not count until a restart. */
  History perhapsDelivered() {
    return new History(count, Math.max(laterCount, 1), doubtful, suspicion, blames);
  }

  /**
   * Its consumer ended without saying how far it got. That adds up only for its oldest message,
   * which may also be a slow killer, and so gets a longer trial after each crash.
   */
  History ended(boolean crashed, boolean oldest) {
    if (crashed && oldest && suspicion >= TOP_SUSPICION) {
      return blamed();
    }
    int raised = crashed && (oldest || !isSuspect()) ? suspicion + 1 : suspicion;
    return new History(oldest ? count + 1 : Math.max(count, 1), laterCount, true, raised, blames);
  }

  History certainIf(boolean certain) {
    return new History(count, laterCount, doubtful && !certain, suspicion, blames);
  }

  /** The crash came during its trial. */
  History blamed() {
    return new History(count + 1, laterCount, false, suspicion, Math.min(blames + 1, MAX));
  }
}
