package io.levee.dtx.narayana;

import java.lang.System.Logger.Level;
import java.util.Objects;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jboss.tm.XAResourceWrapper;

/**
 * A resource under a name that Narayana notes in its log: a store's, a database's, or any other.
 * Enlist it in place of the resource, and answer it, under the same name, to the recovery. The log
 * has the name only if {@link ResourceNames} is set.
 *
 * <p><b>Why a name.</b> A process can die when a resource has committed and the log still says that
 * it has to. Afterwards that resource has nothing in doubt. By the name Narayana knows that it did
 * ask this one, and clears its log. Without a name it cannot tell a resource that is done from one
 * that is out of reach: nothing is lost, but it keeps the entry, and warns at every scan, for ever.
 *
 * <p>Narayana's option {@code xaAssumeRecoveryComplete} is no way out. It takes every resource that
 * does not answer for one that is done. When a database is out of reach for the length of a scan,
 * the decision to commit is forgotten, and what the database has in doubt is rolled back later.
 *
 * <p>Every call is passed on. A subclass may do something of its own about a call, and passes it on
 * by {@code super}. As safe for threads as the resource.
 */
public class NamedResource implements XAResourceWrapper {

  private static final System.Logger log = System.getLogger(NamedResource.class.getName());

  private final String name;
  private final XAResource resource;
  private volatile Xid failedToEnd;

  /**
   * Names {@code resource}.
   *
   * @param name of one store or database, and of no other with the same log: Narayana would take
   *     the one for the other, and forget what it has decided. It must stay the same while anything
   *     is in doubt, over restarts too
   * @throws IllegalArgumentException when the name is blank, which Narayana takes for none
   */
  public NamedResource(String name, XAResource resource) {
    if (name.isBlank()) {
      throw new IllegalArgumentException(
          "The resource name is blank. Give each resource a unique name.");
    }
    this.name = name;
    this.resource = Objects.requireNonNull(resource, "resource");
  }

  /** The name. */
  @Override
  public final String getJndiName() {
    return name;
  }

  /** The name again; it is for people to read. */
  @Override
  public final String getProductName() {
    return name;
  }

  /** Empty. */
  @Override
  public final String getProductVersion() {
    return "";
  }

  /** The resource without its name. */
  @Override
  public final XAResource getResource() {
    return resource;
  }

  /**
   * Asks the resources; names do not count. Returns false if the resource cannot tell, as some do
   * when they are closed: a separate branch is always safe, and Narayana would turn the exception
   * into an {@link Error} while it enlists another resource.
   */
  @Override
  public boolean isSameRM(XAResource other) throws XAException {
    try {
      return resource.isSameRM(
          other instanceof XAResourceWrapper named ? named.getResource() : other);
    } catch (XAException e) {
      log.log(Level.DEBUG, () -> "Cannot compare " + name + " with " + other, e);
      return false;
    }
  }

  @Override
  public void start(Xid xid, int flags) throws XAException {
    resource.start(xid, flags);
  }

  /**
   * Ends the association. If that has just failed, a second call with {@code TMFAIL} does not
   * report {@code XAER_PROTO}, because Narayana would then skip the rollback. An ActiveMQ consumer
   * that misses this rollback never acknowledges again.
   */
  @Override
  public void end(Xid xid, int flags) throws XAException {
    boolean repeated = flags == TMFAIL && xid != null && xid.equals(failedToEnd);
    failedToEnd = null;
    try {
      resource.end(xid, flags);
    } catch (XAException e) {
      if (!repeated || e.errorCode != XAException.XAER_PROTO) {
        failedToEnd = xid;
        throw e;
      }
      log.log(Level.DEBUG, "The first attempt has already ended " + xid + " on " + name, e);
    }
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    return resource.prepare(xid);
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    resource.commit(xid, onePhase);
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    resource.rollback(xid);
  }

  @Override
  public void forget(Xid xid) throws XAException {
    resource.forget(xid);
  }

  @Override
  public Xid[] recover(int flags) throws XAException {
    return resource.recover(flags);
  }

  @Override
  public int getTransactionTimeout() throws XAException {
    return resource.getTransactionTimeout();
  }

  @Override
  public boolean setTransactionTimeout(int seconds) throws XAException {
    return resource.setTransactionTimeout(seconds);
  }

  /** The name, which so stands in Narayana's warnings. */
  @Override
  public String toString() {
    return name;
  }
}
