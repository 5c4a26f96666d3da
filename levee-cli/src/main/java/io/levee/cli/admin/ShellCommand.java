package io.levee.cli.admin;

import io.levee.cli.console.Confirmation;
import io.levee.cli.console.Exit;
import io.levee.shell.Shell;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "shell",
    description = "Runs statements on the topics and collections of a store that nobody has open.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Reads a script from the standard input, or asks for statements at a terminal. Each answer is"
          + " a",
      "line of JSON. A store is made where the directory is missing or empty.",
      "",
      "Exit status: 0 every statement was answered, 1 one was refused, 2 wrong command line,",
      "3 the store could not be opened."
    })
public final class ShellCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "DIR",
      description = "The directory of the store, or of a broker that is not running.")
  private Path directory;

  @Option(names = "--keep-going", description = "Go on after a statement that was refused.")
  private boolean keepGoing;

  @Option(
      names = "--anonymous",
      description = "Do only what a topic declared PUBLIC lets anybody do.")
  private boolean anonymous;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    StorePlace place = StorePlace.in(directory, spec.commandLine().getErr()::println);
    try (MessageStore store = place.openOrMake();
        Shell shell = new Shell(store)) {
      return Confirmation.isPossible() ? talk(shell) : run(shell);
    }
  }

  private int talk(Shell shell) throws IOException {
    try (Terminal terminal = TerminalBuilder.terminal()) {
      Path history = Path.of(System.getProperty("user.home"), ".levee_history");
      shell.talk(terminal, history, !anonymous);
    }
    return Exit.DONE;
  }

  private int run(Shell shell) {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    Reader script = new InputStreamReader(System.in, StandardCharsets.UTF_8.newDecoder());
    return shell.run(script, !anonymous, keepGoing, out, err) ? Exit.DONE : Exit.BAD;
  }
}
