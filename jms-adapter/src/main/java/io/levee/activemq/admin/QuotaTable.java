package io.levee.activemq.admin;

import io.levee.activemq.limit.StoreQuotas;
import javax.management.openmbean.CompositeDataSupport;
import javax.management.openmbean.CompositeType;
import javax.management.openmbean.OpenDataException;
import javax.management.openmbean.OpenType;
import javax.management.openmbean.SimpleType;
import javax.management.openmbean.TabularData;
import javax.management.openmbean.TabularDataSupport;
import javax.management.openmbean.TabularType;

/** The use of the store quotas, as management consoles show it. */
public final class QuotaTable {

  private static final String[] COLUMNS = {"quota", "destinations", "usedBytes", "limitBytes"};

  private static final String[] DESCRIPTIONS = {
    "The entry of storeQuotas",
    "The entry again if its limit is shared, otherwise one destination",
    "Size of the stored headers and bodies",
    "The limit"
  };

  private static final OpenType<?>[] TYPES = {
    SimpleType.STRING, SimpleType.STRING, SimpleType.LONG, SimpleType.LONG
  };

  private QuotaTable() {}

  public static TabularData of(Iterable<StoreQuotas.Use> uses) throws OpenDataException {
    CompositeType row = new CompositeType("Quota", "A store quota", COLUMNS, DESCRIPTIONS, TYPES);
    TabularDataSupport table =
        new TabularDataSupport(
            new TabularType("Quotas", "Quotas", row, new String[] {COLUMNS[0], COLUMNS[1]}));
    for (StoreQuotas.Use use : uses) {
      Object[] values = {use.quota(), use.destinations(), use.usedBytes(), use.limitBytes()};
      table.put(new CompositeDataSupport(row, COLUMNS, values));
    }
    return table;
  }
}
