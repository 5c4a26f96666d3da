package io.levee.activemq.migration;

import io.levee.activemq.host.FormerStoreMembers;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.jdbc.AbstractJDBCLocker;
import org.apache.activemq.store.jdbc.JDBCPersistenceAdapter;
import org.apache.activemq.store.jdbc.Statements;
import org.apache.activemq.wireformat.WireFormat;

/**
 * A JDBC store in {@code copyFrom}. The adapter supplies only its settings and is never started: it
 * would create tables and delete rows, and it reads a failed query as an empty result.
 */
final class JdbcSource implements FormerSource {

  private final JDBCPersistenceAdapter adapter;
  private final BrokerService broker;
  private String name = "the JDBC store in copyFrom";
  private JdbcTables tables;
  private JdbcMarks marks;
  private String checksum; // a scan of both tables, so it is kept until the lock is taken
  private FormerLock lock;

  /** {@code broker} may be null. */
  JdbcSource(PersistenceAdapter adapter, BrokerService broker) {
    this.adapter = (JDBCPersistenceAdapter) adapter;
    this.broker = broker;
  }

  /** Never false: unlike a directory, a database without a store is not what a new broker has. */
  @Override
  public boolean exists() throws IOException {
    JdbcDatabase database = database();
    try (Connection connection = database.connect()) {
      String url = String.valueOf(connection.getMetaData().getURL());
      name = "the JDBC store at " + JdbcText.withoutSecrets(url);
    } catch (SQLException e) {
      throw JdbcDatabase.cannotConnect(JdbcText.describe(e));
    }
    Statements statements = adapter.getStatements();
    tables =
        new JdbcTables(
            database, statements.getFullMessageTableName(), statements.getFullAckTableName());
    marks = new JdbcMarks(tables);
    try {
      tables.probe();
    } catch (IOException e) {
      throw new IOException(
          "Cannot read the tables %s and %s of %s. Check the URL, the user's schema and rights, and tablePrefix. %s"
              .formatted(tables.messages(), tables.acks(), this, e.getMessage()),
          e);
    }
    return true;
  }

  private JdbcDatabase database() throws IOException {
    try {
      return new JdbcDatabase(adapter.getDataSource());
    } catch (LinkageError e) { // without a dataSource, the adapter uses Derby
      throw JdbcDatabase.cannotConnect(JdbcText.describe(e));
    }
  }

  /** Any broker that was once started on the wrong database has left empty tables there. */
  @Override
  public void requirePlausible() throws IOException {
    if (adapter.isUseExternalMessageReferences()) {
      throw new IOException(
          "With useExternalMessageReferences, the database does not hold the messages.");
    }
    if (checksum().equals(JdbcTables.EMPTY)) {
      throw new IOException(
          "It holds no messages and no durable subscriptions. Check the URL and tablePrefix. If they"
              + " are right, remove copyFrom. To copy scheduled messages or to retire the store,"
              + " first send one message through the old broker.");
    }
  }

  /** Fixed once retired: a broker that fails on the store may first delete acknowledged rows. */
  @Override
  public String checksum() throws IOException {
    if (checksum == null) {
      Optional<JdbcMarks.Mark> retired = marks.find(JdbcMarks.RETIRED);
      checksum = retired.isPresent() ? retired.get().checksum() : tables.checksum();
    }
    return checksum;
  }

  @Override
  public boolean isStill(String expected) throws IOException {
    return expected.equals(checksum());
  }

  @Override
  public Optional<String> target() throws IOException {
    Optional<JdbcMarks.Mark> copied = marks.find(JdbcMarks.COPIED);
    return copied.isPresent() && isStill(copied.get().checksum())
        ? copied.map(JdbcMarks.Mark::text)
        : Optional.empty();
  }

  @Override
  public Optional<String> marked() throws IOException {
    return marks.find(JdbcMarks.COPIED).map(JdbcMarks.Mark::checksum);
  }

  @Override
  public void mark(String copied, Path target) throws IOException {
    marks.copied(copied, target);
  }

  @Override
  public void lock() throws Exception {
    if (!adapter.isUseLock() || lock != null) {
      return;
    }
    adapter.getAdapter(); // adapts the lock statement to the database
    if (adapter.getLocker() instanceof AbstractJDBCLocker locker) {
      DataSource source = FormerStoreMembers.dataSource(locker).orElse(adapter.getLockDataSource());
      Statements statements = FormerStoreMembers.statements(locker).orElse(adapter.getStatements());
      JdbcLock row =
          JdbcLock.take(new JdbcDatabase(source), statements, adapter.getLockKeepAlivePeriod());
      lock = new FormerLock(row::release);
    } else {
      lock = FormerLock.take(adapter);
    }
    checksum = null;
  }

  @Override
  public FormerStore open() throws IOException {
    WireFormat format = adapter.getWireFormat();
    if (broker != null) {
      format.setVersion(broker.getStoreOpenWireVersion()); // as the adapter does at its start
    }
    return JdbcReader.open(tables, format, checksum());
  }

  @Override
  public void retire(String copied, Path target) throws IOException {
    marks.retired(copied);
  }

  @Override
  public boolean isRetired() throws IOException {
    return marks.find(JdbcMarks.RETIRED).isPresent();
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
      lock = null;
    }
  }

  /** The adapter's own text includes that of its data source, which may hold the password. */
  @Override
  public String toString() {
    return name;
  }
}
