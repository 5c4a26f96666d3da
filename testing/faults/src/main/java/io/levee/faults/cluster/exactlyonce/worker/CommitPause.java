package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.faults.cluster.exactlyonce.database.ExternalServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;

/**
 * Pauses one job in its two-phase commit, so that the campaign can aim a fault there. It changes no
 * call to the driver and no result.
 */
public final class CommitPause {

  /** Where the job pauses. */
  public enum Point {
    /** The database has prepared, and no decision is logged. */
    PREPARED,
    /** The decision is logged, and the database has not heard of it. */
    DECIDED,
    /** The database has committed, and the decision is still in the log. */
    COMMITTED
  }

  /** Selects a job by whether it has locked the shared row. */
  public record Aim(Point point, boolean sharedRow) {}

  private record Candidate(Aim aim, long session) {}

  private static final ThreadLocal<Candidate> CANDIDATE = new ThreadLocal<>();

  private final AtomicReference<Aim> armed = new AtomicReference<>();
  private final Semaphore resumed = new Semaphore(0);
  private final LongConsumer paused;

  /** Tells {@code paused} the database session of each job that pauses. */
  CommitPause(LongConsumer paused) {
    this.paused = paused;
  }

  void arm(Aim aim) {
    armed.set(aim);
  }

  void resume() {
    resumed.release();
  }

  /** Offers the job that this thread is running. */
  void offer(Connection connection, boolean sharedRow) throws SQLException {
    CANDIDATE.remove();
    Aim aim = armed.get();
    if (aim != null && aim.sharedRow() == sharedRow) {
      CANDIDATE.set(new Candidate(aim, ExternalServer.sessionOf(connection)));
    }
  }

  /** Returns a data source that calls the one that {@code driver} supplies at the time. */
  XADataSource wrap(Supplier<XADataSource> driver) {
    return proxy(XADataSource.class, driver);
  }

  private <T> T proxy(Class<T> type, Supplier<? extends T> target) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "equals" -> isSame(proxy, arguments[0]);
              case "hashCode" -> System.identityHashCode(proxy);
              default -> call(target.get(), method, arguments);
            };
    return type.cast(
        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, handler));
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(Object proxy, Object other) {
    return proxy == other;
  }

  private Object call(Object target, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("commit")) {
      reach(Point.DECIDED);
    }
    Object result;
    try {
      result = method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
    switch (method.getName()) {
      case "getXAConnection" -> {
        return proxy(XAConnection.class, () -> (XAConnection) result);
      }
      case "getXAResource" -> {
        return proxy(XAResource.class, () -> (XAResource) result);
      }
      case "prepare" -> reach(Point.PREPARED);
      case "commit" -> reach(Point.COMMITTED);
      default -> {}
    }
    return result;
  }

  private void reach(Point point) {
    Candidate job = CANDIDATE.get();
    if (job != null && job.aim().point() == point && armed.compareAndSet(job.aim(), null)) {
      paused.accept(job.session());
      resumed.acquireUninterruptibly();
    }
  }
}
