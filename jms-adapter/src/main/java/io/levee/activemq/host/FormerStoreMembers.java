package io.levee.activemq.host;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import javax.sql.DataSource;
import org.apache.activemq.filter.DestinationMap;
import org.apache.activemq.store.jdbc.AbstractJDBCLocker;
import org.apache.activemq.store.jdbc.Statements;
import org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter;

/**
 * The settings of the store in {@code copyFrom} that have no public getter. They are looked up on
 * use, because the jar of either store may be missing.
 */
public final class FormerStoreMembers {

  private FormerStoreMembers() {}

  public static Optional<DataSource> dataSource(AbstractJDBCLocker locker) throws IOException {
    return Optional.ofNullable(
        (DataSource) field(AbstractJDBCLocker.class, "dataSource", DataSource.class).get(locker));
  }

  public static Optional<Statements> statements(AbstractJDBCLocker locker) throws IOException {
    return Optional.ofNullable(
        (Statements) field(AbstractJDBCLocker.class, "statements", Statements.class).get(locker));
  }

  /** The {@code filteredKahaDB} elements by destination. */
  public static DestinationMap filters(MultiKahaDBPersistenceAdapter store) throws IOException {
    MemberLookup lookup = new MemberLookup();
    VarHandle filters = lookup.field(MultiKahaDBPersistenceAdapter.class, "destinationMap");
    lookup.requireAll();
    return (DestinationMap) filters.get(store);
  }

  private static VarHandle field(Class<?> owner, String name, Class<?> type) throws IOException {
    MemberLookup lookup = new MemberLookup();
    VarHandle field = lookup.field(owner, name, type);
    lookup.requireAll();
    return field;
  }
}
