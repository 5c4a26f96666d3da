package io.levee.spring.rows;

import io.levee.testkit.process.database.SqlServer;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Makes empty databases of one product. */
record Databases(Product product, SqlServer server) {

  enum Product {
    H2,
    POSTGRESQL,
    MARIADB
  }

  static final Databases H2 = new Databases(Product.H2, null);

  private static final AtomicInteger NUMBERS = new AtomicInteger();

  /** Returns the URL of a new database. */
  String create() {
    String name = "shop" + NUMBERS.incrementAndGet();
    if (product == Product.H2) {
      return "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
    }
    String first = server.url(SqlServer.ADMIN);
    connect(first).execute("create database " + name);
    return first.replaceFirst("/\\w+\\?", "/" + name + "?");
  }

  /** Opens a connection for each statement. */
  static JdbcTemplate connect(String url) {
    return new JdbcTemplate(new DriverManagerDataSource(url));
  }
}
