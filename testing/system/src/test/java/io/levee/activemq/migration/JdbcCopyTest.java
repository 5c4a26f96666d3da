package io.levee.activemq.migration;

import static io.levee.BrokerSetups.policyOf;
import static io.levee.Jms.delayed;
import static io.levee.Jms.receive;
import static io.levee.Jms.startedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.Branches;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.testkit.process.Ports;
import io.levee.testkit.process.database.PostgresServer;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.store.jdbc.JDBCPersistenceAdapter;
import org.apache.activemq.store.jdbc.LeaseDatabaseLocker;
import org.apache.activemq.store.jdbc.Statements;
import org.apache.activemq.store.jdbc.adapter.PostgresqlJDBCAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.util.Wait;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code copyFrom} and {@code retireCopyFrom} with a JDBC store in a real PostgreSQL. */
final class JdbcCopyTest extends MigrationCase {

  private static final ActiveMQTopic PRICES = new ActiveMQTopic("prices");
  private static final ActiveMQTopic ALERTS = new ActiveMQTopic("urgent.alerts");
  private static final ActiveMQQueue URGENT = new ActiveMQQueue("urgent.orders");

  private static final String USER = "activemq";
  private static final String PASSWORD = "right-secret";

  private static PostgresServer postgres;
  private static String databaseUrl;
  private static BasicDataSource pool;

  private final List<BasicDataSource> otherPools = new ArrayList<>();
  private boolean scheduler;

  private record Subscriber(String name, ActiveMQTopic topic, String selector, boolean noLocal) {
    Subscriber(String name, ActiveMQTopic topic) {
      this(name, topic, null, false);
    }
  }

  @BeforeAll
  static void startPostgres(@TempDir Path directory) throws IOException {
    assumeTrue(PostgresServer.isInstalled(), PostgresServer.NEEDS_PACKAGE);
    postgres = PostgresServer.create(directory, "fsync=off");
    postgres.createUser(USER, PASSWORD);
    postgres.sql("ALTER USER " + USER + " SUPERUSER");
    databaseUrl = "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/postgres";
    pool = pool(databaseUrl, PASSWORD);
  }

  @AfterAll
  static void stopPostgres() throws SQLException {
    if (postgres != null) {
      pool.close();
      postgres.close();
    }
  }

  @BeforeEach
  void emptyTheDatabase() throws IOException {
    execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
  }

  @AfterEach
  void closePools() throws SQLException {
    for (BasicDataSource other : otherPools) {
      other.close();
    }
  }

  private static BasicDataSource pool(String url, String password) {
    BasicDataSource source = new BasicDataSource();
    source.setUrl(url);
    source.setUsername(USER);
    source.setPassword(password);
    return source;
  }

  private static void execute(String sql) throws IOException {
    JdbcDatabase database = new JdbcDatabase(pool);
    database.transact(connection -> database.update(connection, sql));
  }

  private static List<String> select(String sql) throws IOException {
    List<String> values = new ArrayList<>();
    new JdbcDatabase(pool).query(sql, row -> values.add(row.getString(1)));
    return values;
  }

  /** Every column of every row, without Levee's mark. */
  private static List<String> rows() throws IOException {
    return select(
        "SELECT m::text FROM activemq_msgs m UNION ALL SELECT l::text FROM activemq_lock l UNION ALL"
            + " SELECT a::text FROM activemq_acks a WHERE container <> 'topic://copied-to-levee'"
            + " ORDER BY 1");
  }

  private static JDBCPersistenceAdapter jdbc() {
    JDBCPersistenceAdapter store = new JDBCPersistenceAdapter();
    store.setDataSource(pool);
    // With the default name, ActiveMQ creates a key that refuses prioritized subscriptions.
    PostgresqlJDBCAdapter dialect = new PostgresqlJDBCAdapter();
    dialect.setAcksPkName("pk_activemq_acks");
    store.setAdapter(dialect);
    return store;
  }

  private JDBCPersistenceAdapter jdbc(String url, String password, String driver) {
    BasicDataSource other = pool(url, password);
    other.setDriverClassName(driver);
    otherPools.add(other);
    JDBCPersistenceAdapter store = jdbc();
    store.setDataSource(other);
    return store;
  }

