package io.levee.compatibility;

import io.levee.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs {@code levee} in this JVM, which saves a start-up per command. */
public final class LeveeCommand {
  private LeveeCommand() {}

  /** Returns the standard output, and throws if the exit status is not 0. */
  public static String run(Object... arguments) throws IOException {
    return runExpecting(0, arguments);
  }

  /** Returns the standard output, and throws if the exit status is not {@code expected}. */
  public static String runExpecting(int expected, Object... arguments) throws IOException {
    List<String> words = Stream.of(arguments).map(Object::toString).toList();
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int status =
        new CommandLine(Main.class)
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(words.toArray(String[]::new));
    if (status != expected) {
      throw new IOException(
          "levee %s exited with %d: %s%s".formatted(String.join(" ", words), status, err, out));
    }
    return out.toString();
  }
}
