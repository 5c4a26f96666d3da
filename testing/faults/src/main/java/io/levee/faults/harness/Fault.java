package io.levee.faults.harness;

import java.util.Locale;
import java.util.Set;

/** One kind of fault. It has no state, and its {@code toString} is its name. */
public interface Fault<T> {

  /** Ends a fault. */
  public interface Heal {
    /** For a fault that is over when {@link Fault#inject} returns. */
    Heal NONE = () -> {};

    void heal() throws Exception;
  }

  /** A round injects its faults in order, and then heals them in reverse order. */
  Heal inject(Round<? extends T> round) throws Exception;

  /** A machine that lacks one of these leaves the fault out. A topology also reads them. */
  default Set<Need> needs() {
    return Set.of();
  }

  /** A round skips and counts a fault that does not apply. */
  default boolean appliesTo(T topology) {
    return true;
  }

  /** Returns a fault's name on the command line, or that of another constant. */
  static String label(Object fault) {
    return fault.toString().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
