package io.levee.activemq;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.registry.StoreHandle;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Topic;
import io.levee.store.topic.Topics;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Gives the tests of the subpackages the store behind an adapter. */
public final class AdapterInternals {

  private AdapterInternals() {}

  public static StoreHandle handle(LeveePersistenceAdapter adapter) {
    return adapter.handle();
  }

  /** Until the next start, an asynchronous commit writes nothing and calls {@code commits}. */
  public static void replaceAsyncCommits(
      LeveePersistenceAdapter adapter, Supplier<CompletableFuture<?>> commits)
      throws IOException, ReflectiveOperationException {
    intercept(
        adapter,
        Set.of(StoreTransaction.class, Topics.class, Topic.class),
        (method, call) ->
            Set.of("commitAsync", "appendAsync").contains(method) ? commits.get() : call.call());
  }

  /** Replaces a call of the store, which it may also run. */
  interface Interceptor {
    Object around(String method, Callable<Object> call) throws Exception;
  }

  /** Intercepts the calls of the store and of its results of these types, until it is reopened. */
  static void intercept(
      LeveePersistenceAdapter adapter, Set<Class<?>> types, Interceptor interceptor)
      throws IOException, ReflectiveOperationException {
    StoreGate gate = adapter.handle().gate();
    Field store = StoreGate.class.getDeclaredField("store");
    store.setAccessible(true);
    store.set(gate, proxy(MessageStore.class, gate.unguarded(), types, interceptor));
  }

  private static Object proxy(
      Class<?> type, Object real, Set<Class<?>> types, Interceptor interceptor) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          try {
            Object result =
                interceptor.around(method.getName(), () -> method.invoke(real, arguments));
            Class<?> returned = method.getReturnType();
            return types.contains(returned) ? proxy(returned, result, types, interceptor) : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }
}
