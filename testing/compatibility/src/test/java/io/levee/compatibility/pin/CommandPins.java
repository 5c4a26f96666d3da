package io.levee.compatibility.pin;

import io.levee.cli.Main;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Reads commands, options and parameters from picocli's model, so help texts are free to change.
 */
final class CommandPins {
  private static final String PERF_MAIN = "io.levee.perf.Main";

  private CommandPins() {}

  static List<String> commands() throws ClassNotFoundException {
    List<String> pins = new ArrayList<>();
    command("levee", new CommandLine(Main.class).getCommandSpec(), pins);
    // The only benchmark command in the manual.
    if (new CommandLine(Class.forName(PERF_MAIN)).getSubcommands().containsKey("run")) {
      pins.add("levee perf run");
    }
    return pins;
  }

  private static void command(String name, CommandSpec command, List<String> pins) {
    // A new required argument breaks existing scripts as a removed one does.
    long required =
        command.args().stream().filter(arg -> arg.required() && arg.group() == null).count();
    pins.add(name + " (required arguments: " + required + ")");
    for (OptionSpec option : command.options()) {
      if (!option.hidden()) {
        for (String flag : option.names()) {
          argument(name + " " + flag, option, pins);
        }
      }
    }
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      argument(name + " <parameter " + parameter.index().min() + ">", parameter, pins);
    }
    command
        .subcommands()
        .forEach((word, sub) -> command(name + " " + word, sub.getCommandSpec(), pins));
  }

  private static void argument(String name, ArgSpec argument, List<String> pins) {
    if (argument.arity().min() == 0) {
      pins.add(name + " without a value");
    }
    if (argument.arity().max() > 0) {
      pins.add(name + " with a value");
    }
    if (argument.isMultiValue()) {
      pins.add(name + " with several values");
    }
    if (argument.completionCandidates() != null) {
      argument.completionCandidates().forEach(value -> pins.add(name + " = " + value));
    }
  }
}
