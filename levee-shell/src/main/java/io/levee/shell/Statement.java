package io.levee.shell;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** A parsed statement. */
interface Statement {

  /**
   * Runs it and returns its result.
   *
   * @throws ShellException if it is refused; nothing was changed
   * @throws io.levee.store.StoreException if the store refuses it or fails
   */
  ObjectNode run(Session session);

  /** Whether it is allowed between {@code BEGIN} and {@code COMMIT}. */
  default boolean fitsIntoTransaction() {
    return true;
  }

  /** Whether an anonymous session may run it. */
  default boolean isForAnyone() {
    return false;
  }

  /** A statement that takes effect at once and cannot be rolled back. */
  interface Declaration extends Statement {
    @Override
    default boolean fitsIntoTransaction() {
      return false;
    }
  }

  /** A statement that an anonymous session may run. */
  interface ForAnyone extends Statement {
    @Override
    default boolean isForAnyone() {
      return true;
    }
  }
}
