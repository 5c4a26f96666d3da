package io.levee.leveldb.engine;

import io.levee.leveldb.engine.directory.NumberedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads, copies and damages the files of a store. */
final class StoreFiles {

  private StoreFiles() {}

  /** The files at one moment, also of an open store: it reads until two readings agree. */
  static Map<String, ByteBuffer> read(Path store) throws IOException {
    Map<String, ByteBuffer> previous = null;
    while (true) {
      Map<String, ByteBuffer> files = readOnce(store);
      if (files != null && files.equals(previous)) {
        return files;
      }
      previous = files;
    }
  }

  /** Null if a file went away meanwhile. Reading a lock file would release its lock. */
  private static Map<String, ByteBuffer> readOnce(Path store) throws IOException {
    Map<String, ByteBuffer> files = new HashMap<>();
    try (Stream<Path> all = Files.list(store)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (!file.endsWith("levee.lock") && !file.endsWith("LOCK")) {
          files.put(file.getFileName().toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
        }
      }
      return files;
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  /** Makes {@code directory} hold exactly {@code files}: what a kill would have left. */
  static Path write(Map<String, ByteBuffer> files, Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
    Files.createDirectories(directory);
    for (Map.Entry<String, ByteBuffer> file : files.entrySet()) {
      byte[] bytes = new byte[file.getValue().remaining()];
      file.getValue().get(0, bytes);
      Files.write(directory.resolve(file.getKey()), bytes);
    }
    return directory;
  }

  static List<Path> segments(Path store) throws IOException {
    return List.copyOf(NumberedFiles.in(store, NumberedFiles.SEGMENT).values());
  }

  static Path newestSegment(Path store) throws IOException {
    List<Path> segments = segments(store);
    return segments.get(segments.size() - 1);
  }

  static void flip(Path file, int at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= (byte) (1 << (at % 8));
    Files.write(file, bytes);
  }

  static void zero(Path file, int from, int to) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, from, to, (byte) 0);
    Files.write(file, bytes);
  }

  static void truncate(Path file, int length) throws IOException {
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));
  }
}
