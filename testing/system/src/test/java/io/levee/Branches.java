package io.levee;

import io.levee.Tasks.Action;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.command.XATransactionId;

/** The steps of an XA branch. */
public final class Branches {

  private Branches() {}

  public static XATransactionId xid(int number) {
    XATransactionId xid = new XATransactionId();
    xid.setFormatId(7);
    xid.setGlobalTransactionId(new byte[] {(byte) number});
    xid.setBranchQualifier(new byte[] {1});
    return xid;
  }

  /** Starts a branch, runs {@code work}, and ends the branch with {@code TMSUCCESS}. */
  public static void inBranch(XAResource resource, Xid xid, Action work) throws Exception {
    resource.start(xid, XAResource.TMNOFLAGS);
    work.run();
    resource.end(xid, XAResource.TMSUCCESS);
  }

  /** Runs {@code work} in a new branch, prepares it, and returns the vote. */
  public static int prepareBranch(XAResource resource, Xid xid, Action work) throws Exception {
    inBranch(resource, xid, work);
    return resource.prepare(xid);
  }
}
