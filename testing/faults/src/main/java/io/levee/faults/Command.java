package io.levee.faults;

import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Runner;
import io.levee.faults.history.History;
import io.levee.faults.system.Directories;
import io.levee.faults.system.Network;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The entry point of {@code scripts/campaign}. */
public final class Command {
  /** The exit status if all rounds were good. */
  public static final int GOOD = 0;

  /** The exit status if the campaign found a fault. */
  public static final int BAD = 1;

  /**
   * The exit status after bad input or an interrupt, or if this machine cannot run the campaign.
   */
  public static final int CANNOT_RUN = 3;

  private Command() {}

  public static void main(String[] arguments) throws IOException {
    runAndExit(Campaigns.all(), arguments);
  }

  /** For a module that has campaigns of its own. */
  public static void runAndExit(List<Campaign<?>> table, String... arguments) throws IOException {
    Network.enterIfEmpty();
    // On SIGINT or SIGTERM, let the series end their processes and unmount their disks.
    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interruptAndJoin(main)));
    // System.exit would wait for the hook, which waits for this thread.
    Runtime.getRuntime().halt(run(table, List.of(arguments), System.out));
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
  public static int run(List<Campaign<?>> table, List<String> words, PrintStream out) {
    if (words.isEmpty() || words.get(0).equals("--help")) {
      out.printf(
          "Usage: scripts/campaign NAME [OPTION...]. NAME --help lists the options.%n%n  %-22s rounds%n",
          "name");
      table.forEach(out::println);
      // Their libraries are not on this module's class path, so their rows are in other modules.
      out.printf("%nThere are also client-matrix, for real client stacks through broker faults,%n");
      out.println("and spring-service and spring-backlog, for the example Spring service.");
      return GOOD;
    }
    String name = words.get(0);
    try {
      Campaign<?> campaign =
          table.stream()
              .filter(each -> each.name().equals(name))
              .findFirst()
              .orElseThrow(() -> new IllegalArgumentException("There is no campaign " + name));
      if (words.contains("--help")) {
        out.println(campaign.describe() + "\n\n" + new Options(campaign, List.of()).help());
        return GOOD;
      }
      return run(campaign, new Options(campaign, words.subList(1, words.size())), out) ? GOOD : BAD;
    } catch (IllegalArgumentException e) {
      out.println("campaign: " + e.getMessage() + ". See scripts/campaign [NAME] --help.");
    } catch (InterruptedException e) {
      out.println(name + ": interrupted");
    } catch (Exception e) {
      out.println(name + ": cannot run: " + History.describe(e));
    }
    return CANNOT_RUN;
  }

  private static boolean run(Campaign<?> campaign, Options options, PrintStream out)
      throws Exception {
    Path work = Files.createTempDirectory("levee-" + campaign.name() + "-");
    work.toFile().setExecutable(true, false); // a database server runs under its own account
    out.printf(
        "scripts/campaign %s %s, in %s%n",
        campaign.name(), String.join(" ", options.words()), work);
    try {
      return new Runner<>(campaign, options, work, out).run(result -> {});
    } finally {
      if (Directories.children(work).isEmpty()) {
        Files.delete(work);
      }
    }
  }
}
