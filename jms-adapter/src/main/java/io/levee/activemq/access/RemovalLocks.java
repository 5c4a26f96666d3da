package io.levee.activemq.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Orders the removal of a destination or durable subscription against the work that names it. Each
 * piece of work runs wholly before the removal or wholly after it. Thread-safe.
 *
 * <p>Work takes all of its names at once, and a waiting removal holds back new work. Work must
 * therefore not nest, and must wait for nothing but the store. Removals do not exclude each other.
 */
public final class RemovalLocks {

  /** What runs under a lock. */
  public interface Step<T, E extends Exception> {
    T run() throws E;
  }

  /** Not a record, because claims are compared by identity. */
  private static final class Claim {
    final Set<?> names;
    final boolean prepares;

    Claim(Set<?> names, boolean prepares) {
      this.names = names;
      this.prepares = prepares;
    }
  }

  private record Removal(Object name, boolean inStore) {
    boolean excludes(Claim claim) {
      return (inStore || claim.prepares) && claim.names.contains(name);
    }
  }

  private final List<Claim> claims = new ArrayList<>();
  private final List<Removal> removals = new ArrayList<>();

  /**
   * Runs a read or write of the store.
   *
   * @param names destinations and names of subscriptions; must not change during the step
   * @param prepares whether the step may prepare a branch, which forbids a later removal
   */
  public <T, E extends Exception> T using(Set<?> names, boolean prepares, Step<T, E> step)
      throws E {
    Claim claim = new Claim(names, prepares);
    try {
      synchronized (this) {
        if (!removals.isEmpty()) {
          awaitNot(() -> removals.stream().anyMatch(removal -> removal.excludes(claim)));
        }
        claims.add(claim);
      }
      return step.run();
    } finally {
      synchronized (this) {
        claims.remove(claim);
        notifyAll();
      }
    }
  }

  /** Runs the store's part of a removal, while nothing else uses {@code name}. */
  public <T, E extends Exception> T removingFromStore(Object name, Step<T, E> step) throws E {
    return removing(new Removal(name, true), step);
  }

  /**
   * Runs the broker's whole removal, which it cannot undo, while no branch that uses {@code name}
   * is prepared. Other work goes on, because the removal needs the broker's locks.
   */
  public <T, E extends Exception> T removingFromBroker(Object name, Step<T, E> step) throws E {
    return removing(new Removal(name, false), step);
  }

  private <T, E extends Exception> T removing(Removal removal, Step<T, E> step) throws E {
    synchronized (this) {
      removals.add(removal);
    }
    try {
      awaitNot(() -> claims.stream().anyMatch(removal::excludes));
      return step.run();
    } finally {
      synchronized (this) {
        removals.remove(removal);
        notifyAll();
      }
    }
  }

  /** Waits through interrupts, like the writes themselves. */
  private synchronized void awaitNot(BooleanSupplier blocked) {
    boolean interrupted = false;
    while (blocked.getAsBoolean()) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
