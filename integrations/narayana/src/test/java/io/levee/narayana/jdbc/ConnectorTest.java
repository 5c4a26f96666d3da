package io.levee.narayana.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ConnectorTest {

  @Test
  @Tag("slow")
  void anAttemptThatHangsIsOvertakenAndClosedLater() throws SQLException {
    JdbcDataSource h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:mem:");
    CountDownLatch answered = new CountDownLatch(1);
    AtomicReference<Connection> hung = new AtomicReference<>();
    XADataSource source =
        (XADataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {XADataSource.class},
                (proxy, method, arguments) -> {
                  XAConnection connection = h2.getXAConnection();
                  if (hung.compareAndSet(null, connection.getConnection())) {
                    answered.await();
                  }
                  return connection;
                });

    XAConnection second = new Connector(source).open();
    answered.countDown();

    await().until(hung.get()::isClosed);
    assertThat(second.getConnection().isValid(1)).isTrue();
    second.close();
  }
}
