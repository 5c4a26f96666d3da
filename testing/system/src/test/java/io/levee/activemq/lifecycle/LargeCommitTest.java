package io.levee.activemq.lifecycle;

import static io.levee.Branches.xid;
import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.activemq.TransactedClient;
import io.levee.activemq.TransactedClient.Kind;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.store.BranchInfo;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.XASession;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster commits a transaction of a few MiB in parts, so that other commits can pass. */
@Timeout(300)
@Tag("slow")
final class LargeCommitTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQQueue REMINDERS = new ActiveMQQueue("reminders");

  @TempDir private Path root;

  /** The properties of a message with a streamed body are not written ahead. */
  @Test
  void aBranchIsPreparedInSmallPartsAndTheNextLeaderCommitsAll() throws Exception {
    try (TestCluster cluster = BrokerSetups.cluster(root, "a", "b", "c")) {
      TestBroker first = cluster.start().awaitLeader();
      try (TransactedClient client = new TransactedClient(first.url(), Kind.XA_TWO_PHASE)) {
        client.begin();
        client.send(ORDERS, 5, 1 << 20, 900_000);
        client.send(REMINDERS, 25, 100_000, 0, 1);
        client.prepare();
      }
      assertThat(branches(first))
          .filteredOn(branch -> BranchParts.isPart(branch.id()))
          .hasSize(4)
          .allSatisfy(part -> assertThat(part.bytes()).isLessThan(5 << 20));
      first.close();

      TestBroker next = cluster.awaitLeader();
      try (TransactedClient manager = new TransactedClient(next.url(), Kind.XA_TWO_PHASE)) {
        ((XASession) manager.session).getXAResource().commit(xid(1), false);
      }

      assertThat(branches(next)).isEmpty();
      expect(next, ORDERS, 5, 1 << 20, 900_000);
      expect(next, REMINDERS, 25, 100_000, 0);
    }
  }

  @Test
  void aLocalTransactionCommitsInPartsAboveFourMib() throws Exception {
    try (TestCluster cluster = BrokerSetups.cluster(root, "solo")) {
      TestBroker node = cluster.start().awaitLeader();
      try (TransactedClient client = new TransactedClient(node.url(), Kind.LOCAL)) {
        client.send(REMINDERS, 30, 100_000, 0, 3_600_000);
        client.commit();
        assertThat(hasUsedParts(node)).isFalse();

        client.send(REMINDERS, 2, 2_500_000, 0, 1);
        client.commit();
        assertThat(hasUsedParts(node)).isTrue();
      }
      assertThat(branches(node)).isEmpty();
      expect(node, REMINDERS, 2, 2_500_000, 0);
    }
  }

  /** Each phase writes the job's record, which parts cannot divide. */
  @Test
  void aLargeDelayedMessageSurvivesAChangeOfLeaderAndAReplayOfTheLog() throws Exception {
    try (TestCluster cluster = BrokerSetups.cluster(root, "a", "b", "c")) {
      TestBroker first = cluster.start().awaitLeader();
      try (TransactedClient client = new TransactedClient(first.url(), Kind.XA_TWO_PHASE)) {
        client.begin();
        client.send(REMINDERS, 1, 6_000_000, 0, 1);
        client.prepare();
      }
      first.close();

      TestBroker next = cluster.awaitLeader();
      try (TransactedClient manager = new TransactedClient(next.url(), Kind.XA_TWO_PHASE)) {
        ((XASession) manager.session).getXAResource().commit(xid(1), false);
      }
      first.start();
      cluster.awaitCaughtUp();
      next.close();

      expect(cluster.awaitLeader(), REMINDERS, 1, 6_000_000, 0);
    }
  }

  private static boolean hasUsedParts(TestBroker node) throws Exception {
    return handle(node.adapter())
        .call(store -> store.collections().find(BrokerCollections.PARTS).isPresent());
  }

  private static List<BranchInfo> branches(TestBroker node) throws Exception {
    return handle(node.adapter()).call(BranchParts::branches);
  }

  private static void expect(
      TestBroker node, ActiveMQQueue queue, int count, int bodyBytes, int propertyBytes)
      throws Exception {
    try (Connection connection = Clients.connect(node.url())) {
      TransactedClient.expect(
          connection.createSession().createConsumer(queue), count, bodyBytes, propertyBytes);
    }
  }
}
