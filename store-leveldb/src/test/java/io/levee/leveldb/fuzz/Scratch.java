package io.levee.leveldb.fuzz;

import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A directory for the files of one input. */
public record Scratch(Path directory) implements AutoCloseable {

  public static Scratch create() throws IOException {
    return new Scratch(Files.createTempDirectory("levee-fuzz"));
  }

  @Override
  public void close() throws IOException {
    DurableFiles.deleteTree(directory);
  }
}
