package io.levee.cli;

import io.levee.cli.admin.RootGuard;
import io.levee.cli.client.Target;
import io.levee.cli.console.CommandGroup;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.PartialFailureException;
import io.levee.cli.edit.SkipCommand;
import io.levee.cli.option.DecodedArguments;
import io.levee.store.PlainText;
import jakarta.jms.JMSSecurityException;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;

/** The {@code levee} command without its subcommands: its help text and {@code --verbose}. */
@Command(
    name = "levee",
    description = "Inspects, backs up, repairs and edits Levee stores, and runs a test broker.",
    versionProvider = Main.Version.class,
    preprocessor = DecodedArguments.class,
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
class RootCommand extends CommandGroup {

  /** What {@code simplelogger.properties} switches off. */
  private static final List<String> SILENCED =
      List.of(
          "org.apache.activemq.broker.BrokerService",
          "org.apache.activemq.store.kahadb",
          "org.apache.activemq.transport.failover.FailoverTransport");

  /** The adapter's line about a refused start, which the command prints itself. */
  private static final String REFUSED_START = "io.levee.activemq.StartRefusal";

  private static final String RATIS = "org.apache.ratis";

  /** Ratis's gRPC uses java.util.logging, which forgets the level of an unreferenced logger. */
  private static final Logger GRPC_LOG = Logger.getLogger(RATIS);

  @Option(
      names = "--verbose",
      scope = ScopeType.INHERIT,
      description = "Print INFO logs of the broker and the store, and stack traces.")
  private boolean verbose;

  int execute(ParseResult parsed) {
    if (verbose) {
      // Read by the logging library when the first logger is made, which is later than this.
      System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "info");
      SILENCED.forEach(name -> System.setProperty("org.slf4j.simpleLogger.log." + name, "info"));
      System.setProperty("org.slf4j.simpleLogger.log." + RATIS, "warn");
    } else {
      System.setProperty("org.slf4j.simpleLogger.log." + REFUSED_START, "off");
    }
    GRPC_LOG.setLevel(verbose ? Level.WARNING : Level.OFF);
    if (parsed.hasSubcommand() && parsed.subcommand().commandSpec().helpCommand()) {
      // picocli's help command reads only one name, and 'xa list' has two.
      CommandLine group = spec.subcommands().get(parsed.subcommand().matchedPositionalValue(0, ""));
      List<String> rest = parsed.subcommand().unmatched();
      if (group != null && !rest.isEmpty() && group.getSubcommands().containsKey(rest.get(0))) {
        group.getSubcommands().get(rest.get(0)).usage(group.getOut());
        return Exit.DONE;
      }
    }
    return new RunLast().execute(parsed);
  }

  int report(Exception e, CommandLine command, ParseResult parsed) {
    String name = command.getCommandSpec().qualifiedName();
    boolean partial = e instanceof PartialFailureException;
    String line = partial ? e.getMessage() : ErrorLine.of(e);
    if (e instanceof JMSSecurityException) {
      line += " To log in, set LEVEE_BROKER_USER and LEVEE_BROKER_PASSWORD.";
    }
    command.getErr().printf("%s: %s%n", name, Target.withoutPasswords(line));
    if (e instanceof RootGuard.WrongUserException wrongUser) {
      command.getErr().println("  " + wrongUser.sudoLine(parsed.originalArgs()));
    }
    SkipCommand.advice(e, command.getCommandSpec()).ifPresent(command.getErr()::println);
    if (verbose) {
      PlainText.trace(e).printStackTrace(command.getErr());
    }
    return partial ? Exit.BAD : Exit.FAILED;
  }
}
