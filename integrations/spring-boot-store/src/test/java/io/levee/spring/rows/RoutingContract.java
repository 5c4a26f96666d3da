package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.spring.rows.Databases.Product;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Wherever a row may end up, the job runs, or the enqueue or the start fails. */
abstract class RoutingContract extends RowsCase {

  final ThreadLocal<String> tenant = new ThreadLocal<>();

  private void asTenant(Runnable work) {
    tenant.set("acme");
    try {
      work.run();
    } finally {
      tenant.remove();
    }
  }

  static DataSource routing(DataSource usual, DataSource other, BooleanSupplier toOther) {
    AbstractRoutingDataSource routing =
        new AbstractRoutingDataSource() {
          @Override
          protected Object determineCurrentLookupKey() {
            return toOther.getAsBoolean();
          }
        };
    routing.setTargetDataSources(Map.of(true, other));
    routing.setDefaultTargetDataSource(usual);
    routing.afterPropertiesSet();
    return routing;
  }

  final DataSource secondDatabase(boolean withLeveesTables) {
    DataSource second = pool(newDatabase());
    if (withLeveesTables) {
      instance("migration").line(new Line(second)).start().close();
    }
    return second;
  }

  private static int count(DataSource source, String table) {
    return new JdbcTemplate(source).queryForObject("select count(*) from " + table, Integer.class);
  }

  @ParameterizedTest(name = "with Levee''s tables: {0}")
  @ValueSource(booleans = {false, true})
  void aDatabasePerTenant(boolean withTables) {
    DataSource acme = secondDatabase(withTables);
    Instance a =
        instance("a").dataSource(line -> routing(line, acme, () -> tenant.get() != null)).start();
    Runnable order =
        () ->
            a.commit(() -> {
              a.jdbc.update("insert into done values ('order')");
              a.queues.enqueue("work", "in a transaction");
            });
    Runnable alone = () -> a.queues.enqueue("work", "alone");
    Runnable cancel = () -> assertThat(a.queues.cancel("work", "key")).isTrue();

    if (databases.product() == Product.MARIADB) { // where a database is a schema
      a.queues.enqueue("work", "cancelled", KeyContract.LATER);
      List.of(order, alone, cancel).forEach(this::asTenant);
      awaitOnly("in a transaction", "alone");
      assertThat(count(acme, "done")).isOne();
    } else {
      for (Runnable call : List.of(order, alone, cancel)) {
        assertThatThrownBy(() -> asTenant(call))
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContainingAll("'work'", "another database", "default route");
      }
      assertThat(count(acme, "done")).isZero();
      a.enqueue("on the default route");
      awaitOnly("on the default route");
    }
    if (withTables) {
      assertThat(count(acme, "levee_jobs")).isZero();
    }
  }

  @ParameterizedTest(name = "with Levee''s tables: {0}")
  @ValueSource(booleans = {false, true})
  void aSchemaPerTenant(boolean withTables) {
    boolean catalogs = databases.product() == Product.MARIADB;
    String usual =
        outside.execute(
            (ConnectionCallback<String>) c -> catalogs ? c.getCatalog() : c.getSchema());
    String acme = usual + (databases.product() == Product.H2 ? "_ACME" : "_acme");
    outside.execute("create schema " + acme);
    Function<Supplier<String>, UnaryOperator<DataSource>> inSchema =
        schema ->
            line ->
                new DelegatingDataSource(line) {
                  @Override
                  public Connection getConnection() throws SQLException {
                    Connection connection = super.getConnection();
                    if (catalogs) {
                      connection.setCatalog(schema.get());
                    } else {
                      connection.setSchema(schema.get());
                    }
                    return connection;
                  }
                };
    if (withTables) {
      instance("migration").dataSource(inSchema.apply(() -> acme)).start().close();
    }
    Instance a =
        instance("a").dataSource(inSchema.apply(() -> tenant.get() == null ? usual : acme)).start();

    asTenant(() -> {
      a.enqueue("committed");
      a.rollBack(() -> a.queues.enqueue("work", "rolled back"));
      a.queues.enqueue("work", "alone");
    });

    awaitOnly("committed", "alone");
    if (withTables) {
      assertThat(outside.queryForList("select id from " + acme + ".levee_jobs")).isEmpty();
    }
  }

  /** The replica has the tables, and never catches up. */
  @ParameterizedTest(name = "chosen by a router: {0}")
  @ValueSource(booleans = {false, true})
  void aReplicaForReads(boolean router) {
    DataSource replica = secondDatabase(true);
    new JdbcTemplate(replica).update("insert into done values ('on the replica')");
    Instance a =
        instance("a")
            .listeners(Listeners.Work.class, Listeners.Mail.class, Listeners.Report.class)
            .dataSource(line -> {
              if (router) {
                return new LazyConnectionDataSourceProxy(
                    routing(
                        line,
                        replica,
                        TransactionSynchronizationManager::isCurrentTransactionReadOnly));
              }
              LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(line);
              lazy.setReadOnlyDataSource(replica);
              return lazy;
            })
            .start();
    List<String> read = new CopyOnWriteArrayList<>();
    on("report", call -> read.addAll(a.jdbc.queryForList("select job from done", String.class)));
    TransactionTemplate reading = a.transactions();
    reading.setReadOnly(true);

    assertThatThrownBy(() -> reading.executeWithoutResult(s -> a.queues.enqueue("work", "refused")))
        .isInstanceOf(IllegalTransactionStateException.class)
        .hasMessageContaining("read-only");
    Stream.of("work", "mail", "report").forEach(queue -> a.queues.enqueue(queue, queue));

    awaitOnly("work", "mail");
    assertThat(read).containsExactly("on the replica");
    assertThat(count(replica, "levee_jobs")).isZero();
  }
}
