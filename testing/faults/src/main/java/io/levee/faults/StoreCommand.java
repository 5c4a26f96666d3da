package io.levee.faults;

import io.levee.faults.store.Testbed;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code scripts/fault-campaign}, whose header explains the options. */
final class StoreCommand implements CampaignCommand {

  private static final String USAGE =
      "Usage: fault-campaign [--seed N] [--jobs N] [--index NAME] [--baseline DIR] [--keep DIR]"
          + " [--checkout DIR] [--round N] [--from N]"
          + " (all | kill | power-cut | io-error | damage"
          + " | disk-full | backup | swarm | archive-swarm | archive-copy)[=ROUNDS]...";

  private Arguments arguments;

  @Override
  public void parse(List<String> words) {
    arguments = Arguments.parse(words);
  }

  @Override
  public void printUsage(String problem, PrintStream out, PrintStream err) {
    out.println(problem + "\n" + USAGE);
  }

  @Override
  public int run(PrintStream out, PrintStream err) throws IOException, InterruptedException {
    // The repair campaign creates its stores in this process.
    arguments.index().ifPresent(index -> System.setProperty("levee.index", index.id()));
    out.println("seed " + arguments.seed());
    List<Path> classPath =
        arguments.checkout().isPresent()
            ? Testbed.classPath(
                new OtherCheckout(arguments.checkout().get()).faults().resolve("target/lib"), ".*")
            : Testbed.ownClassPath();
    Path work = Files.createTempDirectory("levee-faults-");
    try (Testbed testbed =
        new Testbed(
            classPath, work, arguments.baseline(), arguments.fixtures(), arguments.index())) {
      return Main.runCampaigns(testbed, arguments, out);
    } finally {
      Directories.delete(work);
    }
  }
}
