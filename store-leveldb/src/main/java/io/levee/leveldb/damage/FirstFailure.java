package io.levee.leveldb.damage;

import java.util.function.Consumer;

/**
 * Runs several tasks even if some fail, and throws the first failure at the end. So one damaged
 * record does not block unrelated work.
 */
public final class FirstFailure {

  private RuntimeException first;

  /** Runs {@code work} for every item, and then throws the first failure. */
  public static <T> void forEach(Iterable<T> items, Consumer<T> work) {
    FirstFailure failure = new FirstFailure();
    for (T item : items) {
      failure.keep(() -> work.accept(item));
    }
    failure.rethrow();
  }

  /** Runs {@code work}, and records its failure. */
  public void keep(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      keep(e);
    }
  }

  /** Records a failure, unless there was an earlier one. */
  public void keep(RuntimeException failure) {
    first = first == null ? failure : first;
  }

  /** Throws the first failure, if there was one. */
  public void rethrow() {
    if (first != null) {
      throw first;
    }
  }
}
