package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Who creates the tables. */
abstract class TableContract extends RowsCase {

  private static final String NO_CREATION = "levee.jobs.create-tables=false";

  @Test
  void withoutCreationTheStartPrintsDdlThatWorks() {
    String message =
        NestedExceptionUtils.getMostSpecificCause(catchThrowable(() -> start("a", NO_CREATION)))
            .getMessage();
    assertThat(message).contains("levee.jobs.create-tables");
    assertThatThrownBy(this::rows).isInstanceOf(DataAccessException.class);

    for (String statement : message.substring(message.indexOf('\n')).split(";", -1)) {
      if (!statement.isBlank()) {
        outside.execute(statement);
      }
    }

    Instance a = start("a", NO_CREATION);
    assertThat(a.queues.enqueue("work", "job", KeyContract.LATER)).isTrue();
    assertThat(a.queues.enqueue("work", "duplicate", KeyContract.LATER)).isFalse();
    a.runDelayed();
    awaitOnly("job");
  }

  @Test
  void instancesCreateTheTablesAtOnce() {
    Gate connecting = gate();
    UnaryOperator<DataSource> together =
        line ->
            new DelegatingDataSource(line) {
              @Override
              public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connecting.pass();
                return connection;
              }
            };
    var starting = inThread(() -> atOnce(3, i -> instance("i" + i).dataSource(together).start()));
    connecting.awaitArrivals(3);

    connecting.open();

    List<Instance> all = starting.join();
    assertThat(all.stream().map(each -> each.queues.enqueue("work", "job", KeyContract.LATER)))
        .containsExactly(true, false, false);
    all.get(0).queues.cancel("work", "key");
    all.forEach(each -> each.enqueue("each"));
    awaitCommitted("each", "each", "each");
  }
}
