package io.levee.perf;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** A scenario that repeats its command line in a child JVM with a limited heap. */
abstract class SmallHeapScenario extends Scenario {
  @Option(names = "--heap", description = "Maximum heap of the child JVM.", defaultValue = "256m")
  private String heap;

  @Option(names = "--here", description = "Measures in this JVM instead of a child JVM.")
  private boolean here;

  @Override
  public final Integer call() throws Exception {
    if (here) {
      return super.call();
    }
    Workplace.below(directory()).close(); // an unusable --dir is a failure, not a missed limit
    List<String> arguments = new ArrayList<>(commandLine());
    arguments.add(1, "--here");
    return runInChild(heap, arguments) == 0 ? 0 : NOT_HELD;
  }
}
