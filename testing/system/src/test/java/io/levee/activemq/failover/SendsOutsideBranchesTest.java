package io.levee.activemq.failover;

import static io.levee.Branches.xid;
import static io.levee.Jms.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.FailoverCase;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker.Store;
import jakarta.jms.IllegalStateException;
import jakarta.jms.Session;
import java.time.Duration;
import javax.transaction.xa.XAResource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which sends without a transaction the broker takes for ones that escaped from a branch. */
final class SendsOutsideBranchesTest extends FailoverCase {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private RuleClock clock;

  @BeforeEach
  void startBroker() throws Exception {
    start(Store.LEVEE);
    clock = new RuleClock(broker);
  }

  private void setStrict(boolean strict) throws Exception {
    ((LeveePersistenceAdapter) broker.getPersistenceAdapter()).setStrictXaSends(strict);
  }

  /** Its sessions may also send outside branches, as those of a pool or resource adapter do. */
  private XaClient mixedClient() throws Exception {
    return new XaClient(this, url() + "&jms.xaAckMode=" + Session.AUTO_ACKNOWLEDGE);
  }

  private void failSlowly(XaClient client, int branch) throws Exception {
    client.begin(branch);
    client.send("in the branch");
    roundTrip(client.connection);
    clock.advance(TIMEOUT);
    client.resource.end(xid(branch), XAResource.TMFAIL);
  }

  private static void assertRefused(ThrowingCallable send) {
    assertThatThrownBy(send)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("outside its XA transaction");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSendBetweenTheEndAndTheRollbackOfATimeoutIsRefused(boolean strict) throws Exception {
    setStrict(strict);
    XaClient client =
        new XaClient(this, broker.getTransportConnectors().get(0).getUri().toString());
    failSlowly(client, 1);
    assertRefused(() -> client.send("too late"));
    client.rollback(1);
    assertThat(stored(B)).isZero();

    client.sendAndEnd(2, "retry");
    client.prepareAndCommit(2);
    assertThat(stored(B)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anySessionReportsAFailureRightAfterTheRollback(boolean reconnected) throws Exception {
    XaClient client = mixedClient();
    if (reconnected) {
      reconnect(client.connection);
    }
    failSlowly(client, 1);
    client.rollback(1);
    send(client.connection.createXASession(), B, "by a new session");
    client.send("by the same session");
    assertThat(stored(B)).isEqualTo(2);
  }

  @Test
  void aSendThatMayHaveEscapedDoesNotExemptItsSession() throws Exception {
    XaClient client = mixedClient();
    failSlowly(client, 1);
    client.rollback(1);
    client.send("plain, or escaped");
    failSlowly(client, 2);
    assertRefused(() -> client.send("too late"));
  }

  @Test
  void aBranchWithoutWorkBelongsToTheOnlySession() throws Exception {
    XaClient client = new XaClient(this, url());
    client.sendAndEnd(1, "committed");
    client.prepareAndCommit(1);
    client.begin(2);
    client.resource.end(xid(2), XAResource.TMFAIL);
    clock.advance(TIMEOUT);
    assertRefused(() -> client.send("too late"));
  }

  @Test
  void aSessionThatSentBeforeTheFirstBranchSendsWhileItsBranchIsSuspended() throws Exception {
    String plainTcp = broker.getTransportConnectors().get(0).getUri() + "?jms.xaAckMode=1";
    XaClient client = new XaClient(this, plainTcp);
    client.send("before");
    client.sendAndEnd(1, "suspended");
    clock.advance(TIMEOUT);
    client.send("meanwhile");
    assertThat(stored(B)).isEqualTo(2);
  }

  @Test
  void aSessionSendsBesideTheSlowBranchOfAnother() throws Exception {
    XaClient client = mixedClient();
    client.sendAndEnd(1, "committed");
    client.prepareAndCommit(1);
    var other = client.connection.createXASession();
    other.getXAResource().start(xid(2), XAResource.TMNOFLAGS);
    send(other, A, "slow");
    roundTrip(client.connection);
    clock.advance(TIMEOUT);

    client.send("plain");
    assertThat(stored(B)).isEqualTo(2);
  }

  /** A pool gives the session to its next user, although the branch never had an outcome. */
  @Test
  void aSessionSendsAfterAFailoverInterruptedItsBranch() throws Exception {
    XaClient client = mixedClient();
    client.sendAndEnd(1, "abandoned");
    reconnect(client.connection);
    clock.advance(TIMEOUT);
    client.send("plain");
    assertThat(stored(B)).isEqualTo(1);
  }

  @Test
  void strictlyASessionWithAnAbandonedBranchCannotSendOutsideABranch() throws Exception {
    setStrict(true);
    XaClient client = new XaClient(this, url());
    client.sendAndEnd(1, "abandoned");
    reconnect(client.connection);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertRefused(() -> send(client.session, B, "too late"));
    }
    assertThat(stored(B)).isZero();
  }

  @Test
  void strictlyASendIsRefusedForASecondAfterASlowRollback() throws Exception {
    setStrict(true);
    XaClient client = mixedClient();
    failSlowly(client, 1);
    client.rollback(1);
    assertRefused(() -> client.send("may have been in transit"));
    clock.advance(Duration.ofSeconds(1));
    client.send("plain");
    assertThat(stored(B)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSessionThatAllowsItSendsOutsideBranchesBesideAnXaSession(boolean strict) throws Exception {
    setStrict(strict);
    XaClient client = mixedClient();
    client.sendAndEnd(1, "in a branch");
    client.prepareAndCommit(1);
    client.send("after the commit");
    client.sendAndEnd(2, "rolled back");
    send(client.connection.createXASession(), B, "by another session");
    client.rollback(2);
    failSlowly(client, 3);
    client.rollback(3);
    client.send("an error report");
    assertThat(stored(B)).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSessionThatAllowsItSendsOutsideBranchesRightAfterAReconnect(boolean strict)
      throws Exception {
    setStrict(strict);
    XaClient client = mixedClient();
    Session plain = client.connection.createXASession();
    reconnect(client.connection);
    client.sendAndEnd(1, "in a branch");
    client.prepareAndCommit(1);
    send(plain, B, "outside");
    assertThat(stored(B)).isEqualTo(2);
  }
}
