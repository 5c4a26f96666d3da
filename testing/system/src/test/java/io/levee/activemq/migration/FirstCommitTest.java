package io.levee.activemq.migration;

import static io.levee.Branches.prepareBranch;
import static io.levee.Jms.startedAs;
import static io.levee.system.Setups.defaultPolicy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.Branches;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With default settings, KahaDB stays usable until a client commits, and is retired before that.
 */
final class FirstCommitTest extends MigrationCase {

  private boolean scheduler;

  @Override
  void configure(BrokerService service) {
    service.setSchedulerSupport(scheduler);
  }

  private Path kahaDb() {
    return directory.resolve("data/kahadb");
  }

  private void migrate() throws Exception {
    adapter.setCopyFrom(stockKahaDb());
    start();
  }

  @ParameterizedTest
  @ValueSource(strings = {"send", "acknowledge", "commit", "prepare", "subscribe"})
  void commitRetiresTheSourceBeforeItsReply(String kind) throws Exception {
    sendThrough(stockKahaDb(), "old");
    migrate();
    byte[] journal = Files.readAllBytes(kahaDb().resolve("db-1.log"));
    assertThat(JournalBlocker.isBlocked(kahaDb())).isFalse();

    commit(kind);

    assertThat(JournalBlocker.isBlocked(kahaDb())).isTrue();
    assertThat(kahaDb().resolve("db-1.log.retired")).hasBinaryContent(journal);
    assertThat(oldRefusal(stockKahaDb())).hasMessageContaining(JournalBlocker.NOTICE);
    stop();
    Files.move(adapterDirectory(), directory.resolve("unmounted"));
    assertThat(refusal()).hasMessageContaining("records that this broker had one");
  }

  private void commit(String kind) throws Exception {
    try (Connection connection = startedAs("client", address());
        XAConnection xa = new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      Session session = connection.createSession(kind.equals("commit"), Session.AUTO_ACKNOWLEDGE);
      switch (kind) {
        case "send" -> send(session, "new");
        case "acknowledge" -> assertThat(drain()).containsExactly("old");
        case "commit" -> {
          assertThat(session.createConsumer(QUEUE).receive(60_000)).isNotNull();
          session.commit();
        }
        case "subscribe" -> session.createDurableSubscriber(session.createTopic("news"), "reader");
        default -> {
          XASession branch = xa.createXASession();
          prepareBranch(branch.getXAResource(), Branches.xid(1), () -> send(branch, "new"));
        }
      }
    }
  }

  @Test
  void untilThenGoingBackAndMigratingAgainNeedNoCommand() throws Exception {
    ActiveMQQueue brief = new ActiveMQQueue("brief");
    startOld(stockKahaDb());
    send("old");
    inSession(session ->
        session
            .createProducer(brief)
            .send(session.createMessage(), DeliveryMode.PERSISTENT, 4, 1_000));
    stopOld();
    defaultPolicy(broker).setExpireMessagesPeriod(100);
    migrate();
    await()
        .until(
            () -> broker.getDestination(brief).getDestinationStatistics().getExpired().getCount(),
            count -> count == 1);
    try (Connection connection = startedAs("client", address())) {
      Session plain = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      Enumeration<?> browsed = plain.createBrowser(QUEUE).getEnumeration();
      assertThat(Collections.list(browsed)).hasSize(1);
      Session transacted = connection.createSession(true, Session.SESSION_TRANSACTED);
      assertThat(transacted.createConsumer(QUEUE).receive(60_000)).isNotNull();
      send(transacted, "rolled back");
      transacted.rollback();
    }
    stop();
    migrate();
    stop();

    assertThat(drain(startOld(stockKahaDb()), QUEUE)).containsExactly("old");
    send("after going back");
    stopOld();

    assertThat(refusal()).hasMessageContainingAll("was used after the copy", "Put copyFrom back");
    migrate();
    assertThat(drain()).containsExactly("after going back");
    assertThat(adapterDirectory().resolve("store.outdated.1")).isNotEmptyDirectory();
  }

