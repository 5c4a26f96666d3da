package io.levee.compatibility.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.compatibility.LeveeCommand;
import io.levee.compatibility.Resources;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker of the baseline is stopped or killed, and this build starts with its configuration. */
@Tag("slow")
final class BrokerUpgradeTest {
  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQQueue BRANCHES = new ActiveMQQueue("branches");
  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");
  private static final Xid XID = DeferredWork.xid("upgrade");
  private static final String END = "end";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Path data() {
    return directory.resolve("data");
  }

  private Path archive() {
    return directory.resolve("archive");
  }

  private TestBroker kahaDb() {
    return new TestBroker(TestBroker.Store.KAHADB, data());
  }

  private TestBroker plain() {
    return TestBroker.levee(data()).with(Setups.SCHEDULER);
  }

  private TestBroker migrating() {
    return plain().withLevee(Migration.from(data().resolve("kahadb").toFile(), archive().toFile()));
  }

  @ParameterizedTest(name = "killed: {0}")
  @ValueSource(booleans = {false, true})
  void aBrokerKeepsItsWork(boolean killed) throws Exception {
    try (TestBroker old = onBaseline(plain())) {
      leaveBacklog(old);
      workAndEnd(old, killed);
    }

    try (TestBroker upgraded = plain().start()) {
      assertWorkContinues(upgraded);
    }

    Path moved = Files.move(data().resolve("levee"), directory.resolve("moved"));
    assertThatThrownBy(plain()::start).hasStackTraceContaining("There is no store");
    assertOnlyTheScheduledMessageIsLeft(moved);
  }

  /** The baseline has retired KahaDB, which holds messages that clients have since consumed. */
  @ParameterizedTest(name = "killed: {0}")
  @ValueSource(booleans = {false, true})
  void aMigratedBrokerKeepsItsWorkAndItsArchive(boolean killed) throws Exception {
    try (TestBroker kahaDb = kahaDb().start()) {
      leaveBacklog(kahaDb);
    }
    try (TestBroker old = onBaseline(migrating())) {
      // Until its first file is complete, the directory is no archive.
      await().ignoreException(StoreException.class).until(this::hasBase);
      workAndEnd(old, killed);
    }
    assertThat(data().resolve("kahadb/db-1.log.retired")).isRegularFile();

    assertThatThrownBy(plain()::start).hasStackTraceContaining("has an archive");
    try (TestBroker upgraded = migrating().start()) {
      assertWorkContinues(upgraded);
    }
    assertThat(data().resolve("kahadb/db-1.log.retired")).isRegularFile();
    assertThatThrownBy(kahaDb()::start).isInstanceOf(IOException.class);
    try (TestBroker restarted = migrating().start()) {
      assertThat(drain(session(restarted, "worker"), ORDERS)).isEmpty();
    }

    ArchiveReport report = StoreArchive.verify(archive(), ProgressListener.NONE);
    assertThat(report.faults()).isEmpty();
    assertThat(report.timelines()).singleElement().matches(each -> each.gaps().isEmpty());
    Path restored = directory.resolve("restored");
    LeveeCommand.run("restore", archive(), restored);
    assertOnlyTheScheduledMessageIsLeft(restored);
  }

  private boolean hasBase() {
    return Files.isDirectory(archive())
        && StoreArchive.verify(archive(), ProgressListener.NONE).timelines().stream()
            .anyMatch(timeline -> !timeline.restorable().isEmpty());
  }

  private TestBroker onBaseline(TestBroker broker) throws Exception {
    Release old = Release.baseline(directory.resolve("launcher"));
    Path report = directory.resolve(CodeSource.FILE);
    broker.with(CodeSource.reportTo(report.toString())).forked("-cp", old.classPath()).start();
    assertThat(CodeSource.read(report)).startsWith(Resources.path("jars").toRealPath());
    return broker;
  }

  private static void leaveBacklog(TestBroker broker) throws JMSException {
    try (Session session = session(broker, "subscriber")) {
      session.createDurableSubscriber(NEWS, "news").close();
      send(session, ORDERS, "consumed", "waiting");
      send(session, NEWS, "first");
    }
  }

