package io.levee.activemq.admin;

import static javax.management.openmbean.SimpleType.INTEGER;
import static javax.management.openmbean.SimpleType.LONG;
import static javax.management.openmbean.SimpleType.STRING;

import io.levee.activemq.limit.StoreQuotas;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.PartIndex;
import io.levee.leveldb.BackupInfo;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.DiskHolder;
import io.levee.store.DiskUse;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.management.openmbean.ArrayType;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.CompositeDataSupport;
import javax.management.openmbean.CompositeType;
import javax.management.openmbean.OpenDataException;
import javax.management.openmbean.OpenType;
import javax.management.openmbean.TabularData;
import javax.management.openmbean.TabularDataSupport;
import javax.management.openmbean.TabularType;

/** The results of the adapter's MBean as JMX open data, which any management console can show. */
public final class OpenData {

  private record Column(String name, OpenType<?> type, String description) {}

  /** The columns of a row, in the order of its values. */
  private record Row(String name, String description, List<Column> columns) {
    CompositeType type() throws OpenDataException {
      return new CompositeType(
          name,
          description,
          names(),
          columns.stream().map(Column::description).toArray(String[]::new),
          columns.stream().map(Column::type).toArray(OpenType<?>[]::new));
    }

    String[] names() {
      return columns.stream().map(Column::name).toArray(String[]::new);
    }

    TabularData table(String title, Stream<Object[]> rows, String... index)
        throws OpenDataException {
      CompositeType type = type();
      TabularData table = new TabularDataSupport(new TabularType(title, title, type, index));
      for (Object[] values : rows.toList()) {
        table.put(new CompositeDataSupport(type, names(), values));
      }
      return table;
    }
  }

  private static final Row BRANCH =
      new Row(
          "Branch",
          "An XA branch",
          List.of(
              new Column("number", LONG, "Sequence number, in prepare order"),
              new Column("branch", STRING, "format:globalId:qualifier"),
              new Column(
                  "state",
                  STRING,
                  "PREPARED (in doubt), or the heuristic outcome FORCED_COMMIT or FORCED_ROLLBACK"),
              new Column("preparedAt", STRING, "Time of the prepare"),
              new Column("endedAt", STRING, "Time of the heuristic outcome, if any"),
              new Column("operations", INTEGER, "Number of operations"),
              new Column("bytes", LONG, "Approximate size of its commit, in bytes"),
              new Column(
                  "part",
                  INTEGER,
                  "Its number if it is a part of a large transaction, otherwise 0"),
              new Column("owner", STRING, "The in-doubt branch that this part belongs to, if any"),
              new Column("parts", INTEGER, "Number of parts that follow this branch's outcome")));

  private static final Row HOLDER =
      new Row(
          "Holder",
          "A user of disk space",
          List.of(
              new Column(
                  "kind",
                  STRING,
                  "DESTINATION, SUBSCRIPTION (messages pending only for it), BRANCH (in doubt), COLLECTION,"
                      + " TOPIC (log topic), UNFINISHED_BODIES or DEAD_SPACE"),
              new Column("holder", STRING, "Name, if it has one"),
              new Column("count", LONG, "Number of messages, items or bodies"),
              new Column("bytes", LONG, "Size in bytes")));

  private static final Row QUOTA =
      new Row(
          "Quota",
          "A store quota",
          List.of(
              new Column("quota", STRING, "The entry of storeQuotas"),
              new Column(
                  "destinations",
                  STRING,
                  "The entry again if its limit is shared, otherwise one destination"),
              new Column("usedBytes", LONG, "Size of the stored headers and bodies"),
              new Column("limitBytes", LONG, "The limit, if it has one in bytes"),
              new Column("maxMessages", LONG, "The limit, if it has one in messages"),
              new Column("dropped", LONG, "Number of messages dropped or dead-lettered")));

  private OpenData() {}

  /** Branches, by their numbers. */
  static TabularData branches(List<BranchInfo> branches, PartIndex index) throws OpenDataException {
    return BRANCH.table("Branches", branches.stream().map(each -> values(each, index)), "number");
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

  /** What holds the disk. Kind and holder are the index, so that exporters make labels of them. */
  static TabularData holders(DiskUse use) throws OpenDataException {
    Stream<Object[]> rows =
        use.holders().stream()
            .map(each -> new Object[] {each.kind().name(), name(each), each.count(), each.bytes()});
    return HOLDER.table("Holders", rows, "kind", "holder");
  }

  private static String name(DiskHolder holder) {
    String place = holder.destination().map(Object::toString).orElse("");
    String subscription =
        holder.subscription().map(name -> " " + JmsSubscriptions.readable(name)).orElse("");
    return holder
        .branch()
        .map(Object::toString)
        .or(holder::collection)
        .orElse(place + subscription);
  }

  static CompositeData keyBytes(DiskUse use) throws OpenDataException {
    String[] kinds = use.keyBytes().keySet().toArray(String[]::new);
    OpenType<?>[] types = new OpenType<?>[kinds.length];
    Arrays.fill(types, LONG);
    CompositeType type = new CompositeType("KeyBytes", "Bytes per key family", kinds, kinds, types);
    return new CompositeDataSupport(type, use.keyBytes());
  }

  /** The use of the store quotas. */
  public static TabularData quotas(List<StoreQuotas.Use> uses) throws OpenDataException {
    Stream<Object[]> rows =
        uses.stream()
            .map(use ->
                new Object[] {
                  use.rule().name(),
                  use.destinations(),
                  use.usedBytes(),
                  use.rule().limitBytes(),
                  use.rule().maxMessages(),
                  use.dropped()
                });
    return QUOTA.table("Quotas", rows, "quota", "destinations");
  }

  static CompositeData backup(BackupInfo info) throws OpenDataException {
    Row row =
        new Row(
            "Backup",
            "A backup",
            List.of(
                new Column("storeId", STRING, "Id of the store"),
                new Column("commitNumber", LONG, "Last commit in the backup"),
                new Column("createdAt", STRING, "Time when the backup began"),
                new Column("bytes", LONG, "Size of the backup"),
                new Column("copiedBytes", LONG, "Bytes that this call wrote"),
                new Column(
                    "warnings", ArrayType.getArrayType(STRING), "What an operator should know")));
    Object[] values = {
      info.storeId().toString(),
      info.commitNumber(),
      info.createdAt().toString(),
      info.bytes(),
      info.copiedBytes(),
      info.warnings().toArray(String[]::new)
    };
    return new CompositeDataSupport(row.type(), row.names(), values);
  }
}
