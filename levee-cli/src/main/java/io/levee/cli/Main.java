package io.levee.cli;

import io.levee.cli.admin.CheckCommand;
import io.levee.cli.admin.ShellCommand;
import io.levee.cli.admin.StatsCommand;
import io.levee.cli.backup.BackupCommand;
import io.levee.cli.backup.RestoreCommand;
import io.levee.cli.broker.BrokerCommand;
import io.levee.cli.browse.BrowseCommand;
import io.levee.cli.client.ReceiveCommand;
import io.levee.cli.client.ResendCommand;
import io.levee.cli.client.SendCommand;
import io.levee.cli.cluster.ClusterCommand;
import io.levee.cli.console.Exit;
import io.levee.cli.convert.ConvertCommand;
import io.levee.cli.demo.DemoCommand;
import io.levee.cli.edit.DeleteCommand;
import io.levee.cli.edit.DlqCommand;
import io.levee.cli.edit.MoveCommand;
import io.levee.cli.edit.PurgeCommand;
import io.levee.cli.edit.RemoveCommand;
import io.levee.cli.edit.RunNowCommand;
import io.levee.cli.edit.SkipCommand;
import io.levee.cli.option.DecodedArguments;
import io.levee.cli.repair.RepairCommand;
import io.levee.cli.transfer.ExportCommand;
import io.levee.cli.transfer.ImportCommand;
import io.levee.cli.transfer.UnretireCommand;
import io.levee.cli.xa.XaCommand;
import io.levee.store.PlainText;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code levee} command: reads the command line and runs one of its subcommands. */
@Command(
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
      UnretireCommand.class,
      DeleteCommand.class,
      MoveCommand.class,
      PurgeCommand.class,
      RemoveCommand.class,
      SkipCommand.class,
      RunNowCommand.class,
      DlqCommand.class,
      XaCommand.class,
      ClusterCommand.class,
      ShellCommand.class,
      DemoCommand.class,
      BrokerCommand.class,
      SendCommand.class,
      ResendCommand.class,
      ReceiveCommand.class,
      HelpCommand.class
    })
public final class Main extends RootCommand {

  private Main() {}

  /** The program. */
  public static void main(String[] args) {
    // The client and the broker leave threads behind that would keep the process up for a while.
    System.exit(statusOf(() -> run(args), System.err));
  }

  /** Answers are the same in every locale, and one that cannot be written is told. */
  private static int run(String[] args) {
    CommandLine levee =
        commandLineFor(args)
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
      err.println(PlainText.of("levee: " + e));
      return Exit.FAILED;
    }
  }

  /** The command with its subcommands; it prints to the standard outputs unless told otherwise. */
  static CommandLine commandLine() {
    return configured(new CommandLine(new Main()));
  }

  /** Has only the subcommand that {@code args} begins with, if any, because each is slow to add. */
  static CommandLine commandLineFor(String[] args) {
    for (Class<?> subcommand : Main.class.getAnnotation(Command.class).subcommands()) {
      if (args.length > 0
          && subcommand != HelpCommand.class
          && subcommand.getAnnotation(Command.class).name().equals(args[0])) {
        return configured(new CommandLine(new RootCommand()).addSubcommand(subcommand));
      }
    }
    return commandLine();
  }

  private static CommandLine configured(CommandLine levee) {
    RootCommand root = levee.getCommand();
    // The name of a branch may begin with a minus, and is no option then.
    CommandLine xa = levee.getSubcommands().get("xa");
    if (xa != null) {
      Stream.of("show", "commit", "rollback", "forget")
          .map(xa.getSubcommands()::get)
          .forEach(takesNames -> takesNames.setUnmatchedOptionsArePositionalParams(true));
    }
    return levee
        .setExpandAtFiles(false) // a queue's name can begin with @
        .registerConverter(Path.class, DecodedArguments::path)
        .setExecutionStrategy(root::execute)
        .setParameterExceptionHandler(Main::explain)
        .setExecutionExceptionHandler(root::report)
        .setCaseInsensitiveEnumValuesAllowed(true);
  }

  private static int explain(ParameterException e, String[] args) {
    CommandLine command = e.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    String problem = PlainText.of(String.valueOf(e.getMessage())).replaceFirst("\\.$", "");
    command
        .getErr()
        .printf("%s: %s.%s Run '%s --help' for usage.%n", name, problem, suggestion(e), name);
    return Exit.USAGE;
  }

  private static String suggestion(ParameterException e) {
    List<String> similar =
        e instanceof UnmatchedArgumentException unknown ? unknown.getSuggestions() : List.of();
    return similar.isEmpty() ? "" : " Did you mean " + String.join(" or ", similar) + "?";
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
