package io.levee.activemq;

import static io.levee.Jms.delayed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.TransactedClient.Kind;
import io.levee.store.CommitDurability;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.TransactionId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a program may do with a broker in its own process. */
@Timeout(120)
final class EmbeddedBrokerTest extends FaultCase {

  @Test
  void theSchedulerWorksWhenTheBrokerWasAskedForBeforeItStarted() throws Exception {
    broker.setSchedulerSupport(true);
    broker.setDataDirectoryFile(directory.resolve("data").toFile());
    broker.setPersistenceAdapter(adapter);
    broker.getBroker();
    start();

    inSession(session -> {
      session.createProducer(QUEUE).send(delayed(session, "scheduled", 1));
      assertThat(session.createConsumer(QUEUE).receive(60_000).getBody(String.class))
          .isEqualTo("scheduled");
    });
  }

  @Test
  void ourFiltersAreInstalledWhenTheAdminViewWasAskedForBeforeTheStart() throws Exception {
    broker.setUseJmx(true);
    broker.setDataDirectoryFile(directory.resolve("data").toFile());
    broker.setPersistenceAdapter(adapter);
    broker.getAdminView();
    start();

    try (TransactedClient client = new TransactedClient(address(), Kind.XA_TWO_PHASE)) {
      client.begin();
      send(client.session, "prepared");
      client.prepare();
      assertThatThrownBy(() -> broker.removeDestination(QUEUE))
          .hasMessageContaining("cannot be removed while an XA branch uses it");
      client.resource().commit(client.xid(), false);
    }
    assertThat(drain()).containsExactly("prepared");
  }

  @Test
  void theListOfPluginsHasOnlyTheUsersOwn() throws Exception {
    BrokerPlugin own = next -> next;
    broker.setPlugins(new BrokerPlugin[] {own});
    start();
    assertThat(broker.getPlugins()).containsExactly(own);
  }

  @Test
  void aPluginRefusesARequestBeforeOurFiltersActOnIt() throws Exception {
    BrokerPlugin guard =
        new BrokerPluginSupport() {
          @Override
          public void commitTransaction(
              ConnectionContext context, TransactionId id, boolean onePhase) {
            throw new SecurityException("denied");
          }

          @Override
          public void removeDestination(
              ConnectionContext context, ActiveMQDestination destination, long timeout) {
            throw new SecurityException("denied");
          }
        };
    broker.setPlugins(new BrokerPlugin[] {guard});
    start();
    try (TransactedClient client = new TransactedClient(address(), Kind.XA_TWO_PHASE)) {
      client.begin();
      send(client.session, "prepared");

      assertThatThrownBy(client::commit).hasMessage("denied");
      assertThatThrownBy(() -> broker.removeDestination(QUEUE)).hasMessage("denied");
    }
    assertThat(adapter.handle().prepared().ids()).hasSize(1);
    assertThat(adapter.createQueueMessageStore(QUEUE).getMessageCount()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"LOCAL, false", "LOCAL, true", "XA_ONE_PHASE, true", "XA_TWO_PHASE, true"})
  void anInterruptedCommitStrandsNoMessage(Kind kind, boolean whileWaiting) throws Exception {
    AtomicBoolean statusKept = new AtomicBoolean();
    BrokerPlugin interrupting =
        new BrokerPluginSupport() {
          @Override
          public void commitTransaction(
              ConnectionContext context, TransactionId id, boolean onePhase) throws Exception {
            if (whileWaiting) {
              interruptWhenWaitingForTheStore();
            } else {
              Thread.currentThread().interrupt();
            }
            super.commitTransaction(context, id, onePhase);
            statusKept.set(Thread.interrupted());
          }
        };
    start();
    send("backlog");
    stop();
    broker.setPlugins(new BrokerPlugin[] {interrupting});
    start();

    try (TransactedClient client =
        new TransactedClient("vm://fault?create=false&async=false", kind)) {
      client.begin();
      send(client.session, "interrupted");
      client.commit();
    }
    send("later");

    assertThat(statusKept).isTrue();
    assertThat(drain()).containsExactly("backlog", "interrupted", "later");
  }

  /** Keeps the committer busy until this thread waits for it. */
  private void interruptWhenWaitingForTheStore() throws IOException {
    Thread caller = Thread.currentThread();
    StoreTransaction blocker = adapter.handle().gate().call(store -> store.begin());
    blocker.beforeVisible(receipt -> {
      await().until(() -> caller.getState() == Thread.State.WAITING);
      caller.interrupt();
    });
    var _ = blocker.commitAsync(CommitDurability.BUFFERED);
  }
}
