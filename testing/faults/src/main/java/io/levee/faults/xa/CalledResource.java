package io.levee.faults.xa;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A message store behind a client, which tells before and after the calls that reach it. */
final class CalledResource extends AskedResource {

  CalledResource(XAResource resource) {
    super(Messages.NAME, resource);
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    Halt.at(Moment.before(Step.PREPARE));
    int vote = super.prepare(xid);
    Halt.at(Moment.after(Step.PREPARE));
    return vote;
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    Halt.at(Moment.before(Step.COMMIT));
    super.commit(xid, onePhase);
    Halt.at(Moment.after(Step.COMMIT));
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    Halt.at(Moment.before(Step.ROLLBACK));
    super.rollback(xid);
    Halt.at(Moment.after(Step.ROLLBACK));
  }

  @Override
  public void forget(Xid xid) throws XAException {
    Halt.at(Moment.before(Step.FORGET));
    super.forget(xid);
    Halt.at(Moment.after(Step.FORGET));
  }
}
