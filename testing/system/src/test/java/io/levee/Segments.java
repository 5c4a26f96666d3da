package io.levee;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds and damages the files in which a store keeps its messages. */
public final class Segments {

  private Segments() {}

  public static List<Path> in(Path store) throws IOException {
    return DurableFiles.list(store).stream()
        .filter(file -> file.getFileName().toString().startsWith("segment-"))
        .sorted()
        .toList();
  }

  /** Overwrites the first byte of {@code text} in each segment with it, and returns their count. */
  public static int overwrite(Path store, String text, int value) throws IOException {
    int found = 0;
    for (Path segment : in(store)) {
      int at = Files.readString(segment, ISO_8859_1).indexOf(text);
      if (at >= 0) {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
          file.seek(at);
          file.write(value);
        }
        found++;
      }
    }
    return found;
  }
}
