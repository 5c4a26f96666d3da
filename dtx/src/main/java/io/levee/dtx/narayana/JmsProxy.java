package io.levee.dtx.narayana;

import jakarta.jms.IllegalStateException;
import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XAJMSContext;
import jakarta.jms.XASession;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Forwards calls to a JMS object, and connects its sessions' sends with their resources. */
final class JmsProxy implements InvocationHandler {

  private final String name;
  private final Object target;

  private final ResumedBranches resumed;

  /** Null for a connection. */
  private final Supplier<SessionResource> resource;

  private JmsProxy(
      String name, Object target, ResumedBranches resumed, Supplier<SessionResource> resource) {
    this.name = name;
    this.resumed = resumed;
    this.target = target;
    this.resource = resource;
  }

  static XAConnection of(String name, XAConnection connection) {
    return (XAConnection) wrap(name, connection, new ResumedBranches(), null);
  }

  /** A context opens its session on first use, and accepts a client id only before that. */
  static XAJMSContext of(String name, XAJMSContext context) {
    AtomicReference<SessionResource> resource = new AtomicReference<>();
    ResumedBranches resumed = new ResumedBranches();
    return (XAJMSContext)
        wrap(
            name,
            context,
            resumed,
            () ->
                resource.updateAndGet(known ->
                    known != null
                        ? known
                        : new SessionResource(name, context.getXAResource(), resumed, false)));
  }

  private static Object wrap(
      String name, Object target, ResumedBranches resumed, Supplier<SessionResource> resource) {
    Class<?>[] interfaces =
        interfacesOf(target.getClass())
            .filter(type -> type.getPackageName().equals(Session.class.getPackageName()))
            .distinct()
            .toArray(Class<?>[]::new);
    return Proxy.newProxyInstance(
        Session.class.getClassLoader(), interfaces, new JmsProxy(name, target, resumed, resource));
  }

  private static Stream<Class<?>> interfacesOf(Class<?> type) {
    return Stream.concat(
            Arrays.stream(type.getInterfaces()), Stream.ofNullable(type.getSuperclass()))
        .flatMap(parent -> Stream.concat(Stream.of(parent), interfacesOf(parent)))
        .filter(Class::isInterface);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    Object result =
        switch (method.getName()) {
          case "equals" -> proxy == arguments[0];
          case "getXAResource" -> resource.get();
          case "send", "publish" -> send(method, arguments);
          default -> call(method, arguments);
        };
    if (result == target) {
      return proxy; // the setters of a JMSProducer, and the session of an XASession
    }
    if (target instanceof XAConnection && result instanceof XASession session) {
      boolean sendsOutside = session.getAcknowledgeMode() != Session.SESSION_TRANSACTED;
      SessionResource own =
          new SessionResource(name, session.getXAResource(), resumed, sendsOutside);
      return wrap(name, session, resumed, () -> own);
    }
    return switch (method.getName()) {
      case "getSession", "getQueueSession", "getTopicSession", "getContext" ->
          wrap(name, result, resumed, resource);
      case "createProducer", "createSender", "createPublisher" ->
          wrap(name, result, resumed, resource);
      default -> result;
    };
  }

  private Object send(Method method, Object[] arguments) throws Throwable {
    SessionResource session = resource.get();
    if (!session.beginSend()) {
      String message =
          ("The session on %s is not enlisted in a transaction, which may have timed out. The"
                  + " message was not sent. Retry the work in a new transaction. To send without"
                  + " one, use a factory without XA, or add jms.xaAckMode=1 to the URL.")
              .formatted(name);
      throw target instanceof JMSProducer
          ? new IllegalStateRuntimeException(message)
          : new IllegalStateException(message);
    }
    try {
      return call(method, arguments);
    } finally {
      session.endSend();
    }
  }

  private Object call(Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