  private static JDBCPersistenceAdapter leased() throws IOException {
    LeaseDatabaseLocker locker = new LeaseDatabaseLocker();
    locker.setLockAcquireSleepInterval(120_000);
    JDBCPersistenceAdapter store = jdbc();
    store.setLocker(locker);
    return store;
  }

  @Override
  void configure(BrokerService service) {
    policyOf(service, URGENT, ALERTS).setPrioritizedMessages(true);
    service.setSchedulerSupport(scheduler);
  }

  private void migrate(JDBCPersistenceAdapter store) throws Exception {
    adapter.setCopyFrom(store);
    configure(broker);
    start();
  }

  private Throwable refusalOf(JDBCPersistenceAdapter store) throws Exception {
    adapter.setCopyFrom(store);
    return refusal();
  }

  /** Each message has its priority as its text, and as the property {@code n}. */
  private void publish(Destination destination, int... priorities) throws Exception {
    inSession(session -> publish(session, destination, priorities));
  }

  private static void publish(Session session, Destination destination, int... priorities)
      throws JMSException {
    for (int priority : priorities) {
      Message message = session.createTextMessage("" + priority);
      message.setIntProperty("n", priority);
      session.createProducer(destination).send(message, DeliveryMode.PERSISTENT, priority, 0);
    }
  }

  /** Subscribes, publishes {@code own} on the same connection, and consumes {@code count}. */
  private List<String> consume(Subscriber subscriber, int count, int... own) throws Exception {
    try (Connection connection = startedAs(subscriber.name(), address())) {
      Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
      MessageConsumer consumer =
          session.createDurableSubscriber(
              subscriber.topic(), subscriber.name(), subscriber.selector(), subscriber.noLocal());
      publish(session, subscriber.topic(), own);
      session.commit();
      List<String> texts = receive(consumer, count);
      session.commit();
      return texts;
    }
  }

  private int pending(String name, ActiveMQTopic topic) throws IOException {
    return adapter.createTopicMessageStore(topic).getMessageCount(name, name);
  }

  @Test
  void queuesAndJobsArriveWholeAndTheSourceStaysUnchanged() throws Exception {
    scheduler = true;
    String[] texts = IntStream.range(0, 250).mapToObj(n -> "order " + n).toArray(String[]::new);
    startOld(jdbc());
    send(texts);
    publish(URGENT, 1, 9, 4);
    inSession(session -> {
      session.createProducer(QUEUE).send(delayed(session, "later", 3_600_000));
      session.createConsumer(session.createQueue("Consumer.a.VirtualTopic.news"));
    });
    stopOld();
    execute(
        "INSERT INTO activemq_msgs SELECT 9000, container, msgid_prod, msgid_seq, expiration, msg,"
            + " priority, xid FROM activemq_msgs WHERE id = 1");
    List<String> before = rows();

    JDBCPersistenceAdapter store = jdbc();
    store.setMaxRows(7);
    adapter.setRetireCopyFrom(false);
    migrate(store);

    assertThat(log.has("Copied 254 messages, 0 durable subscriptions and 1 scheduled")).isTrue();
    assertThat(log.has("1 rows of queue://orders repeat the message id")).isTrue();
    assertThat(log.has("the IDs [9000]")).isTrue();
    assertThat(adapter.getDestinations())
        .containsExactlyInAnyOrder(
            QUEUE, URGENT, new ActiveMQQueue("Consumer.a.VirtualTopic.news"));
    assertThat(broker.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs()).hasSize(1);
    inSession(session -> {
      MessageConsumer consumer = session.createConsumer(QUEUE);
      Message first = consumer.receive(60_000);
      assertThat(first.getBody(String.class)).isEqualTo(texts[0]);
      assertThat(receive(consumer, 249)).containsExactly(Arrays.copyOfRange(texts, 1, 250));
      Message repeated = consumer.receive(60_000);
      assertThat(repeated.getBody(String.class)).isEqualTo(texts[0]);
      assertThat(repeated.getJMSMessageID()).isEqualTo(first.getJMSMessageID());
    });
    assertThat(drain()).isEmpty();
    inSession(session ->
        assertThat(receive(session.createConsumer(URGENT), 3)).containsExactly("9", "4", "1"));
    assertThat(rows()).isEqualTo(before);
  }

