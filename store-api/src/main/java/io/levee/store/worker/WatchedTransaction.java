package io.levee.store.worker;

import io.levee.store.Content;
import io.levee.store.Message;
import io.levee.store.StoreTransaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;

/**
 * Reports the streamed bodies that are passed to a transaction. As a proxy, it covers every
 * operation that takes a {@link Message}.
 */
final class WatchedTransaction implements InvocationHandler {

  private static final Class<?>[] TYPES = {StoreTransaction.class};

  private final StoreTransaction transaction;
  private final Consumer<Content> bodies;

  private WatchedTransaction(StoreTransaction transaction, Consumer<Content> bodies) {
    this.transaction = transaction;
    this.bodies = bodies;
  }

  static StoreTransaction of(StoreTransaction transaction, Consumer<Content> bodies) {
    return (StoreTransaction)
        Proxy.newProxyInstance(
            TYPES[0].getClassLoader(), TYPES, new WatchedTransaction(transaction, bodies));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getDeclaringClass() == Object.class && method.getName().equals("equals")) {
      return proxy == arguments[0];
    }
    for (int index = 0; arguments != null && index < arguments.length; index++) {
      if (arguments[index] instanceof Message message && message.body() instanceof Content body) {
        bodies.accept(body);
      }
    }
    try {
      return method.invoke(transaction, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
