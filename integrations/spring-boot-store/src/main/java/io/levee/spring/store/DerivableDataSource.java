package io.levee.spring.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;

/**
 * Narayana's pool, with the getters from which Spring Boot derives a login for Flyway or Liquibase.
 */
final class DerivableDataSource extends AbstractDriverBasedDataSource {

  private final DataSource pool;

  DerivableDataSource(DataSource pool) {
    this.pool = pool;
  }

  @Override
  public Connection getConnection() throws SQLException {
    return pool.getConnection();
  }

  @Override
  protected Connection getConnectionFromDriver(Properties login) throws SQLException {
    return pool.getConnection(login.getProperty("user"), login.getProperty("password"));
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    return type.isInstance(this) ? type.cast(this) : pool.unwrap(type);
  }

  @Override
  public boolean isWrapperFor(Class<?> type) throws SQLException {
    return type.isInstance(this) || pool.isWrapperFor(type);
  }
}
