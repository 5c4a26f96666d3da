package io.levee.load;

import java.util.BitSet;

/** What a queue or subscription must and may deliver, going by what its clients were told. */
final class Ledger {

  enum Receipt {
    OWED,
    OPTIONAL,
    SURPLUS
  }

  private final BitSet owed = new BitSet();
  private final BitSet optional = new BitSet();

  /** Acknowledged outside a transaction, so a kill can bring them back. */
  private final BitSet unsynced = new BitSet();

  /** Whether a consumer has been open since the broker's start. It returns its prefetch. */
  volatile boolean consumed;

  /** Whether selectors, competing consumers or a retry have made the order depend on timing. */
  volatile boolean shuffled;

  /** Whether a retry has stored some messages behind later ones. A restart does not undo that. */
  volatile boolean retried;

  /** Whether the expiry scan can have paged messages in before the last fill was complete. */
  volatile boolean scannedEarly;

  synchronized void sending(int id) {
    optional.set(id);
  }

  /** A consumer can receive a message before its producer gets the confirmation. */
  synchronized void confirmed(int id) {
    if (optional.get(id)) {
      optional.clear(id);
      owed.set(id);
    }
  }

  synchronized Receipt received(int id, boolean transacted) {
    Receipt receipt =
        owed.get(id) ? Receipt.OWED : optional.get(id) ? Receipt.OPTIONAL : Receipt.SURPLUS;
    owed.clear(id);
    optional.clear(id);
    unsynced.set(id, !transacted);
    return receipt;
  }

  /** Makes those of {@code ids} that are owed optional. */
  synchronized void doubt(BitSet ids) {
    optional.or(owed(ids));
    owed.andNot(ids);
  }

  synchronized void restarted(boolean killed, BitSet nonPersistent) {
    if (killed) {
      optional.or(unsynced);
      optional.andNot(owed);
    }
    unsynced.clear();
    owed.andNot(nonPersistent);
    optional.andNot(nonPersistent);
    consumed = shuffled = scannedEarly = false;
  }

  synchronized BitSet owed(BitSet among) {
    return intersection(owed, among);
  }

  synchronized BitSet optional(BitSet among) {
    return intersection(optional, among);
  }

  private static BitSet intersection(BitSet first, BitSet second) {
    BitSet both = (BitSet) first.clone();
    both.and(second);
    return both;
  }
}
