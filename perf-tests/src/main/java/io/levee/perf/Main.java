package io.levee.perf;

import java.io.IOException;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParseResult;

/** The command {@code levee perf}: contests between stores, and scenarios of the store alone. */
@Command(
    name = "levee perf",
    description = "Benchmarks Levee, alone and against other stores and brokers.",
    mixinStandardHelpOptions = true,
    subcommands = {
      ListCommand.class,
      RunCommand.class,
      ReportCommand.class,
      GenerateCommand.class,
      FeaturesScenario.class,
      HeadLatency.class,
      BackupPause.class,
      ArchiveScenario.class,
      Reclaim.class,
      DeepBacklog.class,
      IsolationScenario.class,
      WorkQueueScenario.class,
      DelayedJobsScenario.class,
      FailoverScenario.class,
      DisconnectScenario.class,
      ReplicationScenario.class
    },
    footer = {
      "",
      "Exit status: 0 success, 1 a goal or limit was missed, 2 usage error,",
      "3 the command failed."
    })
final class Main {

  /** The exit status of a failed command, as in the rest of {@code levee}. */
  static final int FAILED = 3;

  /** What to use for a subcommand that Levee 1 had. */
  private static final Map<String, String> REPLACEMENTS =
      Map.of(
          "compare", "levee perf run --baseline",
          "baseline", "levee perf run --baseline",
          "xa-crashes", "scripts/campaign xa-crashes",
          "broker-restarts", "scripts/campaign broker-restarts");

  private Main() {}

  /** Exits with 0 if all required bounds are met, and otherwise with {@link Scenario#NOT_HELD}. */
  public static void main(String[] arguments) {
    System.exit(run(arguments));
  }

  static int run(String... arguments) {
    if (arguments.length > 0 && REPLACEMENTS.containsKey(arguments[0])) {
      System.err.printf(
          "levee perf: There is no '%s'. Use '%s'.%n",
          arguments[0], REPLACEMENTS.get(arguments[0]));
      return CommandLine.ExitCode.USAGE;
    }
    return new CommandLine(new Main())
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler(Main::report)
        .execute(arguments);
  }

  /** Prints one line for an error that the user can fix, and a stack trace for any other. */
  private static int report(Exception e, CommandLine command, ParseResult parsed) {
    String name = command.getCommandSpec().qualifiedName();
    if (e instanceof IOException || e instanceof IllegalArgumentException) {
      command.getErr().printf("%s: %s%n", name, e.getMessage());
    } else {
      e.printStackTrace(command.getErr());
    }
    return FAILED;
  }
}
