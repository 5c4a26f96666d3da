package io.levee.testkit.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes the inputs from a fuzz target's {@code seeds()} method as files, for scripts/fuzz. */
public final class SeedCorpus {

  private SeedCorpus() {}

  /** Takes the target's class name and the corpus directory. */
  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    List<?> seeds = (List<?>) Class.forName(args[0]).getMethod("seeds").invoke(null);
    Path directory = Files.createDirectories(Path.of(args[1]));
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(directory.resolve("seed-" + i), (byte[]) seeds.get(i));
    }
  }
}
