package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.narayana.Narayana;
import java.util.function.Consumer;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.jta.JtaTransactionManager;

/** The application has a JTA manager of its own, over two databases. */
@Tag("slow")
final class JtaTest extends RowsCase {

  private static JdbcDataSource xa(String url) {
    JdbcDataSource source = new JdbcDataSource();
    source.setURL(url);
    return source;
  }

  @Test
  void aJobsRowCommitsWithTheOtherDatabase() throws Exception {
    JdbcDataSource shop = xa(url);
    JdbcDataSource bank = xa(newDatabase());
    try (Narayana narayana =
            Narayana.builder(files.resolve("log"), "shop")
                .database("shop", shop)
                .database("bank", bank)
                .start();
        Instance a =
            instance("a")
                .listeners(Listeners.Work.class, Listeners.Mail.class, Listeners.Report.class)
                .line(new Line(narayana.dataSource(shop)))
                .manager(source -> new JtaTransactionManager(narayana.transactionManager()))
                .start()) {
      JdbcTemplate payments = new JdbcTemplate(narayana.dataSource(bank));
      Consumer<String> order =
          name -> {
            payments.update("insert into done values (?)", "order " + name);
            assertThat(a.queues.enqueue("work", name, KeyContract.NOW)).isTrue();
          };
      on(
          "committed",
          call -> {
            payments.update("insert into done values (?)", "attempt " + call.context().attempt());
            if (call.context().attempt() == 1) {
              throw new IllegalStateException("not yet");
            }
          });

      a.rollBack(() -> order.accept("rolled back"));
      a.commit(() -> order.accept("committed"));
      a.queues.enqueue("mail", "alone");
      a.queues.enqueue("report", "read only");

      awaitOnly("committed", "alone");
      assertThat(attempts("read only")).containsExactly(1);
      assertThat(payments.queryForList("select job from done", String.class))
          .containsExactlyInAnyOrder("order committed", "attempt 2");
    }
  }
}
