package io.levee.cli;

import io.levee.cli.admin.CheckCommand;
import io.levee.cli.admin.ShellCommand;
import io.levee.cli.admin.StatsCommand;
import io.levee.cli.backup.BackupCommand;
import io.levee.cli.backup.RestoreCommand;
import io.levee.cli.broker.BrokerCommand;
import io.levee.cli.browse.BrowseCommand;
import io.levee.cli.client.ReceiveCommand;
import io.levee.cli.client.SendCommand;
import io.levee.cli.cluster.ClusterCommand;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.PartialFailureException;
import io.levee.cli.convert.ConvertCommand;
import io.levee.cli.demo.DemoCommand;
import io.levee.cli.edit.DeleteCommand;
import io.levee.cli.edit.DlqCommand;
import io.levee.cli.edit.MoveCommand;
import io.levee.cli.edit.PurgeCommand;
import io.levee.cli.option.DecodedArguments;
import io.levee.cli.repair.RepairCommand;
import io.levee.cli.transfer.ExportCommand;
import io.levee.cli.transfer.ImportCommand;
import io.levee.cli.xa.XaCommand;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.IntSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The {@code levee} command: reads the command line and runs one of its subcommands. */
@Command(
    name = "levee",
    description = "Inspects, backs up, repairs and edits Levee stores, and runs a test broker.",
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class,
    preprocessor = DecodedArguments.class,
    subcommands = {
      StatsCommand.class,
      CheckCommand.class,
      BrowseCommand.class,
      BackupCommand.class,
      RestoreCommand.class,
      RepairCommand.class,
      ExportCommand.class,
      ImportCommand.class,
      ConvertCommand.class,
      DeleteCommand.class,
      MoveCommand.class,
      PurgeCommand.class,
      DlqCommand.class,
      XaCommand.class,
      ClusterCommand.class,
      ShellCommand.class,
      DemoCommand.class,
      BrokerCommand.class,
      SendCommand.class,
      ReceiveCommand.class
    },
    footer = {
      "",
      "For benchmarks, run 'levee perf --help'.",
      "",
      "Exit status:",
      "  0  success",
      "  1  a problem was found (corruption, lost or missing messages),",
      "     or the command failed after doing part of its work",
      "  2  invalid command line",
      "  3  the command could not run"
    })
public final class Main implements Callable<Integer> {

  /** What {@code simplelogger.properties} switches off. */
  private static final List<String> SILENCED =
      List.of(
          "org.apache.activemq.broker.BrokerService",
          "org.apache.activemq.store.kahadb",
          "org.apache.activemq.transport.failover.FailoverTransport");

  private static final String RATIS = "org.apache.ratis";

  /** Ratis's gRPC uses java.util.logging, which forgets the level of an unreferenced logger. */
  private static final Logger GRPC_LOG = Logger.getLogger(RATIS);

  @Option(
      names = "--verbose",
      scope = ScopeType.INHERIT,
      description = "Print INFO logs of the broker and the store, and stack traces.")
  private boolean verbose;

  @Spec private CommandSpec spec;

  private Main() {}

  /** The program. */
  public static void main(String[] args) {
    // The client and the broker leave threads behind that would keep the process up for a while.
    System.exit(statusOf(() -> run(args), System.err));
  }

  /** Answers are the same in every locale, and one that cannot be written is told. */
  private static int run(String[] args) {
    CommandLine levee =
        commandLine()
            .setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8))
            .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
    int status = levee.execute(args);
    return levee.getOut().checkError() ? Exit.FAILED : status;
  }

  /**
   * The status that a command ends with. An error of the JVM would end it with {@link Exit#BAD},
   * which scripts take for damage.
   */
  static int statusOf(IntSupplier command, PrintStream err) {
    try {
      return command.getAsInt();
    } catch (OutOfMemoryError e) {
      err.println(
          "levee: Out of memory. Raise the heap limit, for example LEVEE_JAVA_OPTS=-Xmx4g.");
      return Exit.FAILED;
    } catch (Error e) {
      err.println("levee: " + e);
      return Exit.FAILED;
    }
  }

  /** The command with its subcommands; it prints to the standard outputs unless told otherwise. */
  static CommandLine commandLine() {
    Main main = new Main();
    CommandLine levee =
        new CommandLine(main)
            .registerConverter(Path.class, DecodedArguments::path)
            .setExecutionStrategy(main::execute)
            .setParameterExceptionHandler(Main::explain)
            .setExecutionExceptionHandler(main::report)
            .setCaseInsensitiveEnumValuesAllowed(true);
    // The name of a branch may begin with a minus, and is no option then.
    CommandLine xa = levee.getSubcommands().get("xa");
    Stream.of("show", "commit", "rollback", "forget")
        .map(xa.getSubcommands()::get)
        .forEach(takesNames -> takesNames.setUnmatchedOptionsArePositionalParams(true));
    return levee;
  }

  /** Without a subcommand there is nothing to do but to say which there are. */
  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return Exit.USAGE;
  }

  private int execute(ParseResult parsed) {
    if (verbose) {
      // Read by the logging library when the first logger is made, which is later than this.
      System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "info");
      SILENCED.forEach(name -> System.setProperty("org.slf4j.simpleLogger.log." + name, "info"));
      System.setProperty("org.slf4j.simpleLogger.log." + RATIS, "warn");
    }
    GRPC_LOG.setLevel(verbose ? Level.WARNING : Level.OFF);
    return new RunLast().execute(parsed);
  }

  private static int explain(ParameterException e, String[] args) {
    CommandLine command = e.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    String problem = firstLine(e).replaceFirst("\\.$", "");
    command.getErr().printf("%s: %s. Run '%s --help' for usage.%n", name, problem, name);
    return Exit.USAGE;
  }

  private static String firstLine(Exception e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }

  private int report(Exception e, CommandLine command, ParseResult parsed) {
    String name = command.getCommandSpec().qualifiedName();
    boolean partial = e instanceof PartialFailureException;
    command.getErr().printf("%s: %s%n", name, partial ? e.getMessage() : ErrorLine.of(e));
    if (verbose) {
      e.printStackTrace(command.getErr());
    }
    return partial ? Exit.BAD : Exit.FAILED;
  }

  /** The version in the jar's manifest. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Main.class.getPackage().getImplementationVersion();
      return new String[] {"levee " + (version == null ? "(not packaged)" : version)};
    }
  }
}
