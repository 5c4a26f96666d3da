package io.levee.faults.archive;

import io.levee.store.MessageStore;
import java.util.Optional;

/** A campaign's own record of what its clients did, and when. */
public interface Ledger {

  /**
   * What a restored store claims to be.
   *
   * @param commit its last commit
   * @param committedMillis that commit's time. Nothing that began later may have taken effect
   * @param untilMillis everything that was confirmed before this time must have taken effect
   */
  record Moment(long commit, long committedMillis, long untilMillis) {}

  /** Returns how {@code restored} differs from the state at {@code moment}, if it does. */
  Optional<String> compare(MessageStore restored, Moment moment) throws Exception;
}
