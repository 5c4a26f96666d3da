package io.levee.cli.console;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.levee.store.PlainText;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * A picocli mixin that adds {@code --json}. A command's result goes to standard output, and its
 * warnings and progress go to standard error.
 */
public final class Output {

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Whether {@code --json} was given. */
  public boolean isJson() {
    return json;
  }

  /** Standard output. */
  public PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /** Prints {@code report} as JSON if that was asked for, and otherwise calls {@code textForm}. */
  public void print(Object report, Consumer<PrintWriter> textForm) {
    if (json) {
      out().println(toJson(report));
    } else {
      textForm.accept(out());
    }
    out().flush();
  }

  /** Prints one escaped line to standard error. */
  public void warn(String message) {
    spec.commandLine().getErr().println(PlainText.of(message));
  }

  /** Starts a progress bar on standard error. The caller closes it before printing the result. */
  public ProgressBar progressBar() {
    return progressBarOn(spec.commandLine().getErr());
  }

  /** As {@link #progressBar}, for a command without this mixin. */
  public static ProgressBar progressBarOn(PrintWriter err) {
    return new ProgressBar(err, showsProgressOnTerminal());
  }

  /** Whether standard error is a terminal. The launcher script detects this. */
  public static boolean showsProgressOnTerminal() {
    return Boolean.getBoolean("levee.errorTerminal");
  }

  /**
   * Starts a progress display that belongs to the text result: on standard output, unless that is
   * reserved for JSON.
   */
  public ProgressDisplay narration(Supplier<String> text) {
    return json
        ? new ProgressDisplay(spec.commandLine().getErr(), showsProgressOnTerminal(), text)
        : new ProgressDisplay(out(), ProgressDisplay.onTerminal(), text);
  }

  private static String toJson(Object report) {
    try {
      String text =
          new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT).writeValueAsString(report);
      // JSON allows DEL and the C1 controls in strings; their escapes mean the same.
      return text.lines().map(PlainText::of).collect(Collectors.joining(System.lineSeparator()));
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
