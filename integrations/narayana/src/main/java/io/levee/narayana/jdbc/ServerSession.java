package io.levee.narayana.jdbc;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.Xid;

/** What a connection has learned about its server, at one moment. */
public final class ServerSession {

  /**
   * Identifies a session on its server.
   *
   * @param token keeps a reused id from matching
   * @param direct false if a proxy may give the session to another client
   */
  record Handle(long id, String token, boolean direct) {}

  private final long createdNanos = System.nanoTime();
  private final XaDialect dialect;
  private final Location location;
  private final String loggedPrefix;
  private final boolean replica;
  private final boolean readOnly;
  private final long replayedMillis;
  private final Optional<String> cannotPrepare;
  private final Optional<Handle> handle;
  private final IdleTimer.Limits idleLimits;

  /**
   * @param replica whether the server may lag behind another, and cannot complete its branches
   * @param replayedMillis the time of the last commit that the server has replayed, or 0
   */
  ServerSession(
      XaDialect dialect,
      Location location,
      boolean replica,
      boolean readOnly,
      long replayedMillis,
      Optional<String> cannotPrepare,
      Optional<Handle> handle,
      IdleTimer.Limits idleLimits) {
    this.dialect = dialect;
    this.location = location;
    this.loggedPrefix = location.prefix();
    this.replica = replica;
    this.readOnly = readOnly;
    this.replayedMillis = replayedMillis;
    this.cannotPrepare = cannotPrepare;
    this.handle = handle;
    this.idleLimits = idleLimits;
  }

  public Location location() {
    return location;
  }

  /** Returns why the server cannot prepare any branch, and what to do. */
  public Optional<String> cannotPrepare() {
    return cannotPrepare;
  }

  public boolean isReplica() {
    return replica;
  }

  /** Returns whether a commit of another session's branch can succeed without any effect. */
  public boolean mayConfirmFalsely() {
    return dialect == XaDialect.MARIADB;
  }

  public boolean isSameServer(Location other) {
    return !location.instance().isEmpty() && location.instance().equals(other.instance());
  }

  /** Returns whether this is the server of {@code other}, or has taken over its address. */
  public boolean isAt(Location other) {
    return isSameServer(other)
        || (!replica && !mayMove() && location.address().equals(other.address()));
  }

  /** Returns whether the URL lets the driver reconnect to another server without an error. */
  boolean mayMove() {
    return dialect == XaDialect.MARIADB && !location.address().matches("jdbc:\\w+://[^,]*");
  }

  /**
   * Returns whether a branch that was prepared at {@code other} has ended if this session does not
   * list it. After a failover, the address is the same, or the server has replayed commits from
   * after the branch began. An older copy of the database has neither.
   */
  public boolean covers(Location other) {
    if (isSameServer(other)) {
      return true;
    }
    if (replica) {
      return false;
    }
    boolean sameAddress = isAt(other);
    if (dialect == XaDialect.OTHER) {
      return sameAddress && location.user().equals(other.user());
    }
    if (location.system().isEmpty() || other.system().isEmpty()) {
      return sameAddress;
    }
    return location.system().equals(other.system())
        && (sameAddress || replayedMillis >= other.serverMillis());
  }

  /** Returns the SQL that ends a prepared branch with {@code COMMIT} or {@code ROLLBACK}. */
  public Optional<String> completion(String verb, Xid xid) {
    return dialect.completion(verb, xid);
  }

  /** Returns the {@link Location} of a branch that begins now, in its logged form. */
  String logged() {
    long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - createdNanos);
    return loggedPrefix + (location.serverMillis() == 0 ? 0 : location.serverMillis() + age);
  }

  XaDialect dialect() {
    return dialect;
  }

  boolean isReadOnly() {
    return readOnly;
  }

  Optional<Handle> handle() {
    return handle;
  }

  IdleTimer.Limits idleLimits() {
    return idleLimits;
  }

  long createdNanos() {
    return createdNanos;
  }
}
