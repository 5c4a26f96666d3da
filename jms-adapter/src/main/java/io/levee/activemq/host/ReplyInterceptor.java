package io.levee.activemq.host;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.command.Response;

/** Intercepts the replies to a client. It is a proxy, because the interface varies by version. */
public final class ReplyInterceptor {

  private ReplyInterceptor() {}

  /** Returns a view of {@code client} that passes replies to {@code replies} instead. */
  public static Connection of(Connection client, Consumer<Response> replies) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("dispatchAsync") && arguments[0] instanceof Response reply) {
            replies.accept(reply);
            return null;
          }
          try {
            return method.invoke(client, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return (Connection)
        Proxy.newProxyInstance(
            Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, handler);
  }
}
