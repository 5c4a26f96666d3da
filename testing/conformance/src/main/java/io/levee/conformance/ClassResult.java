package io.levee.conformance;

import io.levee.conformance.TestOutcome.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What a test class did on one store.
 *
 * @param tests in the order in which they ended
 * @param ended whether the class came to its end; otherwise it was stopped or its process died
 * @param storesOpened how often a broker of it opened a Levee store
 * @param seconds how long it took; 0 when it did not end
 */
record ClassResult(List<TestOutcome> tests, boolean ended, int storesOpened, long seconds) {

  private static final String END = "END";

  static String end(int storesOpened, long seconds) {
    return END + "\t" + storesOpened + "\t" + seconds;
  }

  /** Reads what {@link OutcomeWriter} wrote. */
  static ClassResult read(Path file) throws IOException {
    List<TestOutcome> tests = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      String[] parts = line.split("\t", -1);
      if (parts[0].equals(END)) {
        return new ClassResult(tests, true, Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
      }
      tests.add(TestOutcome.parse(line));
    }
    return new ClassResult(tests, false, 0, 0);
  }

  /** The same without tests that are left out since it was run. */
  ClassResult without(Set<String> leftOut) {
    List<TestOutcome> kept =
        tests.stream()
            .filter(test -> !leftOut.contains(test.name()))
            .filter(test -> !leftOut.contains(OutcomeWriter.method(test.name())))
            .toList();
    return new ClassResult(kept, ended, storesOpened, seconds);
  }

  long count(Kind kind) {
    return tests.stream().filter(test -> test.kind() == kind).count();
  }

  /** The tests that did not pass; and the class itself when it has no tests or did not end. */
  List<TestOutcome> failures() {
    List<TestOutcome> failures = new ArrayList<>();
    tests.stream().filter(test -> test.kind() == Kind.FAILED).forEach(failures::add);
    if (!ended) {
      failures.add(new TestOutcome(Kind.FAILED, "(class)", "timed out or its JVM exited"));
    } else if (tests.isEmpty()) {
      failures.add(new TestOutcome(Kind.FAILED, "(class)", "has no tests"));
    }
    return failures;
  }
}
