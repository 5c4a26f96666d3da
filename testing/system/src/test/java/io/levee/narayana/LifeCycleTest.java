package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.dtx.narayana.NamedResource;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores are reopened and Narayana is restarted. Each test has a log directory of its own. */
@Tag("slow")
final class LifeCycleTest {

  private static final Destination QUEUE = Destination.queue("q");

  @TempDir Path directory;
  private MessageStore store;
  private Narayana narayana;

  @BeforeEach
  void open() {
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    store.declare(QUEUE);
  }

  @AfterEach
  void close() throws SQLException {
    narayana.close();
    store.close();
  }

  @Test
  void reopenedStoreIsRecoveredAndWorksOnTheRunningInstance() throws Exception {
    narayana = Narayana.builder(directory.resolve("log"), "reopen").start();
    narayana.registerStore("queues", store);

    closeStoreAfterItsPrepare(true);
    MessageStore closed = store;
    open();
    narayana.registerStore("queues", store);
    assertResolvedWith(1);

    closeStoreAfterItsPrepare(false);
    open();
    narayana.registerStore("queues", store);
    assertResolvedWith(1);

    narayana.transact(this::send);
    assertResolvedWith(2);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> narayana.transaction(closed))
        .withMessageContaining("registerStore");
  }

  @Test
  void restartRecoversFromTheLogAndNodeThatItIsGiven() throws Exception {
    start("first");
    closeStoreAfterItsPrepare(true);
    narayana.close();
    Narayana closed = narayana;

    open();
    start("second");
    assertThat(store.dtx().list(0, 10).items()).as("another node's branch").hasSize(1);
    closeStoreAfterItsPrepare(false);
    narayana.close();

    open();
    start("first");
    assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(1);
    assertThat(store.dtx().list(0, 10).items()).as("another node's branch").hasSize(1);
    narayana.close();

    start("second");
    assertResolvedWith(1);
    closed.close();
    narayana.transact(this::send);
    assertResolvedWith(2);
    assertThatIllegalStateException()
        .isThrownBy(() -> narayana.transact(() -> closed.transaction(store)))
        .withMessageContaining("closed");
  }

  @Test
  void aDecisionOutlastsAStartWithAnotherStore() throws Exception {
    start("node");
    String id = store.dtx().storeId().orElseThrow();
    closeStoreAfterItsPrepare(true);
    narayana.close();

    store = LevelDbMessageStore.open(directory.resolve("empty"), StoreOptions.DEFAULT);
    start("node");
    assertThat(narayana.recoveryStatus().blockedBranches()).singleElement().asString().contains(id);
    narayana.close();
    store.close();

    open();
    start("node");
    assertResolvedWith(1);
    assertThat(narayana.recoveryStatus().pendingBranches()).isZero();
  }

  /** The neighbour's store has the same name, and must not be taken for the closed one. */
  @Test
  void aSecondInstanceKeepsItsOwnLogAndNode() throws Exception {
    try (MessageStore other =
        LevelDbMessageStore.open(directory.resolve("other"), StoreOptions.DEFAULT)) {
      try (Narayana neighbour =
          Narayana.builder(directory.resolve("first"), "first").store("queues", other).start()) {
        start("second");
        assertThatIllegalStateException()
            .isThrownBy(() -> neighbour.transact(this::send))
            .withMessageContaining("another Narayana instance");
        closeStoreAfterItsPrepare(true);
        NarayanaTimers.runFullScan();
      }
    }

    open();
    assertThat(store.dtx().list(0, 1).items().get(0).id().globalId().toArray())
        .asString()
        .endsWith("second");
    narayana.registerStore("queues", store);
    assertResolvedWith(1);
    narayana.transact(this::send);
    assertResolvedWith(2);
  }

  @Test
  void timeoutsStillFireAfterARestart() throws Exception {
    start("node");
    narayana.transact(this::send);
    narayana.close();
    start("node");

    var manager = narayana.transactionManager();
    manager.setTransactionTimeout(1);
    manager.begin();
    manager.setTransactionTimeout(0);
    await().pollInSameThread().until(() -> manager.getStatus() == Status.STATUS_ROLLEDBACK);
    assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
  }

  @Test
  void workingStoreKeepsItsName() throws IOException {
    start("node");
    try (MessageStore other =
        LevelDbMessageStore.open(directory.resolve("other"), StoreOptions.DEFAULT)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> narayana.registerStore("queues", other))
          .withMessageContaining("Close a store before you replace it");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> narayana.registerStore("second name", store));
  }

  private void start(String node) throws IOException {
    narayana = Narayana.builder(directory.resolve(node), node).store("queues", store).start();
  }

  private void send() {
    narayana.transaction(store).enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("m")));
  }

  /** Leaves a branch in doubt, with or without a commit decision in the log. */
  private void closeStoreAfterItsPrepare(boolean commit) throws Exception {
    Narayana.Work work =
        () -> {
          send();
          narayana.transactionManager().getTransaction().enlistResource(storeCloser(commit));
        };
    if (commit) {
      narayana.transact(work);
    } else {
      assertThatThrownBy(() -> narayana.transact(work)).isInstanceOf(RollbackException.class);
    }
  }

  private void assertResolvedWith(long messages) {
    assertThat(store.dtx().list(0, 10).items()).isEmpty();
    assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(messages);
  }

  /** A second resource, which closes the store before it votes. */
  private XAResource storeCloser(boolean commit) throws SQLException {
    StubDatabase database = new StubDatabase();
    database.afterPrepare =
        () -> {
          store.close();
          if (!commit) {
            throw new XAException(XAException.XA_RBROLLBACK);
          }
        };
    return new NamedResource("closer", database.source.getXAConnection().getXAResource());
  }
}
