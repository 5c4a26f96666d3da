package io.levee.leveldb.engine;

import static io.levee.testkit.contract.StoreContractCase.eventually;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexFixture;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads, copies and damages the files of a store. */
public final class StoreFiles {

  private StoreFiles() {}

  /**
   * Returns the files that a kill of an open {@link SteppedEngine} would leave while its index is
   * idle. A read can also start a compaction, so two readings must agree.
   */
  public static Map<String, ByteBuffer> snapshot(Path store) {
    return eventually()
        .ignoreException(NoSuchFileException.class)
        .until(() -> readIfIdle(store), Optional::isPresent)
        .orElseThrow();
  }

  private static Optional<Map<String, ByteBuffer>> readIfIdle(Path store) throws IOException {
    Map<String, ByteBuffer> files = read(store);
    return IndexFixture.isIdle(store) && files.equals(read(store))
        ? Optional.of(files)
        : Optional.empty();
  }

  /** Returns the files of a store that is not open. Reading a lock file would release its lock. */
  public static Map<String, ByteBuffer> read(Path store) throws IOException {
    Map<String, ByteBuffer> files = new HashMap<>();
    try (Stream<Path> all = Files.list(store)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (!file.endsWith("levee.lock") && !file.endsWith("LOCK")) {
          files.put(file.getFileName().toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
        }
      }
    }
    return files;
  }

  /** Makes {@code directory} hold exactly {@code files}: what a kill would have left. */
  public static Path write(Map<String, ByteBuffer> files, Path directory) throws IOException {
    DurableFiles.deleteTree(directory);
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

  public static Path newestSegment(Path store) throws IOException {
    return segments(store).getLast();
  }

  /** Flips a bit of the byte at {@code offset}. A second call restores it. */
  public static void flip(Path file, long offset) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(offset);
      int flipped = open.readByte() ^ (1 << (offset % 8));
      open.seek(offset);
      open.write(flipped);
    }
  }

  public static void zero(Path file, int from, int to) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, from, to, (byte) 0);
    Files.write(file, bytes);
  }

  /** Truncates {@code file}, or pads it with zeros. */
  public static void truncate(Path file, long length) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.setLength(length);
    }
  }
}