  @Test
  void durableSubscriptionsKeepTheirBacklogs() throws Exception {
    Subscriber offline = new Subscriber("offline", PRICES);
    Subscriber partly = new Subscriber("partly", PRICES);
    Subscriber done = new Subscriber("done", PRICES);
    Subscriber odd = new Subscriber("odd", PRICES, "n % 2 = 1", false);
    Subscriber noLocal = new Subscriber("noLocal", PRICES, null, true);
    Subscriber late = new Subscriber("late", PRICES);
    Subscriber urgent = new Subscriber("urgent", ALERTS);
    Subscriber wildcard = new Subscriber("wildcard", new ActiveMQTopic("urgent.>"));
    startOld(jdbc());
    for (Subscriber each : List.of(offline, partly, done, odd, noLocal, urgent, wildcard)) {
      consume(each, 0);
    }
    publish(PRICES, 1, 2, 3);
    consume(late, 0);
    publish(PRICES, 4, 5);
    publish(ALERTS, 2, 8, 1, 9, 5);
    assertThat(consume(partly, 2)).containsExactly("1", "2");
    assertThat(consume(noLocal, 3)).containsExactly("1", "2", "3");
    assertThat(consume(done, 5)).hasSize(5);
    assertThat(consume(urgent, 2)).containsExactly("9", "8");
    stopOld();

    migrate(jdbc());

    assertThat(log.has("Copied 10 messages, 8 durable subscriptions")).isTrue();
    assertThat(pending("done", PRICES)).isZero();
    assertThat(pending("odd", PRICES)).isEqualTo(3);
    assertThat(pending("urgent", ALERTS)).isEqualTo(3);
    assertThat(consume(urgent, 3)).containsExactly("5", "2", "1");
    assertThat(consume(wildcard, 5)).containsExactly("9", "8", "5", "2", "1");
    assertThat(consume(noLocal, 1, 6)).containsExactly("4");
    stop();
    start();
    publish(PRICES, 7);
    assertThat(consume(noLocal, 1)).containsExactly("5");
    assertThat(consume(offline, 7)).containsExactly("1", "2", "3", "4", "5", "6", "7");
    assertThat(consume(partly, 5)).containsExactly("3", "4", "5", "6", "7");
    assertThat(consume(odd, 4)).containsExactly("1", "3", "5", "7");
    assertThat(consume(late, 4)).containsExactly("4", "5", "6", "7");
    assertThat(consume(done, 2)).containsExactly("6", "7");
  }

  @Test
  void aWildcardSubscriptionLearnsNoLocalInOneCommit() throws Exception {
    ActiveMQTopic all = new ActiveMQTopic("news.>");
    ActiveMQTopic first = new ActiveMQTopic("news.first");
    ActiveMQTopic second = new ActiveMQTopic("news.second");
    ActiveMQTopic later = new ActiveMQTopic("news.later");
    Subscriber noLocal = new Subscriber("reader", all, null, true);
    startOld(jdbc());
    publish(first, 0);
    publish(second, 0);
    consume(noLocal, 0);
    publish(first, 1);
    publish(second, 2);
    stopOld();
    execute(
        "INSERT INTO activemq_msgs SELECT 9000, container, msgid_prod, msgid_seq, expiration, msg,"
            + " priority, xid FROM activemq_msgs WHERE container = 'topic://news.second'");
    migrate(jdbc());
    consume(noLocal, 0);
    publish(later, 3);
    stop();

    // No subscription was rewritten, so a kill cannot leave the topics with different flags.
    try (MessageStore store =
        LevelDbMessageStore.open(store(), StoreOptions.DEFAULT.withDiskReserveBytes(0))) {
      for (String topic : List.of("news.first", "news.second")) {
        var stored = store.subscriptions().list(io.levee.store.Destination.topic(topic)).get(0);
        assertThat(new JmsSubscriptions().toJms(stored.data()).isNoLocal()).isFalse();
      }
    }
    start();
    for (ActiveMQTopic topic : List.of(first, second, later)) {
      assertThat(adapter.createTopicMessageStore(topic).getAllSubscriptions())
          .extracting(SubscriptionInfo::isNoLocal)
          .containsExactly(true);
    }
    assertThat(consume(noLocal, 4)).containsExactlyInAnyOrder("1", "2", "2", "3");

    publish(first, 4);
    Subscriber changed = new Subscriber("reader", all);
    consume(changed, 0);
    assertThat(pending("reader", first)).isZero();
    publish(first, 5);
    stop();
    start();
    assertThat(consume(changed, 1)).containsExactly("5");
  }

