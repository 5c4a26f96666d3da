package io.levee.faults.xa;

import io.levee.dtx.narayana.NamedResource;
import io.levee.store.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * It tells when one of the two resources of a transaction has done a step and the other is asked.
 */
class AskedResource extends NamedResource {

  /** By step and transaction: the resource that was asked first, in this process. */
  private static final Map<String, String> FIRST = new ConcurrentHashMap<>();

  AskedResource(String name, XAResource resource) {
    super(name, resource);
  }

  private void tellWhenSecond(Step step, Xid xid) {
    String transaction = Bytes.copyOf(xid.getGlobalTransactionId()).toHex();
    String first = FIRST.computeIfAbsent(step + transaction, absent -> getJndiName());
    if (!first.equals(getJndiName())) {
      Halt.at(Moment.between(step));
    }
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    tellWhenSecond(Step.PREPARE, xid);
    return super.prepare(xid);
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    tellWhenSecond(Step.COMMIT, xid);
    super.commit(xid, onePhase);
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    tellWhenSecond(Step.ROLLBACK, xid);
    super.rollback(xid);
  }
}
