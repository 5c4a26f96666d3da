package io.levee.activemq.migration;

import io.levee.activemq.migration.FormerStore.FormerTopic;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.util.ByteSequence;
import org.apache.activemq.util.SubscriptionKey;
import org.apache.activemq.wireformat.WireFormat;

/** Reads a JDBC store with queries only. */
final class JdbcReader implements FormerStore {

  private final JdbcTables tables;
  private final WireFormat format;
  private final String checksum;

  private JdbcReader(JdbcTables tables, WireFormat format, String checksum) {
    this.tables = tables;
    this.format = format;
    this.checksum = checksum;
  }

  /** Opens {@code tables}, which have {@code checksum}. Throws if transactions are in doubt. */
  static JdbcReader open(JdbcTables tables, WireFormat format, String checksum) throws IOException {
    Set<String> inDoubt = new TreeSet<>();
    for (String table : List.of(tables.messages(), tables.acks())) {
      tables
          .database()
          .query(
              "SELECT XID FROM %s WHERE XID IS NOT NULL".formatted(table),
              row ->
                  inDoubt.add(
                      new XATransactionId(Base64.getDecoder().decode(row.getString(1)))
                          .toString()));
    }
    FormerStore.requireNoneInDoubt(List.copyOf(inDoubt));
    return new JdbcReader(tables, format, checksum);
  }

  /** The table of subscriptions also records the empty consumer queues of virtual topics. */
  @Override
  public List<ActiveMQDestination> destinations() throws IOException {
    List<String> names = new ArrayList<>();
    tables
        .database()
        .query(
            "SELECT CONTAINER FROM %s UNION SELECT CONTAINER FROM %s"
                .formatted(tables.messages(), tables.acks()),
            row -> names.add(row.getString(1)));
    return names.stream()
        .filter(name -> !JdbcMarks.isMark(name))
        .map(name -> ActiveMQDestination.createDestination(name, ActiveMQDestination.QUEUE_TYPE))
        .toList();
  }

  @Override
  public void readQueue(ActiveMQQueue queue, Taker taker) throws Exception {
    new JdbcMessages(tables, format, queue).readAll(taker);
  }

  @Override
  public FormerTopic topic(ActiveMQTopic topic) throws IOException {
    return new JdbcTopic(tables, topic, new JdbcMessages(tables, format, topic));
  }

  /** The JDBC store has no scheduler, so its broker uses that of KahaDB. */
  @Override
  public JobSchedulerStore newJobSchedulerStore() throws IOException {
    try {
      return new KahaDBPersistenceAdapter().createJobSchedulerStore();
    } catch (NoClassDefFoundError e) {
      throw new IOException(
          "Its scheduled messages are in KahaDB's format. Put activemq-kahadb-store back into lib.",
          e);
    }
  }

  /** The JDBC store leaves the broker's version of OpenWire as it is. */
  @Override
  public ByteSequence inPresentFormat(ByteSequence scheduled) {
    return scheduled;
  }

  @Override
  public void requireUnchanged() throws IOException {
    if (!tables.checksum().equals(checksum)) {
      throw changed();
    }
  }

  static IOException changed() {
    return new IOException(
        "Its tables changed during the copy. Stop every broker that uses this database.");
  }

  @Override
  public void close() {}

  /**
   * A topic of a JDBC store. A subscription has one row with the last id that it acknowledged, or
   * with {@code prioritizedMessages} one row for each priority. The rows say which, so the copy
   * does not depend on the broker's present policy.
   */
  private static final class JdbcTopic implements FormerTopic {

    private final JdbcMessages messages;
    private final List<SubscriptionInfo> subscriptions = new ArrayList<>();
    private final Map<SubscriptionKey, NavigableMap<Integer, Long>> lastAcked = new HashMap<>();

    JdbcTopic(JdbcTables tables, ActiveMQTopic topic, JdbcMessages messages) throws IOException {
      this.messages = messages;
      tables
          .database()
          .query(
              ("SELECT CLIENT_ID, SUB_NAME, SELECTOR, SUB_DEST, PRIORITY, LAST_ACKED_ID FROM %s"
                      + " WHERE CONTAINER=? AND PRIORITY<10 ORDER BY PRIORITY")
                  .formatted(tables.acks()),
              row -> add(topic, row),
              topic.getQualifiedName());
    }

    private void add(ActiveMQTopic topic, ResultSet row) throws SQLException {
      SubscriptionInfo subscription = new SubscriptionInfo(row.getString(1), row.getString(2));
      subscription.setDestination(topic);
      subscription.setSelector(row.getString(3));
      String subscribed = row.getString(4);
      subscription.setSubscribedDestination(
          subscribed == null
              ? topic
              : ActiveMQDestination.createDestination(subscribed, ActiveMQDestination.TOPIC_TYPE));
      SubscriptionKey key = new SubscriptionKey(subscription);
      if (!lastAcked.containsKey(key)) {
        subscriptions.add(subscription);
      }
      lastAcked.computeIfAbsent(key, first -> new TreeMap<>()).put(row.getInt(5), row.getLong(6));
    }

    private LongStream pending(SubscriptionInfo subscription) {
      NavigableMap<Integer, Long> acked = lastAcked.get(new SubscriptionKey(subscription));
      Long single = acked.firstEntry().getValue();
      return messages.ids((id, priority) -> id > acked.getOrDefault(priority, single));
    }

    @Override
    public List<SubscriptionInfo> subscriptions() {
      return subscriptions;
    }

    @Override
    public boolean keepsNoLocal() {
      return false;
    }

    @Override
    public void readAll(Taker taker) throws Exception {
      messages.readAll(taker);
    }

    @Override
    public void readPending(SubscriptionInfo subscription, Taker taker) throws Exception {
      messages.read(pending(subscription).toArray(), taker);
    }

    @Override
    public Optional<MessageId> firstPending(SubscriptionInfo subscription) throws Exception {
      List<MessageId> first = new ArrayList<>();
      messages.read(
          pending(subscription).limit(1).toArray(), message -> first.add(message.getMessageId()));
      return first.stream().findFirst();
    }

    @Override
    public int pendingCount(SubscriptionInfo subscription) {
      return Math.toIntExact(pending(subscription).count());
    }
  }
}