  @Test
  void volumeWithBothStoresIsExpectedBeforeTheFirstCommit() throws Exception {
    sendThrough(kahaDb("volume/kahadb"), "old");
    moveTo(directory.resolve("volume/levee"));
    adapter.setCopyFrom(kahaDb("volume/kahadb"));
    start();
    stop();
    Files.move(directory.resolve("volume"), directory.resolve(".unmounted"));

    adapter.setCopyFrom(kahaDb("volume/kahadb"));
    assertThat(refusal()).hasMessageContaining("records that this broker had one");
  }

  @Test
  void defaultDirectoryThatCannotBeBlockedRefusesNothing() throws Exception {
    sendThrough(kahaDb("elsewhere"), "old");
    Files.createDirectories(kahaDb().getParent());
    Files.createFile(kahaDb());
    adapter.setCopyFrom(kahaDb("elsewhere"));
    start();

    assertThat(drain()).containsExactly("old");
    assertThat(oldRefusal(kahaDb("elsewhere"))).hasMessageContaining(JournalBlocker.NOTICE);
  }

  @Test
  void oldJobsCannotFireOnAnotherKahaDb() throws Exception {
    scheduler = true;
    startOld(stockKahaDb());
    inSession(session -> {
      Message job = session.createMessage();
      job.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);
      session.createProducer(QUEUE).send(job);
    });
    stopOld();
    broker.setSchedulerSupport(true);
    migrate();
    send("new");
    stop();
    broker.setSchedulerSupport(true);
    migrate();
    assertThat(broker.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs()).hasSize(1);
    stop();

    assertThat(oldRefusal(kahaDb("rolled-back"))).hasStackTraceContaining(JournalBlocker.NOTICE);

    for (String old : List.of("data/kahadb", "data/fault/scheduler")) {
      undoRetirement(old);
    }
    assertThat(startOld(stockKahaDb()).getJobSchedulerStore().getJobScheduler("JMS").getAllJobs())
        .hasSize(1);
  }

  @Test
  void removingCopyFromRetiresTheSource() throws Exception {
    sendThrough(stockKahaDb(), "old");
    migrate();
    stop();

    start();

    assertThat(oldRefusal(stockKahaDb())).hasMessageContaining(JournalBlocker.NOTICE);
    assertThat(drain()).containsExactly("old");
  }

  @Test
  void copyThatWasUsedWithoutARetirementRetiresItsSourceAtTheStart() throws Exception {
    sendThrough(stockKahaDb(), "old");
    adapter.setRetireCopyFrom(false);
    migrate();
    assertThat(drain()).containsExactly("old");
    stop();
    assertThat(JournalBlocker.isBlocked(kahaDb())).isFalse();

    migrate();

    assertThat(oldRefusal(stockKahaDb())).hasMessageContaining(JournalBlocker.NOTICE);
  }

  @Test
  void usedCopyIsNeverSetAside() throws Exception {
    sendThrough(stockKahaDb(), "old");
    adapter.setRetireCopyFrom(false);
    migrate();
    send("only in Levee");
    stop();
    sendThrough(stockKahaDb(), "only in KahaDB");

    adapter.setCopyFrom(stockKahaDb());
    assertThat(refusal()).hasMessageContaining("has changed since the migration");

    start();
    assertThat(drain()).containsExactly("old", "only in Levee");
  }

  @Test
  void commitIsRefusedWhileTheSourceCannotBeRetired() throws Exception {
    sendThrough(stockKahaDb(), "old");
    migrate();
    Path obstacle = Files.createFile(kahaDb().resolve(JournalBlocker.NOTICE));

    assertThatThrownBy(() -> send("refused"))
        .hasMessageContainingAll("Cannot retire", "retireCopyFrom=false");

    Files.delete(obstacle);
    send("new");
    assertThat(drain()).containsExactly("old", "new");
    assertThat(JournalBlocker.isBlocked(kahaDb())).isTrue();
  }
}
