package io.levee.activemq.admin;

import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.PartIndex;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import java.time.Instant;
import java.util.List;
import javax.management.openmbean.CompositeDataSupport;
import javax.management.openmbean.CompositeType;
import javax.management.openmbean.OpenDataException;
import javax.management.openmbean.OpenType;
import javax.management.openmbean.SimpleType;
import javax.management.openmbean.TabularData;
import javax.management.openmbean.TabularDataSupport;
import javax.management.openmbean.TabularType;

/** Branches as the table that management consoles show, by their numbers. */
final class BranchTabularData {

  private static final String[] COLUMNS = {
    "number",
    "branch",
    "state",
    "preparedAt",
    "endedAt",
    "operations",
    "bytes",
    "part",
    "owner",
    "parts"
  };

  private static final String[] DESCRIPTIONS = {
    "Sequence number, in prepare order",
    "format:globalId:qualifier",
    "PREPARED (in doubt), or the heuristic outcome FORCED_COMMIT or FORCED_ROLLBACK",
    "Time of the prepare",
    "Time of the heuristic outcome, if any",
    "Number of operations",
    "Approximate size of its commit, in bytes",
    "Its number if it is a part of a large transaction, otherwise 0",
    "The in-doubt branch that this part belongs to, if any",
    "Number of parts that follow this branch's outcome"
  };

  private static final OpenType<?>[] TYPES = {
    SimpleType.LONG,
    SimpleType.STRING,
    SimpleType.STRING,
    SimpleType.STRING,
    SimpleType.STRING,
    SimpleType.INTEGER,
    SimpleType.LONG,
    SimpleType.INTEGER,
    SimpleType.STRING,
    SimpleType.INTEGER
  };

  private BranchTabularData() {}

  static TabularData of(List<BranchInfo> branches, PartIndex index) throws OpenDataException {
    CompositeType row = new CompositeType("Branch", "An XA branch", COLUMNS, DESCRIPTIONS, TYPES);
    TabularDataSupport table =
        new TabularDataSupport(
            new TabularType("Branches", "Branches", row, new String[] {COLUMNS[0]}));
    for (BranchInfo branch : branches) {
      table.put(new CompositeDataSupport(row, COLUMNS, values(branch, index)));
    }
    return table;
  }

  private static Object[] values(BranchInfo branch, PartIndex index) {
    return new Object[] {
      branch.number(),
      branch.id().toString(),
      branch.state().name(),
      Instant.ofEpochMilli(branch.preparedAtMillis()).toString(),
      branch.endedAtMillis().isPresent()
          ? Instant.ofEpochMilli(branch.endedAtMillis().getAsLong()).toString()
          : "",
      branch.operations(),
      branch.bytes(),
      BranchParts.isPart(branch.id()) ? BranchParts.numberOf(branch.id()) : 0,
      index.ownerOf(branch.id()).map(BranchId::toString).orElse(""),
      index.partsOf(branch.id()).size()
    };
  }
}
