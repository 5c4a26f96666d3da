package io.levee.conformance;

import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.junit.runner.Description;
import org.junit.runner.notification.Failure;
import org.junit.runner.notification.RunListener;

/**
 * Writes a line for each test when it ends, and one for the end of the class, as {@link
 * ClassResult} reads them. A class that is stopped leaves what it had.
 */
final class OutcomeWriter extends RunListener {

  private final PrintStream out;
  private final Instant begin = Instant.now();
  private final Set<Description> told = new HashSet<>();
  private boolean brokenOff;

  OutcomeWriter(PrintStream out) {
    this.out = out;
  }

  /** The method of a test; those of JUnit 3 append the values that a combination was run with. */
  static String method(Description test) {
    String name = test.getMethodName();
    return name == null ? test.getDisplayName() : method(name);
  }

  static String method(String name) {
    return name.split("[ \\[{]", 2)[0];
  }

  @Override
  public synchronized void testFailure(Failure failure) {
    failure.getException().printStackTrace();
    write(
        TestOutcome.Kind.FAILED, failure.getDescription(), String.valueOf(failure.getException()));
  }

  @Override
  public synchronized void testAssumptionFailure(Failure failure) {
    write(TestOutcome.Kind.SKIPPED, failure.getDescription(), failure.getMessage());
  }

  @Override
  public synchronized void testIgnored(Description test) {
    write(TestOutcome.Kind.SKIPPED, test, "");
  }

  @Override
  public synchronized void testFinished(Description test) {
    if (!told.remove(test)) {
      write(TestOutcome.Kind.PASSED, test, "");
    }
  }

  private void write(TestOutcome.Kind kind, Description test, String reason) {
    if (kind != TestOutcome.Kind.PASSED) {
      told.add(test);
    }
    if (brokenOff) {
      return;
    }
    out.println(new TestOutcome(kind, name(test), oneLine(String.valueOf(reason))).toLine());
    out.flush();
  }

  /** The same on every store, also where the values name an adapter and its directory. */
  static String name(Description test) {
    String name = test.getMethodName() == null ? test.getDisplayName() : test.getMethodName();
    return oneLine(name.replaceAll("(PersistenceAdapter)\\[[^]]*]", "$1"));
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\s+", " ").strip();
  }

  /** The process is being ended, and brokers with it: what tests say from now on means nothing. */
  synchronized void breakOff() {
    brokenOff = true;
  }

  synchronized void end(int storesOpened) {
    if (brokenOff) {
      return;
    }
    long seconds = Duration.between(begin, Instant.now()).toSeconds();
    out.println(ClassResult.end(storesOpened, seconds));
  }
}
