package io.levee.activemq;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.destination.StoreHandle;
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
    StoreGate gate = adapter.handle().gate();
    Field store = StoreGate.class.getDeclaredField("store");
    store.setAccessible(true);
    store.set(gate, intercept(MessageStore.class, gate.unguarded(), commits));
  }

  private static Object intercept(
      Class<?> type, Object real, Supplier<CompletableFuture<?>> commits) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (Set.of("commitAsync", "appendAsync").contains(method.getName())) {
            return commits.get();
          }
          try {
            Object result = method.invoke(real, arguments);
            Class<?> returned = method.getReturnType();
            return Set.of(StoreTransaction.class, Topics.class, Topic.class).contains(returned)
                ? intercept(returned, result, commits)
                : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }
}