  private static void workAndEnd(TestBroker broker, boolean killed) throws Exception {
    Session session = session(broker, "worker");
    try (MessageConsumer consumer = session.createConsumer(ORDERS)) {
      assertThat(receive(consumer)).isEqualTo("consumed");
      session.commit();
    }
    TextMessage scheduled = session.createTextMessage("scheduled");
    scheduled.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, Duration.ofDays(1).toMillis());
    session.createProducer(ORDERS).send(scheduled);
    send(session, ORDERS, "sent");
    send(session, NEWS, "second");
    try (XAConnection xa = new ActiveMQXAConnectionFactory(broker.url()).createXAConnection()) {
      XASession branch = xa.createXASession();
      branch.getXAResource().start(XID, XAResource.TMNOFLAGS);
      branch.createProducer(BRANCHES).send(branch.createTextMessage("prepared"));
      branch.getXAResource().end(XID, XAResource.TMSUCCESS);
      branch.getXAResource().prepare(XID);
    }
    if (killed) {
      broker.kill();
    } else {
      broker.stop();
    }
  }

  private static void assertWorkContinues(TestBroker broker) throws Exception {
    Session session = session(broker, "subscriber");
    assertThat(drain(session, ORDERS)).containsExactly("waiting", "sent");
    assertThat(drain(session, NEWS)).containsExactly("first", "second");
    assertThat(drain(session, BRANCHES)).isEmpty();
    try (XAConnection xa = new ActiveMQXAConnectionFactory(broker.url()).createXAConnection()) {
      XAResource resource = xa.createXASession().getXAResource();
      assertThat(resource.recover(XAResource.TMSTARTRSCAN)).containsExactly(XID);
      resource.commit(XID, false);
    }
    assertThat(drain(session, BRANCHES)).containsExactly("prepared");
  }

  private void assertOnlyTheScheduledMessageIsLeft(Path store) throws IOException {
    LeveeCommand.run("check", store);
    Path export = directory.resolve("export.jsonl");
    LeveeCommand.run("export", store, export);
    assertThat(Files.readAllLines(export))
        .filteredOn(line -> line.contains("\"body\""))
        .singleElement()
        .asString()
        .contains("\"body\":\"scheduled\"");
  }

  private static Session session(TestBroker broker, String client) throws JMSException {
    Connection connection = broker.connect("jms.clientID=" + client);
    return connection.createSession(Session.SESSION_TRANSACTED);
  }

  private static void send(Session session, Destination destination, String... texts)
      throws JMSException {
    for (String text : texts) {
      session.createProducer(destination).send(session.createTextMessage(text));
    }
    session.commit();
  }

  private static String receive(MessageConsumer consumer) throws JMSException {
    TextMessage message = (TextMessage) consumer.receive(TestCluster.TIMEOUT.toMillis());
    assertThat(message).as("the next message of %s", consumer).isNotNull();
    return message.getText();
  }

  /** Consumes up to a new end marker, which shows without a timeout that there is no more. */
  private static List<String> drain(Session session, Destination source) throws JMSException {
    send(session, source, END);
    try (MessageConsumer consumer =
        source.equals(NEWS)
            ? session.createDurableSubscriber(NEWS, "news")
            : session.createConsumer(source)) {
      List<String> texts = new ArrayList<>();
      for (String text = receive(consumer); !text.equals(END); text = receive(consumer)) {
        texts.add(text);
      }
      session.commit();
      return texts;
    }
  }

  /** Apart from the test's class, because the baseline's JVM loads it. */
  private static final class Migration {
    static TestBroker.Setup<LeveePersistenceAdapter> from(File kahaDb, File archive) {
      return adapter -> {
        KahaDBPersistenceAdapter former = new KahaDBPersistenceAdapter();
        former.setDirectory(kahaDb);
        adapter.setCopyFrom(former);
        adapter.setArchiveDirectory(archive.getPath());
      };
    }
  }
}
