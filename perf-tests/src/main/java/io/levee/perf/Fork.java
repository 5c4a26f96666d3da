package io.levee.perf;

import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.util.List;

/** This command in a process of its own, with a heap of its own. */
final class Fork {

  private Fork() {}

  /** Runs it, with what it prints between what we print, and answers how it ended. */
  static int run(String heap, List<String> arguments) throws IOException, InterruptedException {
    Launcher launcher = Launcher.java(List.of("-Xmx" + heap), Main.class);
    return launcher.arguments(arguments).inheritIo().start().waitFor();
  }
}
