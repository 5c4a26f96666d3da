package io.levee.ratis.node;

import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;

/**
 * Saves a follower one thread per append. Ratis 3.3.1 orders its appends in a chain of futures
 * whose steps run on the default executor, which starts a new thread for each task on a machine
 * with up to two processors. A step only passes the append to Ratis's own pool, so it can run in
 * place.
 */
final class FollowerAppends {

  /** Every future that is derived from this one is of this class, too. */
  private static final class InPlace<T> extends CompletableFuture<T> {
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new InPlace<>();
    }

    @Override
    public Executor defaultExecutor() {
      return Runnable::run;
    }
  }

  private FollowerAppends() {}

  /** Call before the server starts, while the chain is empty. */
  static void runInPlace(RaftServer.Division division) {
    CompletableFuture<Void> start = new InPlace<>();
    start.complete(null);
    chain(division).set(start);
  }

  /** Returns Ratis's reference to the last future of the chain. */
  @SuppressWarnings("unchecked")
  static AtomicReference<CompletableFuture<Void>> chain(RaftServer.Division division) {
    try {
      return (AtomicReference<CompletableFuture<Void>>)
          read(read(division, "appendLogTermIndices"), "future");
    } catch (ReflectiveOperationException e) {
      throw NodeErrors.refusal(
          "This version of Ratis is not supported (%s). Use the one that Levee ships with."
              .formatted(e));
    }
  }

  private static Object read(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
