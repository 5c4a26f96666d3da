package io.levee.faults;

import io.levee.faults.system.Directories;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The options and the output of one campaign script. {@link Main} runs it. */
public interface CampaignCommand {

  /** A run that keeps its logs and data in one directory. */
  interface Trial {
    /** Returns whether the run was good. */
    boolean run(Path directory) throws Exception;
  }

  /**
   * Reads the words with a {@link CommandLine}.
   *
   * @throws IllegalArgumentException if they are wrong
   * @throws IOException if this machine cannot run what they select
   */
  void parse(List<String> words) throws IOException;

  /** Reports a problem that {@link #parse} has found. */
  void printUsage(String problem, PrintStream out, PrintStream err);

  /** Runs the campaigns and returns an exit status of {@link Main}. */
  int run(PrintStream out, PrintStream err) throws IOException, InterruptedException;

  /** Runs {@code trial} in a new directory, and deletes that after a good run unless kept. */
  static boolean runInDirectory(
      String prefix, String name, boolean keep, PrintStream out, PrintStream err, Trial trial)
      throws IOException {
    Path directory = Files.createTempDirectory(prefix + name + "-");
    boolean good;
    try {
      good = trial.run(directory);
    } catch (Exception | AssertionError e) {
      e.printStackTrace(err);
      out.println(name + ": FAILED. The logs and data are in " + directory);
      return false;
    }
    if (good && !keep) {
      Directories.delete(directory);
    }
    return good;
  }
}
