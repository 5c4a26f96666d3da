package io.levee.spring.patterns;

import static io.levee.spring.patterns.Service.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.levee.spring.store.QueueTemplate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.Commit;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.transaction.AfterTransaction;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.annotation.Transactional;

/** The same {@code @Transactional} tests pass with the starter and without it. */
@Tag("slow")
final class TransactionalTestsTest {

  @Nested
  @TestPropertySource(properties = "levee.enabled=false")
  final class Plain extends Cases {}

  @Nested
  @TestPropertySource(properties = "levee.jobs.takeover-after=1h")
  final class WithStarter extends Cases {
    @Test
    void hasTheStarter() {
      assertThat(queues).isPresent();
    }
  }

  @SpringBootTest(classes = Service.Application.class, properties = "spring.flyway.enabled=false")
  @DirtiesContext
  @Transactional
  abstract static class Cases {
    @Autowired Optional<QueueTemplate> queues;
    @Autowired JdbcTemplate jdbc;
    @Autowired Transactions tx;
    @Autowired Inbox inbox;

    private List<String> committed = List.of();

    @Test
    void rollsBack() {
      book(1);
      tx.joining(() -> book(2));

      assertThat(rows()).containsExactly("1", "2");
    }

    @Test
    void readsAfterAnExpectedException() {
      book(1);
      assertThatIllegalStateException().isThrownBy(() -> tx.joining(Run::fail));

      tx.reading(() -> assertThat(rows()).containsExactly("1"));
    }

    @Test
    @Commit
    void commitsOnRequest() {
      book(1);

      committed = List.of("1");
    }

    @Test
    void keepsWhatRequiredANewTransaction() {
      book(1);
      tx.requiresNew(() -> book(2));

      committed = List.of("2");
    }

    @Test
    void endsAndStartsTransactions() {
      book(1);
      TestTransaction.flagForCommit();
      TestTransaction.end();
      TestTransaction.start();
      book(2);

      committed = List.of("1");
    }

    /** The queue is in order, so a last job shows that no other is to come. */
    @AfterTransaction
    void onlyCommittedRowsHaveJobs() {
      assertThat(rows()).isEqualTo(committed);
      jdbc.update("delete from entry");
      if (queues.isPresent()) {
        queues.get().enqueue(Inbox.QUEUE, "last");
        soon().until(() -> inbox.received.remove("last"));
        assertThat(inbox.received).isEqualTo(committed);
        inbox.received.clear();
      }
    }

    private void book(int row) {
      jdbc.update("insert into entry (id) values (?)", row);
      queues.ifPresent(present -> present.enqueue(Inbox.QUEUE, String.valueOf(row)));
    }

    private List<String> rows() {
      return jdbc.queryForList("select id from entry order by id", String.class);
    }
  }
}
