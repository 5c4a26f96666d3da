package io.levee.leveldb.damage;

/**
 * Lets each of several pieces of work have its turn, whatever became of those before it, and tells
 * the first failure at the end: one damaged record keeps nothing else from being done.
 */
public final class FirstFailure {

  private RuntimeException first;

  /** Does {@code work}; keeps what it throws. */
  public void keep(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      keep(e);
    }
  }

  /** Keeps what some work has thrown. */
  public void keep(RuntimeException failure) {
    first = first == null ? failure : first;
  }

  /** Throws what was kept first, if anything was. */
  public void rethrow() {
    if (first != null) {
      throw first;
    }
  }
}
