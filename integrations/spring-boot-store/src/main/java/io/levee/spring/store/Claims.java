package io.levee.spring.store;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Deletes a job's row in the job's transaction, so that both commit or neither.
 *
 * <p>In MySQL and H2, a transaction can end while the listener goes on: a TRUNCATE commits it, and
 * a deadlock rolls it back. So the row is only stamped at first, and is deleted after the listener
 * if the stamp is still there.
 */
final class Claims {

  private final ApplicationDatabase database;
  private final JobRowTable table;
  private final String take;
  private final String deleteStamped;

  Claims(ApplicationDatabase database, JobRowTable table) {
    this.database = database;
    this.table = table;
    String name = database.table("levee_jobs");
    String where = " where id = ? and owner = ? and channel is null";
    take =
        database.dialect() == Dialect.POSTGRESQL
            ? "delete from " + name + where
            : "update " + name + " set job_key = null, reason = ?" + where;
    deleteStamped = "delete from " + name + " where id = ? and reason = ?";
  }

  /**
   * Locks the row and frees its key.
   *
   * @return empty if the job must not run, and otherwise what to call once the listener has
   *     returned
   */
  Optional<Runnable> take(String id, String owner) {
    if (database.dialect() == Dialect.POSTGRESQL) {
      return update(take, id, owner) ? Optional.of(() -> checkBeforeCommit(id)) : Optional.empty();
    }
    String stamp = Long.toHexString(ThreadLocalRandom.current().nextLong());
    return update(take, stamp, id, owner)
        ? Optional.of(() -> requireIntact(update(deleteStamped, id, stamp)))
        : Optional.empty();
  }

  private boolean update(String sql, String... values) {
    return database
            .jdbc()
            .update(
                sql,
                statement -> {
                  for (int i = 0; i < values.length; i++) {
                    statement.setString(i + 1, values[i]);
                  }
                })
        > 0;
  }

  /** After an SQL error that was caught, PostgreSQL turns the commit into a silent rollback. */
  private void checkBeforeCommit(String id) {
    if (TransactionSynchronizationManager.isSynchronizationActive()) {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
              requireIntact(database.isKnownIntact() || table.existing(List.of(id)).isEmpty());
            }
          });
    }
  }

  /** Not a {@code TransactionException}: Spring does not roll back after one in a commit. */
  private static void requireIntact(boolean intact) {
    if (!intact) {
      throw new ConcurrencyFailureException(
          "The job's transaction has ended before the job, as after a deadlock that was caught.");
    }
  }
}
