package io.levee.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** What every command offers: a valid example, {@code --json}, exit statuses, an index entry. */
final class CommandHelpTest {

  private static final Path INDEX = Path.of("..", "docs", "operate/reference/commands.md");
  private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)");
  private static final List<String> SHELL_OPERATORS = List.of("|", "<", ">", "#", "&&");

  /** The full names of the commands that have no subcommands, such as "levee xa list". */
  static Stream<String> commands() {
    return leaves(Main.commandLine())
        .filter(leaf -> !leaf.getCommandSpec().helpCommand())
        .map(leaf -> leaf.getCommandSpec().qualifiedName());
  }

  @ParameterizedTest
  @MethodSource("commands")
  void helpHasExamplesThatParse(String command) {
    List<String> examples =
        section(help(command), "Examples?:").stream()
            .filter(line -> line.contains(command))
            .toList();

    assertThat(examples).isNotEmpty();
    for (String example : examples) {
      String[] arguments = arguments(example.substring(example.indexOf(command)));
      Main.commandLineFor(arguments).parseArgs(arguments);
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  void helpListsJsonAndTheExitStatuses(String command) {
    List<String> help = help(command);

    assertThat(help).anyMatch(line -> line.strip().startsWith("--json"));
    assertThat(section(help, "Exit status:"))
        .anyMatch(line -> line.matches("(0|130) .+"))
        .anyMatch(line -> line.startsWith("2 "))
        .anyMatch(line -> line.startsWith("3 "));
  }

  @Test
  void theIndexListsEveryCommand() throws IOException {
    assertThat(Files.readString(INDEX)).contains(commands().map(name -> "`" + name).toList());
  }

  private static Stream<CommandLine> leaves(CommandLine command) {
    return command.getSubcommands().isEmpty()
        ? Stream.of(command)
        : command.getSubcommands().values().stream().flatMap(CommandHelpTest::leaves);
  }

  private static List<String> help(String command) {
    Levee.Result help = Levee.run((Object[]) arguments(command + " --help"));
    assertThat(help.status()).isZero();
    return help.out();
  }

  /** The lines from a heading to the next blank line. */
  private static List<String> section(List<String> help, String heading) {
    return help.stream()
        .dropWhile(line -> !line.matches(heading))
        .takeWhile(line -> !line.isBlank())
        .map(String::strip)
        .toList();
  }

  /** What a shell passes to the program for {@code line}. */
  private static String[] arguments(String line) {
    return WORD.matcher(line)
        .results()
        .skip(1)
        .takeWhile(word -> !SHELL_OPERATORS.contains(word.group()))
        .map(word -> word.group(word.group(1) != null ? 1 : word.group(2) != null ? 2 : 3))
        .toArray(String[]::new);
  }
}
