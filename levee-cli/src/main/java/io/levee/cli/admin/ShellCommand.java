package io.levee.cli.admin;

import io.levee.cli.console.Confirmation;
import io.levee.cli.console.Exit;
import io.levee.cli.console.GzipInput;
import io.levee.cli.option.StoreConverter;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.shell.Shell;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "shell",
    description =
        "Runs statements on the log topics and collections of a store that is not in use.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Reads a script from standard input, or prompts for statements at a terminal.",
      "Each result is one line of JSON. Creates a store if DIR is missing or empty; see --create.",
      "Run the statement HELP; to list the statements.",
      "",
      "Example:",
      "  echo 'READ FROM `prices.eu` LIMIT 10;' | levee shell data/levee",
      "",
      "Exit status:",
      "  0  every statement succeeded",
      "  1  a statement failed",
      "  2  invalid command line",
      "  3  the store could not be opened"
    })
public final class ShellCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      description = "Store directory, or the data directory of a stopped broker.")
  private Path directory;

  @Option(names = "--keep-going", description = "Continue after a statement fails.")
  private boolean keepGoing;

  @Option(
      names = "--anonymous",
      description = "Run as an anonymous client, which may only append to PUBLIC topics.")
  private boolean anonymous;

  @Option(
      names = "--json",
      description = "Read a script and print only JSON lines, even at a terminal.")
  private boolean json;

  @Mixin private CreateOption create;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    StorePlace place = StorePlace.in(directory, spec.commandLine().getErr()::println);
    place.requireWritable();
    boolean vacant = place.isVacant();
    if (vacant) {
      create.confirm(directory);
    }
    try (MessageStore store = place.openOrMake();
        Shell shell = new Shell(store)) {
      if (vacant) {
        place.warnings().accept("Created a new store in " + PlainText.of(place.path().toString()));
      }
      return Confirmation.isPossible() && !json ? talk(shell) : run(shell);
    }
  }

  private int talk(Shell shell) throws IOException {
    try (Terminal terminal = TerminalBuilder.terminal()) {
      Path history = Path.of(System.getProperty("user.home"), ".levee_history");
      try {
        PrivateFiles.createFile(history); // statements contain messages
      } catch (FileAlreadyExistsException e) {
        // It keeps its mode.
      } catch (IOException e) {
        spec.commandLine().getErr().println("Cannot keep a history in " + history + ": " + e);
      }
      shell.talk(terminal, history, !anonymous);
    }
    return Exit.DONE;
  }

  private int run(Shell shell) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    Reader script =
        new InputStreamReader(
            GzipInput.decompressed(System.in), StandardCharsets.UTF_8.newDecoder());
    return shell.run(script, !anonymous, keepGoing, out, err) ? Exit.DONE : Exit.BAD;
  }
}
