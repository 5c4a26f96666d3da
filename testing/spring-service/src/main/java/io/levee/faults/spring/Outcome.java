package io.levee.faults.spring;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a case has left in the database, and its exceptions with their causes or its dead letter.
 */
record Outcome(String rows, List<String> errors) {

  static Outcome of(String rows, Throwable failure) {
    return new Outcome(
        rows,
        Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
            .map(Throwable::toString)
            .toList());
  }

  /** A caller must get the same exception class. A dead letter must name the same root cause. */
  boolean matches(Outcome plain, Control.Mode mode) {
    if (!rows.equals(plain.rows) || errors.isEmpty() != plain.errors.isEmpty()) {
      return false;
    }
    return errors.isEmpty()
        || (mode == Control.Mode.JOB
            ? mentions(plain.errorClass(plain.errors.size() - 1))
            : errorClass(0).equals(plain.errorClass(0)));
  }

  boolean mentions(String text) {
    return errors.stream().anyMatch(error -> error.contains(text));
  }

  private String errorClass(int index) {
    return errors.get(index).split(":", 2)[0];
  }

  String summary() {
    return errors.isEmpty() ? rows : rows + ", " + errorClass(0).replaceAll(".*\\.", "");
  }
}
