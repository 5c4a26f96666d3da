package io.levee.faults.xa;

import io.levee.dtx.narayana.NamedResource;
import io.levee.faults.harness.Fault;
import io.levee.faults.history.History;
import io.levee.faults.xa.Moment.Step;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.command.XATransactionId;

/** Tells a probe of each call to a resource. It changes no call and no result. */
record ObservedResource(XAResource resource, Probe probe) implements XAResource {

  private interface Call {
    void run() throws XAException;
  }

  /** Gives the resource the name by which Narayana's recovery finds it. */
  static XAResource named(String name, XAResource resource, Probe probe) {
    return new NamedResource(name, new ObservedResource(resource, probe));
  }

  @Override
  public void start(Xid xid, int flags) throws XAException {
    report(xid, "start " + new XATransactionId(xid), () -> resource.start(xid, flags));
  }

  @Override
  public void end(Xid xid, int flags) throws XAException {
    step(Step.END, xid, flags == TMFAIL ? "(TMFAIL)" : "", () -> resource.end(xid, flags));
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    int[] vote = {XA_OK};
    step(Step.PREPARE, xid, "", () -> vote[0] = resource.prepare(xid));
    if (vote[0] == XA_RDONLY) {
      probe.called(xid, "voted read-only");
    }
    return vote[0];
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    Step step = onePhase ? Step.ONE_PHASE_COMMIT : Step.COMMIT;
    step(step, xid, "", () -> resource.commit(xid, onePhase));
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    step(Step.ROLLBACK, xid, "", () -> resource.rollback(xid));
  }

  @Override
  public void forget(Xid xid) throws XAException {
    step(Step.FORGET, xid, "", () -> resource.forget(xid));
  }

  @Override
  public Xid[] recover(int flags) throws XAException {
    Xid[] prepared = resource.recover(flags);
    probe.pass(Moment.after(Step.RECOVER));
    return prepared;
  }

  private void step(Step step, Xid xid, String flags, Call call) throws XAException {
    probe.calling(step, xid);
    probe.pass(Moment.before(step));
    report(xid, Fault.label(step) + flags, call);
    probe.pass(Moment.after(step));
  }

  private void report(Xid xid, String name, Call call) throws XAException {
    try {
      call.run();
    } catch (XAException | RuntimeException e) {
      probe.called(xid, name + " failed: " + History.describe(e));
      throw e;
    }
    probe.called(xid, name + ": ok");
  }

  @Override
  public boolean isSameRM(XAResource other) throws XAException {
    return resource.isSameRM(other instanceof ObservedResource own ? own.resource : other);
  }

  @Override
  public int getTransactionTimeout() throws XAException {
    return resource.getTransactionTimeout();
  }

  @Override
  public boolean setTransactionTimeout(int seconds) throws XAException {
    return resource.setTransactionTimeout(seconds);
  }
}