  @Test
  void largeBodiesAreNotFetchedTogether() throws Exception {
    String large = "x".repeat(3 << 20);
    sendThrough(jdbc(), large, large);
    JdbcTables tables = new JdbcTables(new JdbcDatabase(pool), "activemq_msgs", "activemq_acks");
    JdbcMessages messages =
        new JdbcMessages(tables, new OpenWireFormat(CommandTypes.PROTOCOL_STORE_VERSION), QUEUE);

    // The second row is missed only if it is fetched after the first was passed on.
    assertThatThrownBy(() -> messages.readAll(first -> execute("DELETE FROM activemq_msgs")))
        .hasMessageContaining("changed during the copy");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aLockedTableEndsTheWait() throws Exception {
    sendThrough(jdbc(), "old");
    JdbcDatabase database = new JdbcDatabase(pool);
    JdbcTables tables =
        new JdbcTables(
            new JdbcDatabase(pool, Duration.ofSeconds(1)), "activemq_msgs", "activemq_acks");

    database.transact(other -> {
      database.update(other, "LOCK TABLE activemq_msgs");
      assertThatThrownBy(tables::probe).hasMessageContaining("has locked the table");
    });
  }

  @Test
  void aLostLockIsTakenAgainOrReported() throws Exception {
    sendThrough(jdbc(), "old");
    JDBCPersistenceAdapter store = jdbc();
    store.setLockKeepAlivePeriod(50);
    migrate(store);
    String terminate =
        "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE relation = 'activemq_lock'::regclass";

    assertThat(select(terminate)).contains("t");
    awaitLog("Locked the database in copyFrom again");
    assertThatThrownBy(() -> select("SELECT id FROM activemq_lock FOR UPDATE NOWAIT"))
        .hasMessageContaining("could not obtain lock");

    execute("ALTER SCHEMA public RENAME TO moved");
    try {
      awaitLog("Cannot lock the database in copyFrom again");
    } finally {
      execute("ALTER SCHEMA moved RENAME TO public");
    }
  }

  private void awaitLog(String text) throws Exception {
    assertThat(Wait.waitFor(() -> log.has(text), 60_000, 20)).as(text).isTrue();
  }

  @Test
  void aLeaseCountsUntilItsRenewalIsOverdue() throws Exception {
    sendThrough(jdbc(), "old");
    String lease = "UPDATE activemq_lock SET broker_name = 'other', time = ";
    JDBCPersistenceAdapter store = leased();
    store.setLockKeepAlivePeriod(600_000);

    execute(lease + (System.currentTimeMillis() - 5_000));
    try (JdbcSource source = new JdbcSource(store, null)) {
      assertThatThrownBy(source::lock).hasMessageContaining("'other' holds its lease");
      execute(lease + (System.currentTimeMillis() - 601_000));
      source.lock();
    }
  }

  private static Statements prefixed(String prefix) {
    Statements statements = new Statements();
    statements.setTablePrefix(prefix);
    return statements;
  }

  private static JDBCPersistenceAdapter withPrefix() {
    JDBCPersistenceAdapter store = new JDBCPersistenceAdapter();
    store.setDataSource(pool);
    store.setStatements(prefixed("shop_"));
    return store;
  }

  @Test
  void tablePrefixAndTheLockersOwnSettingsAreUsed() throws Exception {
    sendThrough(withPrefix(), "old");
    assertThat(refusalOf(jdbc())).hasMessageContaining("Cannot read the tables ACTIVEMQ_MSGS");
    execute(
        "CREATE SCHEMA IF NOT EXISTS leases; CREATE TABLE leases.own_activemq_lock AS"
            + " SELECT 1 AS id, 9999999999999 AS time, 'other' AS broker_name");
    JDBCPersistenceAdapter store = withPrefix();
    LeaseDatabaseLocker locker = new LeaseDatabaseLocker();
    store.setLocker(locker);
    locker.setStatements(prefixed("own_"));
    locker.setDataSource(
        jdbc(databaseUrl + "?currentSchema=leases", PASSWORD, null).getDataSource());
    assertThat(refusalOf(store)).hasMessageContaining("'other' holds its lease");

    adapter.setRetireCopyFrom(true);
    migrate(withPrefix());
    assertThat(drain()).containsExactly("old");
    assertThat(oldRefusal(withPrefix())).hasMessageContaining("were moved to Levee");
  }

  @Test
  void aDatabaseThatCannotBeReachedGivesOneMessageWithoutThePassword() throws Exception {
    sendThrough(jdbc(), "old");
    List<String> before = rows();
    String closedPort = "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/amq";

    assertThat(refusalOf(jdbc(databaseUrl, "wrong-secret", null)))
        .hasMessageContainingAll("Cannot connect to the database", "authentication failed");
    assertThat(refusalOf(jdbc(closedPort + "?password=url-secret", "any-secret", null)))
        .hasMessageContainingAll("Cannot connect to the database", "refused");
    assertThat(refusalOf(jdbc(databaseUrl, PASSWORD, "org.example.Driver")))
        .hasMessageContainingAll("org.example.Driver", "lib/extra");
    assertThat(refusalOf(jdbc("jdbc:none://127.0.0.1/amq?password=url-secret", "", null)))
        .hasMessageContainingAll("No suitable driver", "lib/extra");

    assertThat(log.has("-secret")).isFalse();
    assertThat(rows()).isEqualTo(before);
    migrate(jdbc(databaseUrl + "?password=" + PASSWORD, PASSWORD, null));
    assertThat(drain()).containsExactly("old");
    assertThat(log.has("-secret")).isFalse();
  }

  @Test
  void aWrongOrEmptyDatabaseNeverGivesAnEmptyBroker() throws Exception {
    assertThat(refusalOf(jdbc())).hasMessageContaining("Cannot read the tables ACTIVEMQ_MSGS");
    assertThat(select("SELECT tablename FROM pg_tables WHERE schemaname = 'public'")).isEmpty();

    sendThrough(jdbc());
    assertThat(refusalOf(jdbc())).hasMessageContaining("holds no messages and no durable");
    start(); // without copyFrom, as the message advises
  }

  @Test
  void aDatabaseInUseIsRefusedAndACopiedOneStaysLocked() throws Exception {
    sendThrough(jdbc(), "old");
    oldBroker(jdbc()).start();
    assertThat(refusalOf(jdbc())).hasMessageContaining("Cannot lock the table ACTIVEMQ_LOCK");
    stopOld();
    oldBroker(leased()).start();
    assertThat(refusalOf(leased())).hasMessageContaining("The broker 'fault' holds its lease");
    stopOld();

    migrate(leased());
    String lock = "SELECT id FROM activemq_lock FOR UPDATE NOWAIT";
    assertThatThrownBy(() -> select(lock)).hasMessageContaining("could not obtain lock");
    stop();
    assertThat(select(lock)).containsExactly("1");
  }

  @Test
  void aWriterWithoutALockIsNoticed() throws Exception {
    sendThrough(jdbc(), "a", "b");
    try (JdbcSource source = new JdbcSource(jdbc(), null)) {
      assertThat(source.exists()).isTrue();
      try (FormerStore open = source.open()) {
        execute("DELETE FROM activemq_msgs WHERE id = 1");
        assertThatThrownBy(open::requireUnchanged).hasMessageContaining("changed during the copy");
      }
    }
  }

  @Test
  void preparedBranchesAreRefused() throws Exception {
    startOld(jdbc());
    consume(new Subscriber("reader", PRICES), 0);
    publish(PRICES, 1);
    try (XAConnection connection =
        new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      connection.setClientID("reader");
      connection.start();
      XASession session = connection.createXASession();
      XAResource resource = session.getXAResource();
      for (int branch = 1; branch <= 2; branch++) {
        resource.start(Branches.xid(branch), XAResource.TMNOFLAGS);
        if (branch == 1) {
          send(session, "a", "b");
        } else {
          receive(session.createDurableSubscriber(PRICES, "reader"), 1);
        }
        resource.end(Branches.xid(branch), XAResource.TMSUCCESS);
        resource.prepare(Branches.xid(branch));
      }
    }
    stopOld();

    assertThat(refusalOf(jdbc())).hasMessageContaining("It has 2 in-doubt XA transactions");

    startOld(jdbc());
    try (XAConnection connection =
        new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      XAResource resource = connection.createXASession().getXAResource();
      resource.commit(Branches.xid(1), false);
      resource.rollback(Branches.xid(2));
    }
    stopOld();
    migrate(jdbc());
    assertThat(drain()).containsExactly("a", "b");
    assertThat(pending("reader", PRICES)).isEqualTo(1);
  }

  @Test
  void itIsCopiedOnceAndLaterUseIsNoticed() throws Exception {
    sendThrough(jdbc(), "old");
    for (List<String> expected : List.of(List.of("old"), List.<String>of())) {
      adapter.setRetireCopyFrom(false);
      migrate(jdbc());
      assertThat(drain()).isEqualTo(expected);
      stop();
    }

    Path first = adapterDirectory();
    moveTo(directory.resolve("another"));
    adapter.setCreateIfMissing(true);
    assertThat(refusalOf(jdbc())).hasMessageContaining("was already copied to " + first);
    execute(documented("Correct a migration", "sql", "migration-cases.md"));
    adapter.setCreateIfMissing(true);
    adapter.setRetireCopyFrom(false);
    migrate(jdbc());
    assertThat(drain()).containsExactly("old");
    stop();

    sendThrough(jdbc(), "new");
    copyAndRetire(jdbc());
    assertThat(refusal()).hasMessageContaining("has changed since the migration");
  }

  @Test
  void databaseCanBeUsedAgainUntilTheFirstCommit() throws Exception {
    sendThrough(jdbc(), "old");
    migrate(jdbc());
    stop();
    assertThat(refusal()).hasMessageContaining("Put copyFrom back, until a client has committed");
    sendThrough(jdbc(), "after going back");

    migrate(jdbc());
    assertThat(drain()).containsExactly("old", "after going back");

    assertThat(oldRefusal(jdbc())).hasMessageContaining("were moved to Levee");
  }

  @Test
  void aRetiredDatabaseStopsOldBrokersUntilThatIsUndone() throws Exception {
    sendThrough(jdbc(), "old");
    List<String> before = rows();
    migrate(jdbc());
    stop();
    copyAndRetire(jdbc(databaseUrl, "wrong-secret", null));
    assertThat(refusal()).hasMessageContaining("Cannot connect to the database");

    for (int start = 0; start < 2; start++) {
      copyAndRetire(jdbc());
      start();
      assertThat(oldRefusal(jdbc())).hasMessageContaining("were moved to Levee");
      stop();
    }
    assertThat(oldRefusal(stockKahaDb())).hasMessageContaining(JournalBlocker.NOTICE);
    copyAndRetire(jdbc(databaseUrl, "wrong-secret", null));
    start();
    assertThat(log.has("Starting without a check of")).isTrue();
    assertThat(drain()).containsExactly("old");
    stop();

    execute(documented("Undo the retirement", "sql"));
    assertThat(rows()).isEqualTo(before);
    assertThat(drain(startOld(jdbc()), QUEUE)).containsExactly("old");
  }

  @Test
  @Timeout(120)
  void aKahaDbWithALeaseLockerIsRefusedInsteadOfAwaited() throws Exception {
    sendThrough(leased(), "creates the lock table");
    sendThrough(stockKahaDb(), "old");
    LeaseDatabaseLocker locker = new LeaseDatabaseLocker();
    locker.setDataSource(pool);
    locker.setStatements(new Statements());
    locker.setLockAcquireSleepInterval(500);
    KahaDBPersistenceAdapter store = stockKahaDb();
    store.setLocker(locker);
    adapter.setCopyFrom(store);

    assertThat(refusal()).hasMessageContainingAll("lease locker", "remove the locker");

    adapter.setCopyFrom(stockKahaDb());
    start();
    assertThat(drain()).containsExactly("old");
  }
}
