package io.levee.activemq.schema;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import java.io.IOException;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.XATransactionId;

/** The name of a branch as the broker has it, and as the store has it. */
public final class BrokerXid {

  private BrokerXid() {}

  /**
   * The branch that {@code id} names.
   *
   * @throws IOException when XA allows no such name
   */
  public static BranchId branch(TransactionId id) throws IOException {
    XATransactionId xid = (XATransactionId) id;
    try {
      return new BranchId(
          xid.getFormatId(),
          Bytes.copyOf(xid.getGlobalTransactionId()),
          Bytes.copyOf(xid.getBranchQualifier()));
    } catch (IllegalArgumentException | NullPointerException e) {
      throw new IOException("Invalid XID " + id + ": " + e.getMessage(), e);
    }
  }

  /** The broker's name of {@code branch}; equal to the one that a client gave. */
  public static XATransactionId xid(BranchId branch) {
    XATransactionId xid = new XATransactionId();
    xid.setFormatId(branch.formatId());
    xid.setGlobalTransactionId(branch.globalId().toArray());
    xid.setBranchQualifier(branch.qualifier().toArray());
    return xid;
  }
}
