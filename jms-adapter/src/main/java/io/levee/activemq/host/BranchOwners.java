package io.levee.activemq.host;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.security.SecurityContext;
import org.apache.activemq.store.TransactionRecoveryListener;
import org.apache.activemq.store.TransactionStore;
import org.apache.activemq.transaction.XATransaction;

/**
 * The public methods with which ActiveMQ 6.4.1 and later tie an XA branch to a login. On an older
 * broker, every login may use every branch.
 */
public final class BranchOwners {

  private static final boolean SUPPORTED =
      new MemberLookup()
              .method(TransactionStore.class, "prepare", TransactionId.class, String.class)
          != null;

  private static final MemberLookup LOOKUP = new MemberLookup();
  private static final Method RECOVER =
      LOOKUP.method(
          TransactionRecoveryListener.class,
          "recover",
          XATransactionId.class,
          Message[].class,
          MessageAck[].class,
          String.class);
  private static final Method IS_SCOPED =
      LOOKUP.method(BrokerService.class, "isScopeXaTransactionsByUser");
  private static final Method USER =
      LOOKUP.method(SecurityContext.class, "getAuthenticatedUserName");
  private static final Method IS_OWNED_BY =
      LOOKUP.method(XATransaction.class, "isOwnedBy", String.class);
  private static final Method SET_OWNER =
      LOOKUP.method(XATransaction.class, "setStoredOwner", String.class);

  private BranchOwners() {}

  static void requireAll() throws IOException {
    if (SUPPORTED) {
      LOOKUP.requireAll();
    }
  }

  /** Reports an in-doubt branch to a starting broker. */
  public static void recover(
      TransactionRecoveryListener listener,
      XATransactionId xid,
      Message[] sends,
      MessageAck[] acks,
      Optional<String> owner) {
    if (SUPPORTED && owner.isPresent()) {
      call(RECOVER, listener, xid, sends, acks, owner.get());
    } else {
      listener.recover(xid, sends, acks);
    }
  }

  /** Whether the broker hides the branches of other logins from this connection. */
  public static boolean applyTo(BrokerService broker, ConnectionContext context) {
    return SUPPORTED
        && context != null
        && context.getSecurityContext() != null
        && (boolean) call(IS_SCOPED, broker);
  }

  /** Whether the connection's login may use {@code branch}. Needs {@link #applyTo}. */
  public static boolean owns(ConnectionContext context, XATransaction branch) {
    return (boolean) call(IS_OWNED_BY, branch, call(USER, context.getSecurityContext()));
  }

  /** The same for a branch that only the store has. Only the broker knows an owner's encoding. */
  public static boolean owns(ConnectionContext context, XATransactionId xid, String storedOwner) {
    XATransaction branch = new XATransaction(null, xid, null, null);
    call(SET_OWNER, branch, storedOwner);
    return owns(context, branch);
  }

  private static Object call(Method method, Object target, Object... arguments) {
    try {
      return method.invoke(target, arguments);
    } catch (ReflectiveOperationException e) {
      throw e.getCause() instanceof RuntimeException thrown
          ? thrown
          : new IllegalStateException("Cannot call " + method, e);
    }
  }
}
