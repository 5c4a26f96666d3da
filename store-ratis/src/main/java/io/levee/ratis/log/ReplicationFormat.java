package io.levee.ratis.log;

/**
 * The version of what the members of a cluster send each other: log entries, the records in them,
 * snapshots and control calls. A node may use a format only when every member understands it.
 */
public final class ReplicationFormat {

  /** The format of a node that reports none. */
  public static final int OLDEST = 1;

  /** The newest format that this node understands. Format 2 adds control calls. */
  public static final int CURRENT = 2;

  private ReplicationFormat() {}
}
