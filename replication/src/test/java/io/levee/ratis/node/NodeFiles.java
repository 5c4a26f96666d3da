package io.levee.ratis.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;

import io.levee.ratis.TestReplicas;
import io.levee.ratis.directory.FileTrees;
import io.levee.store.Bytes;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Damages the directory of a node. */
record NodeFiles(Path root) {
  /** The one file below the directory with this name. */
  Path file(String name) throws IOException {
    return matching(Pattern.quote(name)).get(0);
  }

  /** Leaves out the files that a heal has set aside. */
  List<Path> matching(String regex) throws IOException {
    return walk(root.toFile())
        .filter(file -> !file.startsWith(root.resolve("damaged")))
        .filter(file -> file.getFileName().toString().matches(regex))
        .sorted()
        .toList();
  }

  /** Unlike {@code Files.walk}, this tolerates files that the node deletes meanwhile. */
  private static Stream<Path> walk(File file) {
    Stream<File> children = Stream.ofNullable(file.listFiles()).flatMap(Arrays::stream);
    return Stream.concat(Stream.of(file.toPath()), children.flatMap(NodeFiles::walk));
  }

  Path openSegment() throws IOException {
    return matching("log_inprogress_.*").get(0);
  }

  static void flip(Path file, long offset) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(offset);
      int value = bytes.read();
      bytes.seek(offset);
      bytes.write(value ^ 1);
    }
  }

  /** Flips a bit in the first file of {@code part} that contains {@code text}, and returns it. */
  Path flip(String part, String text) throws IOException {
    for (Path file : new NodeFiles(root.resolve(part)).matching("(?i)(?!.*lock).*")) {
      int at = Files.isRegularFile(file) ? offset(file, text) : -1;
      if (at >= 0) {
        flip(file, at + text.length() - 1L);
        return file;
      }
    }
    throw new AssertionError(text + " is not in " + root.resolve(part));
  }

  /** Zeroes the Raft log from {@code text} on, as if its write had not finished. */
  void tear(String text) throws IOException {
    byte[] bytes = Files.readAllBytes(openSegment());
    Arrays.fill(bytes, offset(openSegment(), text), bytes.length, (byte) 0);
    Files.write(openSegment(), bytes);
  }

  private static int offset(Path file, String text) throws IOException {
    try {
      return Files.readString(file, ISO_8859_1).indexOf(text);
    } catch (NoSuchFileException deletedByTheNode) {
      return -1;
    }
  }

  /** Copies {@code part} of a stopped node. */
  Path save(String part, Path target) throws IOException {
    Path source = root.resolve(part);
    for (Path file : filesToCopy(source)) {
      Files.copy(file, target.resolve(source.relativize(file)));
    }
    return target;
  }

  /**
   * Copies the Raft files of a running node as a kill would leave them. Two equal reads in a row
   * show that the files had these contents at the same time.
   */
  Path saveRunningRaft(Path target) throws IOException {
    Path source = root.resolve("raft");
    AtomicReference<Map<Path, Bytes>> previous = new AtomicReference<>();
    Map<Path, Bytes> stable =
        await()
            .atMost(TestReplicas.LIMIT)
            .pollInterval(Duration.ofMillis(1))
            .dontCatchUncaughtExceptions()
            .ignoreException(NoSuchFileException.class)
            .until(() -> contents(source), now -> now.equals(previous.getAndSet(now)));
    for (Map.Entry<Path, Bytes> file : stable.entrySet()) {
      Path copy = target.resolve(source.relativize(file.getKey()));
      Files.createDirectories(copy.getParent());
      Files.write(copy, file.getValue().toArray());
    }
    return target;
  }

  private static Map<Path, Bytes> contents(Path directory) throws IOException {
    Map<Path, Bytes> contents = new HashMap<>();
    for (Path file : filesToCopy(directory)) {
      if (!Files.isDirectory(file)) {
        contents.put(file, Bytes.wrap(Files.readAllBytes(file)));
      }
    }
    return contents;
  }

  private static List<Path> filesToCopy(Path directory) {
    return walk(directory.toFile())
        .filter(file -> !file.getFileName().toString().matches("(?i).*(lock|\\.new)"))
        .toList();
  }

  void restore(String part, Path saved) throws IOException {
    FileTrees.delete(root.resolve(part));
    Files.move(saved, root.resolve(part));
  }
}
