package io.levee.cli.transfer.format;

import io.levee.activemq.destination.BrokerSequence;
import io.levee.activemq.failover.FenceTable;
import io.levee.activemq.migration.StoreCopy;
import io.levee.activemq.offline.OfflineJobs;
import io.levee.activemq.schema.BranchParts;

/** The collections in which Levee's tools keep their own state. They are never exported. */
public final class ToolCollections {

  /** The SHA-256 of each completed import, with its time. */
  public static final String IMPORTS = "levee.imports";

  /** The undo log of the running import. */
  public static final String UNDO = "levee.import.undo";

  private ToolCollections() {}

  /** Whether the collection belongs to a tool or to the broker, and not to an application. */
  public static boolean contains(String name) {
    return name.equals(IMPORTS)
        || name.equals(UNDO)
        || name.equals(StoreCopy.NOTES)
        || name.equals(BrokerSequence.COLLECTION)
        || name.equals(BranchParts.COLLECTION)
        || name.equals(FenceTable.COLLECTION)
        || OfflineJobs.schedulerOf(name).isPresent();
  }
}
