package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.levee.Branches;
import io.levee.BrokerSetups;
import io.levee.activemq.TransactedClient.Kind;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.JobEntry;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.DiskHolder;
import io.levee.system.TestBroker;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Large transactions on a broker process with little heap, which is killed at the end. */
@Timeout(300)
@Tag("slow")
final class SmallHeapTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");
  private static final ActiveMQQueue INPUT = new ActiveMQQueue("input");
  private static final int BODY = 50_000;
  private static final int SMALL_SENDS = 36_000;

  @TempDir Path directory;

  private TestBroker startWithHeap(String heap) throws Exception {
    return BrokerSetups.killable(directory, "-Xmx" + heap, "-XX:+ExitOnOutOfMemoryError").start();
  }

  /** Also asserts that housekeeping leaves no uncommitted body. */
  private long storedAfterRecovery() {
    try (LevelDbMessageStore store =
        LevelDbMessageStore.openExisting(directory.resolve("levee/store"), StoreOptions.DEFAULT)) {
      store.runHousekeeping();
      assertThat(store.diskUse(100).holders())
          .extracting(DiskHolder::kind)
          .doesNotContain(DiskHolder.Kind.UNFINISHED_BODIES);
      return store.find(Destination.queue("orders")).orElseThrow().messageCount();
    }
  }

  /** Closing the client fails if it has not yet noticed the kill. */
  private static void kill(TestBroker broker, TransactedClient client) {
    broker.kill();
    await().until(client.connection::isTransportFailed);
  }

  @Test
  void aTransactionOf120MbCommitsIn256Mib() throws Exception {
    try (TestBroker broker = startWithHeap("256m");
        TransactedClient client = new TransactedClient(broker.url(), Kind.LOCAL)) {
      client.send(QUEUE, 2400, BODY, 0);
      client.commit();
    }
    assertThat(storedAfterRecovery()).isEqualTo(2400);
  }

  @Test
  void aBranchOf120MbIsPreparedIn256MibAndCommittedAfterAKill() throws Exception {
    try (TestBroker broker = startWithHeap("256m");
        TransactedClient client = new TransactedClient(broker.url(), Kind.XA_TWO_PHASE)) {
      client.begin();
      client.send(QUEUE, 2400, BODY, 0);
      client.prepare();
    }
    assertThat(storedAfterRecovery()).isZero();
    try (TestBroker broker = startWithHeap("256m");
        TransactedClient manager = new TransactedClient(broker.url(), Kind.XA_TWO_PHASE);
        TransactedClient reader = new TransactedClient(broker.url(), Kind.LOCAL)) {
      manager.resource().commit(Branches.xid(1), false);
      Session session = reader.connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      TransactedClient.expect(session.createConsumer(QUEUE), 2400, BODY, 0);
    }
  }

  @Test
  void delayedMessagesOf80MbCommitIn64Mib() throws Exception {
    try (TestBroker broker = startWithHeap("64m");
        TransactedClient client = new TransactedClient(broker.url(), Kind.LOCAL)) {
      client.send(QUEUE, 1600, BODY, 0, 3_600_000);
      client.commit();
    }
    try (LevelDbMessageStore store =
        LevelDbMessageStore.openExisting(directory.resolve("levee/store"), StoreOptions.DEFAULT)) {
      assertThat(store.collections().find(BrokerCollections.jobsOf("JMS")).map(JobEntry::count))
          .hasValue(1600L);
    }
  }

  @Test
  void aKillBeforeTheCommitLeavesNothing() throws Exception {
    try (TestBroker broker = startWithHeap("256m");
        TransactedClient client = new TransactedClient(broker.url(), Kind.LOCAL)) {
      client.send(QUEUE, 400, BODY, 0);
      kill(broker, client);
    }
    assertThat(storedAfterRecovery()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 150})
  void aKillDuringTheCommitLeavesAllOrNothing(int afterMillis) throws Exception {
    Throwable failure;
    try (TestBroker broker = startWithHeap("256m");
        TransactedClient client = new TransactedClient(broker.url(), Kind.LOCAL)) {
      client.send(QUEUE, 2400, BODY, 0);
      CompletableFuture<Void> killed =
          CompletableFuture.runAsync(
              () -> kill(broker, client),
              CompletableFuture.delayedExecutor(afterMillis, TimeUnit.MILLISECONDS));
      failure = catchThrowable(client::commit);
      killed.join();
    }
    assertThat(storedAfterRecovery()).isIn(failure == null ? List.of(2400L) : List.of(0L, 2400L));
  }

  /** Receives one message, and sends so many that they nearly fill {@code memoryUsage}. */
  private static void fillMemoryUsage(TransactedClient client) throws Exception {
    client.begin();
    client.send(INPUT, 1, 1, 0);
    client.commit();
    client.begin();
    TransactedClient.expect(client.session.createConsumer(INPUT), 1, 1, 0);
    client.send(QUEUE, SMALL_SENDS, 1, 0);
  }

  private static void expectSmallSends(TestBroker broker) throws Exception {
    try (TransactedClient reader = new TransactedClient(broker.url(), Kind.LOCAL)) {
      Session session = reader.connection.createSession(false, Session.DUPS_OK_ACKNOWLEDGE);
      TransactedClient.expect(session.createConsumer(QUEUE), SMALL_SENDS, 1, 0);
    }
  }

  private void assertInputIsConsumedAndNoPartIsLeft() {
    try (LevelDbMessageStore store =
        LevelDbMessageStore.openExisting(directory.resolve("levee/store"), StoreOptions.DEFAULT)) {
      assertThat(store.find(Destination.queue("input")).orElseThrow().messageCount()).isZero();
      assertThat(store.dtx().list(0, 1).items()).isEmpty();
      assertThat(store.collections().find(BrokerCollections.PARTS).orElseThrow().count()).isZero();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCAL", "XA_TWO_PHASE"})
  void smallMessagesThatFillMemoryUsageCommitInParts(Kind kind) throws Exception {
    try (TestBroker broker = startWithHeap("76m");
        TransactedClient client = new TransactedClient(broker.url(), kind)) {
      fillMemoryUsage(client);
      client.commit();
      expectSmallSends(broker);
    }
    assertInputIsConsumedAndNoPartIsLeft();
  }

  @Test
  void aBranchInPartsIsRecoveredAsOneBranchAfterAKill() throws Exception {
    Xid xid;
    try (TestBroker broker = startWithHeap("76m");
        TransactedClient client = new TransactedClient(broker.url(), Kind.XA_TWO_PHASE)) {
      fillMemoryUsage(client);
      client.prepare();
      xid = client.xid();
      kill(broker, client);
    }
    assertThat(storedAfterRecovery()).isZero();
    try (TestBroker broker = startWithHeap("76m");
        TransactedClient manager = new TransactedClient(broker.url(), Kind.XA_TWO_PHASE)) {
      assertThat(manager.resource().recover(XAResource.TMSTARTRSCAN))
          .singleElement()
          .extracting(Xid::getGlobalTransactionId)
          .isEqualTo(xid.getGlobalTransactionId());
      manager.resource().commit(xid, false);
      expectSmallSends(broker);
    }
    assertInputIsConsumedAndNoPartIsLeft();
  }

  /**
   * With less than 43 MiB free the branch is prepared in parts, and its second phase needs no room.
   * With more than 34 MiB free the second phase fits. The sizes keep about 8 MiB from both limits.
   */
  @Test
  void aSecondPhaseThatWouldExhaustTheHeapStaysInDoubtUntilThereIsRoom() throws Exception {
    try (TestBroker broker = startWithHeap("104m");
        TransactedClient branch = new TransactedClient(broker.url(), Kind.XA_TWO_PHASE);
        TransactedClient other = new TransactedClient(broker.url(), Kind.LOCAL)) {
      branch.begin();
      branch.send(QUEUE, 26_000, 1, 0);
      branch.prepare();
      other.send(QUEUE, 920, BODY, 0);
      assertThatThrownBy(() -> branch.resource().commit(Branches.xid(1), false))
          .hasMessageContainingAll("still in doubt", "-Xmx");

      other.rollback();
      branch.resource().commit(Branches.xid(1), false);
    }
    assertThat(storedAfterRecovery()).isEqualTo(26_000);
  }
}
