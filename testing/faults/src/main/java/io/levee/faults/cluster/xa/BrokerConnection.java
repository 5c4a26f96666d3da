package io.levee.faults.cluster.xa;

import io.levee.dtx.narayana.NamedResource;
import io.levee.faults.cluster.xa.Moment.Call;
import io.levee.faults.cluster.xa.Moment.Timing;
import io.levee.system.TestCluster;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQXAConnectionFactory;

/** An XA connection to the cluster that reports each XA call to a {@link Tripwire}. */
final class BrokerConnection implements AutoCloseable {

  private final XAConnection connection;
  private final XASession session;
  private final XAResource resource;
  private volatile boolean closeBeforeSecondPhase;

  /**
   * Connects to the leader.
   *
   * @param name unique among the open connections; letters, digits and hyphens
   */
  BrokerConnection(String name, TestCluster cluster, Reconnect reconnect, Tripwire tripwire)
      throws JMSException {
    TripwireTransport.register(name, tripwire);
    String urls = cluster.urls().replace("tcp:", name + ":");
    String url = "failover:(" + urls + ")?" + reconnect.query();
    connection = new ActiveMQXAConnectionFactory(url).createXAConnection();
    connection.start();
    session = connection.createXASession();
    resource = new Resource(session.getXAResource(), tripwire);
  }

  XASession session() {
    return session;
  }

  XAResource resource() {
    return resource;
  }

  /** Makes the next commit or rollback fail, which leaves the prepared branch to recovery. */
  void closeBeforeSecondPhase() {
    closeBeforeSecondPhase = true;
  }

  boolean isClosed() {
    return ((ActiveMQConnection) connection).isClosed();
  }

  @Override
  public void close() throws JMSException {
    try {
      connection.close();
    } catch (JMSException e) {
      // A connection to a killed leader cannot be closed cleanly.
      if (!(e.getCause() instanceof IOException)) {
        throw e;
      }
    }
  }

  private final class Resource extends NamedResource {
    private final Tripwire tripwire;

    Resource(XAResource resource, Tripwire tripwire) {
      super("broker", resource);
      this.tripwire = tripwire;
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
      super.end(xid, flags);
      tripwire.pass(Call.END, Timing.AFTER);
    }

    @Override
    public int prepare(Xid xid) throws XAException {
      int vote = super.prepare(xid);
      tripwire.pass(Call.PREPARE, Timing.AFTER);
      return vote;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
      tripwire.pass(Call.DECISION, Timing.AFTER);
      closeIfAsked();
      super.commit(xid, onePhase);
      tripwire.pass(onePhase ? Call.ONE_PHASE_COMMIT : Call.COMMIT, Timing.AFTER);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
      closeIfAsked();
      super.rollback(xid);
      tripwire.pass(Call.ROLLBACK, Timing.AFTER);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
      Xid[] prepared = super.recover(flags);
      tripwire.pass(Call.RECOVER, Timing.AFTER);
      return prepared;
    }

    private void closeIfAsked() {
      if (closeBeforeSecondPhase) {
        try {
          close();
        } catch (JMSException e) {
          throw new IllegalStateException("Cannot close the connection", e);
        }
      }
    }
  }
}
