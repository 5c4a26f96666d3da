package io.levee.conformance;

/**
 * How one test ended.
 *
 * @param name its method, with the values that it was run with if it has any
 * @param reason why it failed; may be empty
 */
record TestOutcome(Kind kind, String name, String reason) {

  enum Kind {
    PASSED,
    FAILED,
    /** The class itself leaves it out: it is marked so, or its assumptions do not hold here. */
    SKIPPED
  }

  static TestOutcome parse(String line) {
    String[] parts = line.split("\t", -1);
    return new TestOutcome(Kind.valueOf(parts[0]), parts[1], parts[2]);
  }

  String toLine() {
    return kind + "\t" + name + "\t" + reason;
  }
}
