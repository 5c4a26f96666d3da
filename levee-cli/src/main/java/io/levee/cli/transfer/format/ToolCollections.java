package io.levee.cli.transfer.format;

import io.levee.activemq.schema.BrokerCollections;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.store.JobMarks;
import io.levee.store.PriorityLanes;

/** The collections in which Levee's tools keep their own state. They are never exported. */
public final class ToolCollections {

  /** The SHA-256 of each completed import, with its time. */
  public static final String IMPORTS = "levee.imports";

  /** The undo log of the running import. */
  public static final String UNDO = "levee.import.undo";

  private ToolCollections() {}

  /**
   * Whether the collection belongs to a tool, the starter or the broker, and not to an application.
   */
  public static boolean contains(String name) {
    return name.equals(IMPORTS)
        || name.equals(UNDO)
        || name.equals(DamagedMessages.SET_ASIDE)
        || PriorityLanes.isMarker(name)
        || JobMarks.contains(name)
        || BrokerCollections.contains(name);
  }
}
