package io.levee.activemq.migration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rows that a migration adds to a JDBC store's table of subscriptions. They need no right that
 * the broker lacks, and each appears in one transaction. {@code SUB_NAME} holds the checksum of
 * what was copied.
 *
 * <p>{@link #COPIED} has the priority with which ActiveMQ records an empty destination, and the
 * target in {@code SELECTOR}. {@link #RETIRED} is a subscription with an invalid selector: a broker
 * fails on it before it accepts connections, and logs its text. Renaming the tables would let a
 * broker create empty ones.
 */
record JdbcMarks(JdbcTables tables) {

  static final String COPIED = "topic://" + FormerSource.COPIED;
  static final String RETIRED = "topic://retired-by-levee";

  private static final int NO_SUBSCRIPTION = 11;
  private static final int MAX_TEXT = 200; // the columns hold 250, in some databases bytes
  private static final String REASON =
      "RETIRED: the messages of this database were moved to Levee. Put back the activemq.xml with"
          + " Levee, or see levee/docs/start.md, section Retire the old store.";

  record Mark(String checksum, String text) {}

  static boolean isMark(String container) {
    return COPIED.equals(container) || RETIRED.equals(container);
  }

  Optional<Mark> find(String container) throws IOException {
    List<Mark> marks = new ArrayList<>();
    tables
        .database()
        .brief()
        .query(
            "SELECT SUB_NAME, SELECTOR FROM %s WHERE CONTAINER=?".formatted(tables.acks()),
            row -> marks.add(new Mark(row.getString(1), row.getString(2))),
            container);
    return marks.stream().findFirst();
  }

  void copied(String checksum, Path target) throws IOException {
    String path = target.toString();
    put(COPIED, checksum, path.substring(0, Math.min(path.length(), MAX_TEXT)), NO_SUBSCRIPTION);
  }

  void retired(String checksum) throws IOException {
    put(RETIRED, checksum, REASON, 0);
  }

  private void put(String container, String checksum, String text, int priority)
      throws IOException {
    if (find(container).filter(mark -> mark.checksum().equals(checksum)).isPresent()) {
      return;
    }
    String delete = "DELETE FROM %s WHERE CONTAINER=?".formatted(tables.acks());
    String insert =
        ("INSERT INTO %s (CONTAINER, SUB_DEST, CLIENT_ID, SUB_NAME, SELECTOR, LAST_ACKED_ID,"
                + " PRIORITY) VALUES (?, ?, 'levee', ?, ?, 0, ?)")
            .formatted(tables.acks());
    JdbcDatabase database = tables.database().brief();
    database.transact(connection -> {
      database.update(connection, delete, container);
      database.update(connection, insert, container, container, checksum, text, priority);
    });
  }
}
