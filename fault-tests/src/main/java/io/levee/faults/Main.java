package io.levee.faults;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The entry point of {@code scripts/fault-campaign}. */
public final class Main {

  /** The exit status if all rounds were good. */
  public static final int GOOD = 0;

  static final int BAD = 1;
  static final int CANNOT_BE_TRIED = 3;

  private static final String USAGE =
      "Usage: fault-campaign [--seed N] [--jobs N] [--index NAME] [--baseline DIR] [--keep DIR]"
          + " [--round N] (all | kill | worker-kill | power-cut | io-error | damage | repair"
          + " | disk-full | backup)[=ROUNDS]...";

  private Main() {}

  public static void main(String[] args) {
    // On SIGINT or SIGTERM, let the campaigns end their processes and unmount.
    Thread main = Thread.currentThread();
    Thread hook = new Thread(() -> interruptAndJoin(main));
    Runtime.getRuntime().addShutdownHook(hook);
    int status;
    try {
      status = run(List.of(args), System.out);
    } catch (IOException | InterruptedException | RuntimeException e) {
      System.err.println("fault-campaign: cannot run: " + e);
      status = CANNOT_BE_TRIED;
    }
    // System.exit would wait for the hook, which waits for this thread.
    Runtime.getRuntime().halt(status);
  }

  private static void interruptAndJoin(Thread thread) {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static int run(List<String> words, PrintStream out) throws IOException, InterruptedException {
    Arguments arguments;
    try {
      arguments = Arguments.parse(words);
    } catch (IllegalArgumentException e) {
      out.println(e.getMessage() + "\n" + USAGE);
      return CANNOT_BE_TRIED;
    }
    // The repair campaign creates its stores in this process.
    arguments.index().ifPresent(index -> System.setProperty("levee.index", index.id()));
    out.println("seed " + arguments.seed());
    Path work = Files.createTempDirectory("levee-faults-");
    try (Testbed testbed =
        new Testbed(
            arguments.checkout().isEmpty()
                ? Testbed.ownClassPath()
                : Testbed.classPath(
                    arguments.checkout().get().resolve("fault-tests/target/lib"), ".*"),
            work,
            arguments.baseline(),
            arguments.fixtures(),
            arguments.index())) {
      return runCampaigns(testbed, arguments, out);
    } finally {
      Directories.delete(work);
    }
  }

  /** Returns the exit status. A bad round outweighs a campaign that could not be tried. */
  public static int runCampaigns(Testbed testbed, Arguments arguments, PrintStream out)
      throws InterruptedException {
    boolean bad = false;
    boolean incomplete = false;
    for (Arguments.Selection selection : arguments.selections()) {
      Campaign campaign = selection.campaign();
      CampaignRun run = new CampaignRun(testbed, arguments, campaign, selection.rounds(), out);
      try {
        campaign.checkPrerequisites();
        run.run();
      } catch (IOException e) {
        out.println(campaign.name() + ": cannot run: " + e.getMessage());
        incomplete = true;
      }
      bad |= run.hasBadRounds();
    }
    if (bad) {
      return BAD;
    }
    return incomplete ? CANNOT_BE_TRIED : GOOD;
  }
}
