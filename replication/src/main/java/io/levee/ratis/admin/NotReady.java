package io.levee.ratis.admin;

/** An attempt found the cluster in a state that may pass. The message says which, in sentences. */
final class NotReady extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final boolean unreachable;

  private NotReady(String reason, boolean unreachable) {
    super(reason);
    this.unreachable = unreachable;
  }

  /** Worth waiting for until the timeout, such as an election or a copy of the store. */
  static NotReady inProgress(String reason) {
    return new NotReady(reason, false);
  }

  /** Worth only a short wait: a node may be starting, but more likely it is off or misnamed. */
  static NotReady unreachable(String reason) {
    return new NotReady(reason, true);
  }

  boolean isUnreachable() {
    return unreachable;
  }
}
