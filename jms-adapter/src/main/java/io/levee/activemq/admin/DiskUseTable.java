package io.levee.activemq.admin;

import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.store.Bytes;
import io.levee.store.DiskHolder;
import io.levee.store.DiskUse;
import java.util.Arrays;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.CompositeDataSupport;
import javax.management.openmbean.CompositeType;
import javax.management.openmbean.OpenDataException;
import javax.management.openmbean.OpenType;
import javax.management.openmbean.SimpleType;
import javax.management.openmbean.TabularData;
import javax.management.openmbean.TabularDataSupport;
import javax.management.openmbean.TabularType;

/**
 * What holds the disk, as management consoles show it. Kind and holder are the index, so that
 * exporters make labels of them.
 */
final class DiskUseTable {

  private static final String[] COLUMNS = {"kind", "holder", "count", "bytes"};

  private static final String[] DESCRIPTIONS = {
    "DESTINATION, SUBSCRIPTION (messages pending only for it), BRANCH (in doubt), COLLECTION,"
        + " TOPIC (log topic), UNFINISHED_BODIES or DEAD_SPACE",
    "Name, if it has one",
    "Number of messages, items or bodies",
    "Size in bytes"
  };

  private static final OpenType<?>[] TYPES = {
    SimpleType.STRING, SimpleType.STRING, SimpleType.LONG, SimpleType.LONG
  };

  private DiskUseTable() {}

  static TabularData holders(DiskUse use) throws OpenDataException {
    CompositeType row =
        new CompositeType("Holder", "A user of disk space", COLUMNS, DESCRIPTIONS, TYPES);
    TabularDataSupport table =
        new TabularDataSupport(
            new TabularType("Holders", "Holders", row, new String[] {COLUMNS[0], COLUMNS[1]}));
    for (DiskHolder holder : use.holders()) {
      Object[] values = {holder.kind().name(), name(holder), holder.count(), holder.bytes()};
      table.put(new CompositeDataSupport(row, COLUMNS, values));
    }
    return table;
  }

  private static String name(DiskHolder holder) {
    String place = holder.destination().map(Object::toString).orElse("");
    String subscription = holder.subscription().map(DiskUseTable::subscription).orElse("");
    return holder
        .branch()
        .map(Object::toString)
        .or(holder::collection)
        .orElse(place + subscription);
  }

  private static String subscription(Bytes name) {
    return " " + JmsSubscriptions.readable(name);
  }

  static CompositeData keyBytes(DiskUse use) throws OpenDataException {
    String[] kinds = use.keyBytes().keySet().toArray(String[]::new);
    OpenType<?>[] types = new OpenType<?>[kinds.length];
    Arrays.fill(types, SimpleType.LONG);
    CompositeType type = new CompositeType("KeyBytes", "Bytes per key family", kinds, kinds, types);
    return new CompositeDataSupport(type, use.keyBytes());
  }
}
