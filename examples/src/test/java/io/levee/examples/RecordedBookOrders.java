package io.levee.examples;

import java.nio.file.Path;
import java.util.List;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;

/**
 * The program as the compatibility gate records it. It works in the current directory, because the
 * transaction log has the database's URL, which must not name a machine's path.
 */
final class RecordedBookOrders {

  private RecordedBookOrders() {}

  /** Given a call as for {@link HaltedBookOrders}, halts at one order. Otherwise books another. */
  public static void main(String[] args) throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:./bookings;WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE");
    if (args.length == 0) {
      BookOrders.run(Path.of("."), database, List.of("2 pears"));
    } else {
      XADataSource halting = HaltedBookOrders.haltingAt(args[0], XADataSource.class, database);
      BookOrders.run(Path.of("."), halting, List.of("3 apples"));
    }
  }
}
