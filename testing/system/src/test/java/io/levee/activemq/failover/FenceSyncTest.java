package io.levee.activemq.failover;

import static io.levee.Branches.xid;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Jms;
import io.levee.activemq.FailoverCase;
import io.levee.activemq.PowerCutCase;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When a client waits for its fence to reach the disk. */
@Timeout(120)
final class FenceSyncTest extends PowerCutCase {

  @Test
  void onlyTheEndOfAResumedBranchWaitsForASync() throws Exception {
    startOnSimulatedDisk();
    var factory = new ActiveMQXAConnectionFactory("failover:" + address());
    factory.setWatchTopicAdvisories(false);
    try (XAConnection connection = factory.createXAConnection()) {
      XASession session = connection.createXASession();
      work(session, 1, XAResource.TMNOFLAGS); // creates the queue and the fence
      session.getXAResource().commit(xid(1), true);
      FutureTask<Void> resumed = new FutureTask<>(() -> work(session, 2, XAResource.TMRESUME));

      stallSyncs();
      try {
        work(session, 2, XAResource.TMNOFLAGS);
        new Thread(resumed).start();
        awaitSendersBlocked(1);
        assertThat(resumed).isNotDone();
      } finally {
        resumeSyncs();
      }

      resumed.get();
      session.getXAResource().commit(xid(2), true);
    }
    assertThat(cutPower()).containsEntry(FailoverCase.B.getQueueName(), 3L);
  }

  private static Void work(XASession session, int branch, int flags) throws Exception {
    session.getXAResource().start(xid(branch), flags);
    Jms.send(session, FailoverCase.B, "part");
    session.getXAResource().end(xid(branch), XAResource.TMSUCCESS);
    return null;
  }
}
