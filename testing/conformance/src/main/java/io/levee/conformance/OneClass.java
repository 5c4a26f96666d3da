package io.levee.conformance;

import io.levee.conformance.agent.StandIns;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.manipulation.Filter;

/** The process of one test class: runs it, and has each outcome written as soon as it is known. */
final class OneClass {

  private OneClass() {}

  /** Takes the file for the outcomes, the class, and the tests that are left out. */
  public static void main(String[] args) throws Exception {
    try (PrintStream out = new PrintStream(args[0], StandardCharsets.UTF_8)) {
      OutcomeWriter writer = new OutcomeWriter(out);
      Runtime.getRuntime().addShutdownHook(new Thread(writer::breakOff));
      JUnitCore junit = new JUnitCore();
      junit.addListener(writer);
      Request all = Request.aClass(Class.forName(args[1]));
      junit.run(args.length == 2 ? all : all.filterWith(allBut(Set.of(tests(args)))));
      writer.end(StandIns.timesOpened());
    }
    // Brokers leave threads behind.
    Runtime.getRuntime().halt(0);
  }

  private static String[] tests(String[] args) {
    return Arrays.copyOfRange(args, 2, args.length);
  }

  /** Leaves out methods, and methods with the values that they are run with. */
  private static Filter allBut(Set<String> tests) {
    return new Filter() {
      @Override
      public boolean shouldRun(Description test) {
        return test.isSuite()
            || (!tests.contains(OutcomeWriter.method(test))
                && !tests.contains(OutcomeWriter.name(test)));
      }

      @Override
      public String describe() {
        return "all but " + tests;
      }
    };
  }
}
