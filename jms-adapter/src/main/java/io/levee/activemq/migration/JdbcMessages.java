package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.PlainText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.util.ByteSequence;
import org.apache.activemq.wireformat.WireFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of one destination of a JDBC store. Their ids are listed once, and the bodies are
 * read in pages by primary key, because some drivers hold a whole result in memory.
 */
final class JdbcMessages {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final int PAGE_ROWS = 100;
  private static final int PAGE_BYTES = 4 << 20;
  private static final int LOGGED_IDS = 100;

  /** The size of a body in bytes, by the start of the database's product name. */
  private static final Map<String, String> SIZE =
      Map.of(
          "PostgreSQL", "OCTET_LENGTH(MSG)",
          "MySQL", "OCTET_LENGTH(MSG)",
          "MariaDB", "OCTET_LENGTH(MSG)",
          "Oracle", "LENGTH(MSG)",
          "DB2", "LENGTH(MSG)",
          "Apache Derby", "LENGTH(MSG)",
          "Microsoft SQL Server", "DATALENGTH(MSG)");

  /** Chooses messages by the columns {@code ID} and {@code PRIORITY}. */
  interface Filter {
    boolean takes(long id, int priority);
  }

  private final JdbcTables tables;
  private final WireFormat format;
  private final long[] ids;
  private final byte[] priorities;
  private final int[] sizes;
  private final long[] repeats;
  private final ProducerId copier = new ProducerId("ID:levee-copy-" + UUID.randomUUID() + ":1:1");

  JdbcMessages(JdbcTables tables, WireFormat format, ActiveMQDestination destination)
      throws IOException {
    this.tables = tables;
    this.format = format;
    LongStream.Builder listedIds = LongStream.builder();
    ByteArrayOutputStream listedPriorities = new ByteArrayOutputStream();
    IntStream.Builder listedSizes = IntStream.builder();
    JdbcDatabase database = tables.database();
    database.transact(connection ->
        database.query(
            connection,
            "SELECT ID, PRIORITY, %s FROM %s WHERE CONTAINER=? ORDER BY ID"
                .formatted(sizeExpression(connection), tables.messages()),
            row -> {
              listedIds.add(row.getLong(1));
              listedPriorities.write(row.getInt(2));
              listedSizes.add(row.getInt(3));
            },
            destination.getQualifiedName()));
    this.ids = listedIds.build().toArray();
    this.priorities = listedPriorities.toByteArray();
    this.sizes = listedSizes.build().toArray();
    this.repeats = findRepeats(tables, destination);
  }

  /** In any other database, each body counts as a whole page. */
  private static String sizeExpression(Connection connection) throws SQLException {
    String product = connection.getMetaData().getDatabaseProductName();
    return SIZE.entrySet().stream()
        .filter(known -> product.startsWith(known.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(String.valueOf(PAGE_BYTES));
  }

  /** The rows with the message id of an earlier row, such as dead letters of a virtual topic. */
  private static long[] findRepeats(JdbcTables tables, ActiveMQDestination destination)
      throws IOException {
    LongStream.Builder listed = LongStream.builder();
    tables
        .database()
        .query(
            ("SELECT M.ID FROM %1$s M, (SELECT MSGID_PROD, MSGID_SEQ, MIN(ID) AS FIRST_ID FROM %1$s"
                    + " WHERE CONTAINER=? GROUP BY MSGID_PROD, MSGID_SEQ HAVING COUNT(*)>1) R"
                    + " WHERE M.CONTAINER=? AND M.MSGID_PROD=R.MSGID_PROD"
                    + " AND M.MSGID_SEQ=R.MSGID_SEQ AND M.ID>R.FIRST_ID ORDER BY M.ID")
                .formatted(tables.messages()),
            row -> listed.add(row.getLong(1)),
            destination.getQualifiedName(),
            destination.getQualifiedName());
    long[] repeats = listed.build().toArray();
    if (repeats.length > 0) {
      LOG.warn(
          "{} rows of {} repeat the message id of another row. All are copied, so consumers receive"
              + " that JMSMessageID more than once. The first have the IDs {}.",
          repeats.length,
          PlainText.of(destination.toString()),
          Arrays.stream(repeats).limit(LOGGED_IDS).boxed().toList());
    }
    return repeats;
  }

  /** The ids that {@code filter} takes, in ascending order. */
  LongStream ids(Filter filter) {
    return IntStream.range(0, ids.length)
        .filter(index -> filter.takes(ids[index], priorities[index]))
        .mapToLong(index -> ids[index]);
  }

  void readAll(FormerStore.Taker taker) throws Exception {
    read(ids, taker);
  }

  /** Passes the messages with the ascending ids {@code chosen} to {@code taker}. */
  void read(long[] chosen, FormerStore.Taker taker) throws Exception {
    if (chosen.length > 0) {
      tables.database().transact(connection -> read(connection, chosen, taker));
    }
  }

  private void read(Connection connection, long[] chosen, FormerStore.Taker taker)
      throws Exception {
    int start = 0;
    while (start < chosen.length) {
      Object[] page = Arrays.stream(chosen, start, pageEnd(chosen, start)).boxed().toArray();
      start += page.length;
      int[] read = new int[1];
      tables
          .database()
          .query(
              connection,
              "SELECT ID, MSG FROM %s WHERE ID IN (%s) ORDER BY ID"
                  .formatted(
                      tables.messages(), String.join(",", Collections.nCopies(page.length, "?"))),
              row -> {
                taker.take(decode(row.getLong(1), row.getBytes(2)));
                read[0]++;
              },
              page);
      if (read[0] != page.length) {
        throw JdbcReader.changed();
      }
    }
  }

  /** A page has at least one message, however large. */
  private int pageEnd(long[] chosen, int start) {
    int limit = Math.min(start + PAGE_ROWS, chosen.length);
    long bytes = 0;
    for (int end = start; end < limit; end++) {
      bytes += sizes[Arrays.binarySearch(ids, chosen[end])];
      if (bytes > PAGE_BYTES) {
        return Math.max(end, start + 1);
      }
    }
    return limit;
  }

  private Message decode(long id, byte[] stored) throws IOException {
    try {
      Message message = (Message) format.unmarshal(new ByteSequence(stored));
      if (Arrays.binarySearch(repeats, id) >= 0) {
        // The store and the broker drop a repeated id. Another internal one keeps the JMSMessageID.
        MessageId distinct = new MessageId(copier, id);
        distinct.setTextView(message.getMessageId().toString());
        message.setMessageId(distinct);
      }
      message.getMessageId().setBrokerSequenceId(id); // as the JDBC store does
      return message;
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          ("Cannot decode the row with ID %d of %s as OpenWire version %d: %s. Keep the old broker's"
                  + " storeOpenWireVersion. If only this row is damaged, save and delete it.")
              .formatted(id, tables.messages(), format.getVersion(), e),
          e);
    }
  }
}
