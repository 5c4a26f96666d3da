package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * The database ends a job's transaction while the listener goes on, which PostgreSQL never does.
 */
abstract class ClaimContract extends RowsCase {

  /** MySQL and H2 commit before such a statement. */
  @Test
  void aJobThatFailsAfterATruncateIsRetried() {
    outside.execute("create table staging (line int)");
    Instance a = start("a");
    on(
        "import",
        call -> {
          a.jdbc.update("delete from done");
          a.jdbc.execute("truncate table staging");
          a.jdbc.update("insert into done values ('imported')");
          if (call.context().attempt() == 1) {
            throw new IllegalStateException("The file is incomplete");
          }
        });

    a.enqueue("import");

    awaitOnly("imported");
    assertThat(attempts("import")).containsExactly(1, 2);
  }

  /** That is what MySQL does to the victim of a deadlock. */
  @Test
  void aJobThatGoesOnAfterTheDatabaseRolledItBackCommitsNothing() {
    Instance a = start("a");
    on(
        "first half",
        call -> {
          if (call.context().attempt() == 1) {
            a.jdbc.execute("rollback");
          }
          a.jdbc.update("insert into done values ('second half')");
        });

    a.enqueue("first half");

    awaitOnly("first half", "second half");
  }
}
