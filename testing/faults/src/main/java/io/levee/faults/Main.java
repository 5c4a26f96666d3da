package io.levee.faults;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** The entry point of the campaign scripts. The first word names the script. */
public final class Main {

  /** The exit status if all rounds were good. */
  public static final int GOOD = 0;

  /** The exit status if a campaign found a fault. */
  public static final int BAD = 1;

  static final int CANNOT_BE_TRIED = 3;

  /** By class name, because they need the broker's jars and the store campaigns do not. */
  private static final Map<String, String> BROKER_COMMANDS = Map.of();

  private Main() {}

  public static void main(String[] args) {
    System.exit(run(List.of(args), System.out, System.err));
  }

  /** Runs a command line and returns the exit status. */
  public static int run(List<String> words, PrintStream out, PrintStream err) {
    String script = words.get(0);
    try {
      CampaignCommand command = load(BROKER_COMMANDS.get(script), CampaignCommand.class);
      try {
        command.parse(words.subList(1, words.size()));
      } catch (IllegalArgumentException | IOException e) {
        command.printUsage(e.getMessage(), out, err);
        return CANNOT_BE_TRIED;
      }
      return command.run(out, err);
    } catch (IOException | InterruptedException | RuntimeException e) {
      err.println(script + ": cannot run: " + e);
      return CANNOT_BE_TRIED;
    }
  }

  /** Creates an instance of a class in a subpackage, which this package must not depend on. */
  static <T> T load(String name, Class<T> type) {
    try {
      return Class.forName("io.levee.faults." + name)
          .asSubclass(type)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException | LinkageError e) {
      throw new IllegalStateException(name + " needs all dependencies of testing/faults: " + e, e);
    }
  }
}
