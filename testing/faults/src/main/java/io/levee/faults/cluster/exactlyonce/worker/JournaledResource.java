package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.dtx.narayana.NamedResource;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import io.levee.faults.xa.Decisions;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.command.XATransactionId;

/** The broker's XA resource. It records the result of each call, and changes none. */
final class JournaledResource extends NamedResource {

  private interface Call {
    int run() throws XAException;
  }

  private interface Action {
    void run() throws XAException;
  }

  private final String source;
  private final Journal journal;

  JournaledResource(XAResource resource, String source, Journal journal) {
    super("broker", resource);
    this.source = source;
    this.journal = journal;
  }

  @Override
  public void start(Xid xid, int flags) throws XAException {
    perform(xid, "start " + new XATransactionId(xid), () -> super.start(xid, flags));
  }

  @Override
  public void end(Xid xid, int flags) throws XAException {
    perform(xid, flags == TMFAIL ? "end(TMFAIL)" : "end", () -> super.end(xid, flags));
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    return call(xid, "prepare", () -> super.prepare(xid));
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    perform(xid, onePhase ? "one-phase commit" : "commit", () -> super.commit(xid, onePhase));
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    perform(xid, "rollback", () -> super.rollback(xid));
  }

  @Override
  public void forget(Xid xid) throws XAException {
    perform(xid, "forget", () -> super.forget(xid));
  }

  private void perform(Xid xid, String name, Action action) throws XAException {
    call(
        xid,
        name,
        () -> {
          action.run();
          return XA_OK;
        });
  }

  private int call(Xid xid, String name, Call call) throws XAException {
    try {
      int result = call.run();
      note(xid, name + (result == XA_RDONLY ? ": read-only" : ": ok"));
      return result;
    } catch (XAException | RuntimeException e) {
      note(xid, name + " failed: " + Journal.describe(e));
      throw e;
    }
  }

  private void note(Xid xid, String text) {
    journal.write(source, Decisions.fileOf(xid), Event.STEP, "broker " + text);
  }
}
