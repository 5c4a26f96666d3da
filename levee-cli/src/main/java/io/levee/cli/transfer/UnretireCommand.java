package io.levee.cli.transfer;

import io.levee.activemq.admin.OfflineStore;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Subcommand;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "unretire",
    description = {
      "Makes a KahaDB that a migration has retired usable again, with its messages as of that migration.",
      "It renames the journals back and removes Levee's markers. It overwrites no file, and can be"
          + " run again. To take Levee's current messages to KahaDB, use 'levee export --kahadb'."
    },
    footer = {
      "",
      "Example:",
      "  levee unretire data/kahadb",
      "",
      "Exit status:",
      "  0  KahaDB can start on the directory",
      "  2  invalid command line",
      "  3  the directory is missing, holds the journals of two stores, or cannot be changed"
    })
public final class UnretireCommand extends Subcommand {

  record Rename(String from, String to) {}

  record Report(String directory, List<Rename> renamed, List<String> removedMarkers) {}

  @Parameters(paramLabel = "DIR", description = "Directory of a KahaDB, an mKahaDB or a scheduler.")
  private Path directory;

  @Option(
      names = "--keep-current",
      description =
          "If a current KahaDB was copied over the retired one, use the current journals. The"
              + " retired ones stay, as db-N.log.outdated.N.")
  private boolean keepCurrent;

  @Override
  public Integer call() throws IOException {
    PrivateFiles.requireReadable(directory);
    if (!Files.isDirectory(directory)) {
      throw new IOException(directory + " is not a directory. Name the directory in copyFrom.");
    }
    OfflineStore.Unretired undo = OfflineStore.unretire(directory, keepCurrent);
    List<Rename> renamed = new ArrayList<>();
    undo.renamed().forEach((from, to) -> renamed.add(new Rename(from.toString(), to.toString())));
    List<String> markers = undo.markers().stream().map(Path::toString).toList();
    output.print(
        new Report(directory.toString(), renamed, markers),
        out -> {
          renamed.forEach(
              each -> out.println(PlainText.of("Renamed " + each.from() + " to " + each.to())));
          out.println(
              PlainText.of(
                  renamed.isEmpty() && markers.isEmpty()
                      ? directory + " is not retired. Nothing was changed."
                      : "KahaDB can start on " + directory + " again."));
        });
    return Exit.DONE;
  }
}
