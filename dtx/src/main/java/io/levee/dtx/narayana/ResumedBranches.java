package io.levee.dtx.narayana;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Finds the branches of one connection that have lost their first part. ActiveMQ's {@code
 * failover:} client replays a branch only from its last start, and does not wait for the broker to
 * confirm that start. If the broker dies just then, only the client knows. Thread-safe.
 *
 * <p>A failover after {@link #close} is safe: the broker has confirmed the branch's end, and so has
 * stored that it was resumed.
 */
final class ResumedBranches {

  private enum State {
    STARTED,
    RESUMED,
    TORN
  }

  /** A branch that another connection began is completed there, and the broker has fenced it. */
  private final Map<String, State> begunHere = new ConcurrentHashMap<>();

  private boolean listening;

  /** Call before the client sends the start, so that no later failover is missed. */
  void starting(XAResource session, Xid xid, int flags) throws XAException {
    if (flags != XAResource.TMNOFLAGS && begunHere.containsKey(key(xid))) {
      listenOnce(session);
      begunHere.replace(key(xid), State.STARTED, State.RESUMED);
    }
  }

  void started(Xid xid, int flags) {
    if (flags == XAResource.TMNOFLAGS) {
      begunHere.put(key(xid), State.STARTED);
    }
  }

  /** Stops tracking the branch, and returns whether it has lost its first part. */
  boolean close(Xid xid) {
    return begunHere.remove(key(xid)) == State.TORN;
  }

  /** The client reports this before it reconnects. */
  private void interrupted() {
    begunHere.replaceAll((branch, state) -> state == State.RESUMED ? State.TORN : state);
  }

  /** Uses reflection, because this module does not depend on ActiveMQ. */
  private synchronized void listenOnce(XAResource session) throws XAException {
    if (listening) {
      return;
    }
    try {
      Optional<Method> getConnection = method(session, "getConnection");
      Object connection = getConnection.isPresent() ? getConnection.get().invoke(session) : session;
      Optional<Method> add = method(connection, "addTransportListener");
      if (add.isPresent()) { // not if the factory is another provider's
        add.get().invoke(connection, listener(add.get().getParameterTypes()[0]));
      }
    } catch (ReflectiveOperationException e) {
      XAException failure =
          new XAException(
              "Cannot watch %s for failovers. Wrap ActiveMQ's own XAConnectionFactory."
                  .formatted(session));
      failure.errorCode = XAException.XAER_RMERR;
      failure.initCause(e);
      throw failure;
    }
    listening = true;
  }

  private static Optional<Method> method(Object target, String name) {
    return Arrays.stream(target.getClass().getMethods())
        .filter(method -> method.getName().equals(name))
        .findAny();
  }

  @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
  private Object listener(Class<?> type) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "equals" -> proxy == arguments[0];
              case "hashCode", "toString" -> method.invoke(this);
              case "transportInterupted" -> { // ActiveMQ's spelling
                interrupted();
                yield null;
              }
              default -> null;
            };
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }

  /** An {@link Xid} need not implement {@code equals}. The resource reports a null one. */
  private static String key(Xid xid) {
    HexFormat hex = HexFormat.of();
    return xid == null
        ? ""
        : xid.getFormatId()
            + ":"
            + hex.formatHex(xid.getGlobalTransactionId())
            + ":"
            + hex.formatHex(xid.getBranchQualifier());
  }
}
