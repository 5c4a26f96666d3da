package io.levee.leveldb.engine.index;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.PositionalFile;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.format.WalPrefix;
import io.levee.leveldb.engine.index.format.WalWriter;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Protects a store that was not closed from a former owner that may still be running. {@link Epoch}
 * stops that process from opening files, but it can still write to those it has mapped:
 *
 * <ul>
 *   <li><b>Its log</b> is replaced by a copy of the validated part. LevelDB reads it once, at this
 *       open, and then starts a new one. A batch written after the epoch was raised is never
 *       acknowledged.
 *   <li><b>Its manifest</b> is replaced by a copy, because it must not change between validation
 *       and LevelDB's own read.
 *   <li><b>An unfinished table</b> is deleted. No manifest lists it, so LevelDB could reuse its
 *       number and thus its file. Listed tables are never written again.
 * </ul>
 */
final class OpenFileFencing {

  private static final Pattern UNFINISHED = Pattern.compile("(\\d+)\\.dbtmp");
  private static final String COPY = "levee.manifest";
  private static final String CUT = "levee.cut";
  private static final int COPY_BUFFER_BYTES = 128 << 10;

  private OpenFileFencing() {}

  /**
   * Leaves exactly the validated state in {@code fencedPath}, in files that no former owner has
   * open.
   *
   * <p>The order keeps every intermediate state valid. The manifest goes first, because edits added
   * since validation may name files that are deleted here. Logs go newest first, because shortening
   * an older one first would leave a hole in the sequence numbers.
   */
  static void replace(Path fencedPath, Manifest manifest, SortedMap<Long, WalPrefix> logs)
      throws IOException {
    Path manifestFile = fencedPath.resolve(manifest.file().getFileName());
    WalWriter.write(fencedPath.resolve(COPY), manifest.edits());
    install(fencedPath.resolve(COPY), manifestFile);

    TreeMap<Long, Path> onDisk = new TreeMap<>(NumberedFiles.in(fencedPath, NumberedFiles.LOG));
    for (Map.Entry<Long, Path> log : onDisk.descendingMap().entrySet()) {
      if (manifest.needsLog(log.getKey()) && !logs.containsKey(log.getKey())) {
        Files.delete(log.getValue());
        DurableFiles.sync(fencedPath);
      }
    }
    for (Map.Entry<Long, WalPrefix> log : new TreeMap<>(logs).descendingMap().entrySet()) {
      WalPrefix source = log.getValue();
      copy(fencedPath.resolve(source.file().getFileName()), source.end(), fencedPath.resolve(CUT));
      install(fencedPath.resolve(CUT), fencedPath.resolve(NumberedFiles.logName(log.getKey())));
    }
    deleteUnnamed(fencedPath, manifest, manifestFile);
  }

  private static void copy(Path source, long bytes, Path target) throws IOException {
    Files.deleteIfExists(target);
    try (PositionalFile out = PositionalFile.open(target, CREATE_NEW, WRITE)) {
      if (bytes == 0) {
        return; // the source need not exist
      }
      try (PositionalFile in = PositionalFile.open(source, READ)) {
        ByteBuffer buffer = ByteBuffer.allocate(COPY_BUFFER_BYTES);
        for (long at = 0; at < bytes; at += COPY_BUFFER_BYTES) {
          buffer.clear().limit((int) Math.min(COPY_BUFFER_BYTES, bytes - at));
          if (!in.read(buffer, at)) {
            throw new EOFException(source + " was truncated while the store was being opened");
          }
          out.write(buffer.flip(), at);
        }
      }
    }
  }

  private static void install(Path copy, Path target) throws IOException {
    DurableFiles.sync(copy);
    Files.move(copy, target, ATOMIC_MOVE);
    DurableFiles.sync(target.getParent());
  }

  private static void deleteUnnamed(Path fencedPath, Manifest manifest, Path manifestFile)
      throws IOException {
    for (Map.Entry<Long, Path> table :
        NumberedFiles.in(fencedPath, NumberedFiles.TABLE).entrySet()) {
      if (!manifest.tables().containsKey(table.getKey())) {
        Files.deleteIfExists(table.getValue());
      }
    }
    for (Path other : NumberedFiles.in(fencedPath, NumberedFiles.MANIFEST).values()) {
      if (!other.equals(manifestFile)) {
        Files.deleteIfExists(other);
      }
    }
    for (Path unfinished : NumberedFiles.in(fencedPath, UNFINISHED).values()) {
      Files.deleteIfExists(unfinished);
    }
  }
}
