package io.levee.faults.store;

import java.util.List;

/** A difference between what a store holds and what it must hold. */
public record Violation(Kind kind, String name) {

  public enum Kind {
    /** An entry is missing, or has an older value. */
    LOST,
    /** An entry is there although it was consumed, or its transaction did not take effect. */
    RESURRECTED,
    /** An entry has bytes that were never written for it. */
    ALTERED,
    /** An entry was read twice. */
    DUPLICATED
  }

  public static String describe(List<Violation> violations) {
    return violations.size() + " wrong entries: " + violations.stream().limit(5).toList();
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
