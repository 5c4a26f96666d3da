package io.levee.store;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Prints the stack trace of another throwable, with its messages escaped. */
final class PlainTrace extends Throwable {

  private static final long serialVersionUID = 1L;

  private PlainTrace(Throwable original) {
    super(PlainText.of(original.toString()));
    setStackTrace(original.getStackTrace());
  }

  /** Keeps a harmless {@code failure} as it is, because log appenders may use its type. */
  static Throwable of(Throwable failure) {
    return isPlain(failure, Collections.newSetFromMap(new IdentityHashMap<>()))
        ? failure
        : copy(failure, new IdentityHashMap<>());
  }

  private static boolean isPlain(Throwable failure, Set<Throwable> seen) {
    return !seen.add(failure)
        || (PlainText.of(failure.toString()).equals(failure.toString())
            && Stream.concat(
                    Stream.ofNullable(failure.getCause()), Stream.of(failure.getSuppressed()))
                .allMatch(each -> isPlain(each, seen)));
  }

  /** Causes can form a cycle. */
  private static Throwable copy(Throwable original, Map<Throwable, Throwable> copies) {
    Throwable copy = copies.get(original);
    if (copy == null) {
      copy = new PlainTrace(original);
      copies.put(original, copy);
      if (original.getCause() != null) {
        copy.initCause(copy(original.getCause(), copies));
      }
      for (Throwable each : original.getSuppressed()) {
        copy.addSuppressed(copy(each, copies));
      }
    }
    return copy;
  }

  @Override
  @SuppressWarnings("OverrideThrowableToString") // the message begins with the original's class
  public String toString() {
    return getMessage();
  }
}
