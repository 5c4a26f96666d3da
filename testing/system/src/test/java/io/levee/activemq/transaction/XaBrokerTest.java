package io.levee.activemq.transaction;

import static io.levee.Branches.xid;
import static io.levee.Jms.nextText;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.levee.activemq.XaBrokerCase;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import javax.management.ObjectName;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.XATransactionId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What transaction managers and operators are answered by a broker, over TCP and JMX. */
final class XaBrokerTest extends XaBrokerCase {

  /**
   * One that is not acknowledged yet is not forgotten for a new one, though more follow than the
   * broker recognizes: each has its own producer.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBranchOfBeforeTheStartJoinsWhatAQueueHasInMemory(boolean concurrent) throws Exception {
    storeAndDispatch = concurrent;
    prepareSend(1, "branch");
    restart("0");
    List<String> others = IntStream.range(0, 1_100).mapToObj(number -> "m" + number).toList();
    put("slow");
    try (Connection direct = new ActiveMQConnectionFactory(uri()).createConnection();
        Session lazy = started(direct).createSession(false, Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer =
            lazy.createConsumer(lazy.createQueue(QUEUE + "?consumer.prefetchSize=1"))) {
      Message slow = consumer.receive(60_000);
      put(others.toArray(String[]::new));
      resource.commit(xid(1), false);

      assertThat(drain()).hasSizeBetween(1_100, 1_101).contains("branch").doesNotContain("slow");
      slow.acknowledge();
    }
    assertThat(drain()).hasSizeLessThanOrEqualTo(1).doesNotContain("slow");
    Destination dead = broker.getDestination(new ActiveMQQueue("ActiveMQ.DLQ"));
    assertThat(dead.getDestinationStatistics().getMessages().getCount()).isZero();
  }

  @Test
  void aBranchThatWasPreparedBeforeARestartIsCommittedAfterIt() throws Exception {
    prepareSend(1, "first");
    restart("0");
    assertThat(recovered()).hasSize(1);
    assertThat(drain()).isEmpty();
    resource.commit(recovered().get(0), false);
    assertThat(drain()).containsExactly("first");
    assertThat(recovered()).isEmpty();
  }

  @Test
  void aSendAfterTheCommitOfARecoveredBranchDoesNotOvertakeIt() throws Exception {
    List<String> texts = new ArrayList<>();
    resource.start(xid(1), XAResource.TMNOFLAGS);
    while (texts.size() < 250) { // more than the queue's page
      texts.add("m" + texts.size());
      send(session, texts.getLast());
    }
    resource.end(xid(1), XAResource.TMSUCCESS);
    resource.prepare(xid(1));
    restart("0");

    resource.commit(xid(1), false);
    put("later");

    texts.add("later");
    assertThat(drain()).isEqualTo(texts);
  }

  @Test
  void anOperatorCommitsABranchAndItsManagerIsToldUntilItForgets() throws Exception {
    prepareSend(1, "first");
    assertThat(listed()).containsExactly(branch(1) + " PREPARED");
    manage("commitBranch", 1);
    assertThat(drain()).containsExactly("first");
    assertThat(listed()).containsExactly(branch(1) + " FORCED_COMMIT");
    assertThat(recovered()).hasSize(1);
    assertThat(codeOf(() -> resource.commit(xid(1), false))).isEqualTo(XAException.XA_HEURCOM);
    assertThat(codeOf(() -> resource.rollback(xid(1)))).isEqualTo(XAException.XA_HEURCOM);
    resource.forget(xid(1));
    assertThat(listed()).isEmpty();
    assertThat(recovered()).isEmpty();
    assertThat(codeOf(() -> resource.commit(xid(1), false))).isEqualTo(XAException.XAER_NOTA);
  }

  @Test
  void anOperatorRollsBackABranchOfBeforeTheStartAndItsMessagesAreDelivered() throws Exception {
    put("kept");
    resource.start(xid(1), XAResource.TMNOFLAGS);
    try (MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE))) {
      assertThat(nextText(consumer)).isEqualTo("kept");
      send(session, "never");
      resource.end(xid(1), XAResource.TMSUCCESS);
      resource.prepare(xid(1));
    }
    restart("0");
    assertThat(drain()).isEmpty();
    manage("rollbackBranch", 1);
    assertThat(drain()).containsExactly("kept");
    restart("0");
    assertThat(recovered()).hasSize(1);
    assertThat(codeOf(() -> resource.commit(xid(1), false))).isEqualTo(XAException.XA_HEURRB);
    resource.forget(xid(1));
    assertThat(recovered()).isEmpty();
  }

  @Test
  void aBranchInDoubtIsNotForgotten() throws Exception {
    prepareSend(1, "first");
    assertThat(codeOf(() -> resource.forget(xid(1)))).isEqualTo(XAException.XAER_PROTO);
    assertThat(codeOf(() -> resource.forget(xid(2)))).isEqualTo(XAException.XAER_NOTA);
    assertThatThrownBy(() -> manage("forgetBranch", 1))
        .hasRootCauseMessage(
            "BRANCH_IN_DOUBT: Cannot forget XA branch 7:01:01: it is still in doubt. Commit it or"
                + " roll it back.");
    resource.commit(xid(1), false);
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void anOperatorSeesWhatABranchHolds() throws Exception {
    prepareSend(1, "first");
    assertThat((String[]) manage("showBranch", 1))
        .satisfiesExactly(
            line -> assertThat(line).contains("7:01:01", "PREPARED", "1 operations"),
            line -> assertThat(line).startsWith("0 ENQUEUE queue://orders"));
    resource.rollback(xid(1));
  }

  @Test
  void whatAnOperatorAsksOfAnUnknownOrEndedBranchIsRefused() throws Exception {
    assertThatThrownBy(() -> manage("commitBranch", 9))
        .hasRootCauseMessage("Unknown XA branch 7:09:01. Use listBranches to see the branches.");
    assertThatThrownBy(
            () -> manage("commitBranch", new Object[] {"nonsense"}, String.class.getName()))
        .rootCause()
        .hasMessageContaining("format:globalId:qualifier");
    prepareSend(1, "first");
    manage("rollbackBranch", 1);
    assertThatThrownBy(() -> manage("commitBranch", 1))
        .rootCause()
        .hasMessageContaining("is already completed");
    manage("forgetBranch", 1);
    assertThat(listed()).isEmpty();
  }

  @Test
  void aForcedBranchIsNotBegunAgain() throws Exception {
    prepareSend(1, "first");
    manage("rollbackBranch", 1);
    connection.close();
    connect();
    sendIn(xid(1), "second");
    // From 6.4 on, the connection forgets a refused begin, and fails the prepare without an XA
    // code.
    boolean untracked =
        Version.parse(BrokerService.BROKER_VERSION).compareTo(Version.parse("6.4")) >= 0;
    assertThat(codeOf(() -> resource.prepare(xid(1))))
        .isEqualTo(untracked ? XAException.XAER_RMFAIL : XAException.XAER_NOTA);
    resource.forget(xid(1));
    assertThat(drain()).isEmpty();
  }

  @Test
  void belowTheDiskReserveAPrepareIsRefusedAndACommitPasses() throws Exception {
    prepareSend(1, "first");
    long free = directory.toFile().getUsableSpace();
    restart(String.valueOf(free + free / 2));
    resource.commit(xid(1), false);
    sendIn(xid(2), "second");
    XAException refused = catchThrowableOfType(XAException.class, () -> resource.prepare(xid(2)));
    assertThat(refused.errorCode).isEqualTo(XAException.XA_RBTRANSIENT);
    assertThat(refused).hasMessageContaining("DISK_RESERVE");
    assertThat(recovered()).isEmpty();
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void aStoppedAdapterLeavesNothingOfItselfInTheBroker() throws Exception {
    adapter.createTransactionStore(); // lists the filters for a chain that is never built
    assertThat(broker.getPlugins()).hasSize(2);
    adapter.stop();
    assertThat(broker.getPlugins()).isEmpty();
  }

  @Test
  void phasesAreNotMixed() throws Exception {
    sendIn(xid(2), "never");
    assertThat(codeOf(() -> resource.commit(xid(2), false))).isEqualTo(XAException.XAER_PROTO);
    resource.rollback(xid(2));
    prepareSend(1, "first");
    assertThat(codeOf(() -> resource.commit(xid(1), true))).isEqualTo(XAException.XAER_PROTO);
    assertThat(drain()).isEmpty();
    resource.commit(xid(1), false);
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void anOutcomeIsAppliedOnce() throws Exception {
    prepareSend(1, "first");
    prepareSend(2, "never");
    resource.commit(xid(1), false);
    resource.rollback(xid(2));
    for (int ended = 1; ended <= 2; ended++) {
      Xid xid = xid(ended);
      assertThat(codeOf(() -> resource.commit(xid, false))).isEqualTo(XAException.XAER_NOTA);
      assertThat(codeOf(() -> resource.commit(xid, true))).isEqualTo(XAException.XAER_NOTA);
      assertThat(codeOf(() -> resource.rollback(xid))).isEqualTo(XAException.XAER_NOTA);
    }
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void aRefusedBranchIsNotPreparedBecauseItsManagerAsksAgain() throws Exception {
    put("before");
    long free = directory.toFile().getUsableSpace();
    restart(String.valueOf(free + free / 2));
    sendIn(xid(1), "never");
    assertThat(codeOf(() -> resource.prepare(xid(1)))).isEqualTo(XAException.XA_RBTRANSIENT);
    assertThat(codeOf(() -> resource.prepare(xid(1)))).isNegative();
    assertThat(codeOf(() -> resource.commit(xid(1), false))).isEqualTo(XAException.XAER_NOTA);
  }

  @Test
  void anOutcomeThatTheStoreRefusesCanBeToldAgain() throws Exception {
    prepareSend(1, "first");
    long free = directory.toFile().getUsableSpace();
    restart(String.valueOf(free * 4));
    for (int times = 0; times < 2; times++) {
      assertThat(codeOf(() -> resource.rollback(xid(1)))).isEqualTo(XAException.XAER_RMFAIL);
      assertThat(codeOf(() -> resource.commit(xid(1), false))).isEqualTo(XAException.XAER_RMFAIL);
      assertThat(recovered()).hasSize(1);
    }
    restart("0");
    resource.commit(xid(1), false);
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void anOutcomeThatIsForcedInTheBrokersOwnViewIsRememberedToo() throws Exception {
    prepareSend(1, "first");
    restart("0");
    ObjectName any = new ObjectName("*:transactionType=RecoveredXaTransaction,*");
    ObjectName view = broker.getManagementContext().queryNames(any, null).iterator().next();
    broker
        .getManagementContext()
        .getMBeanServer()
        .invoke(view, "heuristicCommit", new Object[0], new String[0]);
    assertThat(listed()).containsExactly(branch(1) + " FORCED_COMMIT");
    assertThat(codeOf(() -> resource.rollback(xid(1)))).isEqualTo(XAException.XA_HEURCOM);
    restart("0");
    assertThat(recovered()).hasSize(1);
    resource.forget(xid(1));
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void anOperatorAndAManagerWhoEndABranchAtOnceAgree() throws Exception {
    List<String> committed = new ArrayList<>();
    for (int number = 1; number <= 20; number++) {
      int current = number;
      prepareSend(current, "m" + current);
      FutureTask<Boolean> operator =
          new FutureTask<>(() -> catchThrowable(() -> manage("rollbackBranch", current)) == null);
      new Thread(operator).start();
      Throwable refused = catchThrowable(() -> resource.commit(xid(current), false));
      if (operator.get()) {
        assertThat(((XAException) refused).errorCode).isEqualTo(XAException.XA_HEURRB);
        resource.forget(xid(current));
      } else {
        assertThat(refused).isNull();
        committed.add("m" + current);
      }
    }
    assertThat(drain()).isEqualTo(committed);
    assertThat(listed()).isEmpty();
  }

  @Test
  void aClosedConnectionRollsBackWhatItBeganAndNotWhatItPrepared() throws Exception {
    prepareSend(1, "first");
    sendIn(xid(2), "never");
    connection.close();
    connect();
    assertThat(recovered()).containsExactly(xid(1));
    assertThat(codeOf(() -> resource.commit(xid(2), true))).isEqualTo(XAException.XAER_NOTA);
    resource.commit(xid(1), false);
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void aBranchWithoutWorkIsReadOnlyAndForgotten() throws Exception {
    resource.start(xid(1), XAResource.TMNOFLAGS);
    resource.end(xid(1), XAResource.TMSUCCESS);
    assertThat(resource.prepare(xid(1))).isEqualTo(XAResource.XA_RDONLY);
    assertThat(recovered()).isEmpty();
    assertThat(codeOf(() -> resource.commit(xid(1), false))).isEqualTo(XAException.XAER_NOTA);
  }

  @Test
  void xidsOfAnyBytesComeBackAsTheyWere() throws Exception {
    byte[] wild = new byte[64];
    for (int index = 0; index < wild.length; index++) {
      wild[index] = (byte) (index % 2 == 0 ? 0xFF : index - 1);
    }
    List<XATransactionId> names = List.of(xid(1), xid(2), xid(3));
    names.get(0).setFormatId(0);
    names.get(0).setGlobalTransactionId(wild);
    names.get(0).setBranchQualifier(wild);
    names.get(1).setFormatId(Integer.MAX_VALUE);
    names.get(1).setBranchQualifier(new byte[0]);
    names.get(2).setBranchQualifier(new byte[] {0, ':'});
    for (XATransactionId name : names) {
      sendIn(name, "m");
      assertThat(resource.prepare(name)).isEqualTo(XAResource.XA_OK);
    }
    restart("0");
    assertThat(recovered()).containsExactlyElementsOf(names);
    for (Xid name : recovered()) {
      resource.commit(name, false);
    }
    assertThat(drain()).containsExactly("m", "m", "m");
  }
}
