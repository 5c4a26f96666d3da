package io.levee.spring.store;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/** Tells from an exception whether the database may be to blame. */
final class Outages {

  private Outages() {}

  /** Whether no connection could be made or kept. */
  static boolean isUnreachable(Throwable failure) {
    return ListenerMethod.causes(failure)
        .anyMatch(cause ->
            cause instanceof SQLTransientConnectionException
                || (cause instanceof SQLException sql
                    && Stream.of("08", "57P0", "53300")
                        .anyMatch(Objects.toString(sql.getSQLState(), "")::startsWith)));
  }

  /**
   * Whether a call of the database has failed, for whatever reason. The listener may have swallowed
   * that error, so a failed rollback counts too, which is a suppressed exception.
   */
  static boolean involvesDatabase(Throwable failure) {
    return ListenerMethod.causes(failure)
        .flatMap(cause -> Stream.concat(Stream.of(cause), Stream.of(cause.getSuppressed())))
        .anyMatch(cause ->
            cause instanceof SQLException
                || cause instanceof DataAccessException
                || cause instanceof TransactionException);
  }
}
