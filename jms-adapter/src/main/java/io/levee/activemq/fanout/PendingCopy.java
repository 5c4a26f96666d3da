package io.levee.activemq.fanout;

import java.util.concurrent.ExecutionException;

/** A copy that its queue already dispatches, and that has a commit of its own. */
public interface PendingCopy {

  /** Submits the commit, unless a consumer has made it unnecessary. */
  void start() throws InterruptedException;

  /** Waits until the copy is stored or consumed. */
  void await() throws InterruptedException, ExecutionException;
}
