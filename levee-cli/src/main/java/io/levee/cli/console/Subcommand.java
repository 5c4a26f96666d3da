package io.levee.cli.console;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that has {@code --help}, {@code --version} and {@code --json}. */
@Command(mixinStandardHelpOptions = true)
public abstract class Subcommand implements Callable<Integer> {

  @Mixin protected Output output;

  @Spec protected CommandSpec spec;

  /** Returns the exception that ends the command with {@link Exit#USAGE}. */
  protected final ParameterException usage(String problem) {
    return new ParameterException(spec.commandLine(), problem);
  }

  /** Whether the command line has {@code option}. */
  protected final boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }
}
