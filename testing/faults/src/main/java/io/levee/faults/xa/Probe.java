package io.levee.faults.xa;

import javax.transaction.xa.Xid;

/** Is told how far a transaction has come, on the thread that runs the step. It may block. */
interface Probe {

  void pass(Moment moment);

  /** A resource is about to be called for a branch. */
  default void calling(Moment.Step step, Xid branch) {}

  /** A call for a branch has ended. {@code result} names the call and how it ended. */
  default void called(Xid branch, String result) {}
}
