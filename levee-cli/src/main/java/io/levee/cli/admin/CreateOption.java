package io.levee.cli.admin;

import io.levee.cli.console.Confirmation;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jline.utils.Levenshtein;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Keeps a command from creating a store at a mistyped path. */
public final class CreateOption {

  @Option(
      names = "--create",
      description =
          "Create a missing store without asking, also if its parent is missing or a store beside it has a similar name.")
  private boolean create;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Asks at a terminal. Without one, refuses a path that looks mistyped. */
  public void confirm(Path directory) throws IOException {
    if (create) {
      return;
    }
    Path absolute = directory.toAbsolutePath().normalize();
    Optional<String> doubt =
        doubt(
            absolute.endsWith(BrokerLayout.STORE) && !Files.exists(absolute.getParent())
                ? absolute.getParent()
                : absolute);
    String problem = "There is no store in " + absolute + doubt.map(", and "::concat).orElse("");
    boolean accepted =
        Confirmation.isPossible()
            ? Confirmation.given(
                PlainText.of(problem) + ". Create one?", System.in, spec.commandLine().getErr())
            : doubt.isEmpty();
    if (!accepted) {
      throw new IOException(problem + ". Check the path, or add --create for a new store.");
    }
  }

  private static Optional<String> doubt(Path directory) throws IOException {
    Path parent = Objects.requireNonNullElse(directory.getParent(), directory);
    if (!Files.isDirectory(parent)) {
      return Optional.of(parent + " does not exist");
    }
    for (String name : Objects.requireNonNullElse(parent.toFile().list(), new String[0])) {
      if (isMisspelling(String.valueOf(directory.getFileName()), name)
          && StoreDirectory.holdsStore(BrokerLayout.storeIn(parent.resolve(name)))) {
        return Optional.of(parent.resolve(name) + " has one");
      }
    }
    return Optional.empty();
  }

  /** Numbered names, and names of a letter or two, are alike on purpose. */
  private static boolean isMisspelling(String typed, String name) {
    String word = name.replaceAll("\\d", "");
    int edits = Levenshtein.distance(typed.replaceAll("\\d", ""), word);
    return edits > 0 && edits <= Math.min(2, word.length() / 3);
  }
}
