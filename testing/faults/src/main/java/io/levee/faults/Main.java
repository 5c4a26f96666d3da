package io.levee.faults;

import io.levee.faults.store.Campaign;
import io.levee.faults.store.Testbed;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/**
 * The entry point of the campaign scripts. The first word names the script, except for {@code
 * scripts/fault-campaign}.
 */
public final class Main {

  /** The exit status if all rounds were good. */
  public static final int GOOD = 0;

  /** The exit status if a campaign found a fault. */
  public static final int BAD = 1;

  static final int CANNOT_BE_TRIED = 3;

  /** By class name, because they need the broker's jars and the store campaigns do not. */
  private static final Map<String, String> BROKER_COMMANDS =
      Map.of("shared-storage", "shared.SharedStorageCommand");

  private Main() {}

  public static void main(String[] args) {
    List<String> words = List.of(args);
    if (isBrokerCommand(words)) {
      System.exit(run(words, System.out, System.err));
    }
    // On SIGINT or SIGTERM, let the campaigns end their processes and unmount.
    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interruptAndJoin(main)));
    // System.exit would wait for the hook, which waits for this thread.
    Runtime.getRuntime().halt(run(words, System.out, System.err));
  }

  private static boolean isBrokerCommand(List<String> words) {
    return !words.isEmpty() && BROKER_COMMANDS.containsKey(words.get(0));
  }

  private static void interruptAndJoin(Thread thread) {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs a command line and returns the exit status. */
  public static int run(List<String> words, PrintStream out, PrintStream err) {
    boolean named = isBrokerCommand(words);
    String script = named ? words.get(0) : "fault-campaign";
    try {
      CampaignCommand command =
          named ? load(BROKER_COMMANDS.get(script), CampaignCommand.class) : new StoreCommand();
      try {
        command.parse(words.subList(named ? 1 : 0, words.size()));
      } catch (IllegalArgumentException | IOException e) {
        command.printUsage(e.getMessage(), out, err);
        return CANNOT_BE_TRIED;
      }
      return command.run(out, err);
    } catch (IOException | InterruptedException | RuntimeException e) {
      err.println(script + ": cannot run: " + e);
      return CANNOT_BE_TRIED;
    }
  }

  /** Creates an instance of a class in a subpackage, which this package must not depend on. */
  static <T> T load(String name, Class<T> type) {
    try {
      return Class.forName("io.levee.faults." + name)
          .asSubclass(type)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException | LinkageError e) {
      throw new IllegalStateException(name + " needs all dependencies of testing/faults: " + e, e);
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
