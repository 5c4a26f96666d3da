package io.levee.leveldb.engine.log;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import io.levee.leveldb.engine.directory.NumberedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongConsumer;

/**
 * Preserves, in {@value #DIRECTORY}, files that recovery would truncate or delete but a repair may
 * need. A hard link is enough, because files from an earlier open are never overwritten. Only the
 * operator deletes them.
 */
public final class KeptFiles {
  /** The subdirectory of the store. A repair reads the segments, tables and logs in it. */
  public static final String DIRECTORY = "levee.kept";

  private final Path fencedPath;
  private final LongConsumer requireRoom;
  private final Map<String, Path> byName = new TreeMap<>();

  /**
   * Creates the set for the store in {@code fencedPath}. Changes nothing before {@link #keep}.
   *
   * @param requireRoom receives the number of bytes to copy where hard links are unavailable, and
   *     may throw
   */
  public KeptFiles(Path fencedPath, LongConsumer requireRoom) {
    this.requireRoom = requireRoom;
    this.fencedPath = fencedPath;
  }

  /** Adds a file of the store under its own name. */
  public void add(Path file) {
    byName.put(file.getFileName().toString(), file);
  }

  /** Adds all segments, and the freed ones that are still spares. */
  public void addCommitLog() throws IOException {
    for (Path spare : NumberedFiles.in(fencedPath, NumberedFiles.SPARE).values()) {
      Optional<SegmentHeader> header = CommitLogSalvage.readHeader(spare);
      header.ifPresent(found -> byName.put(NumberedFiles.segmentName(found.number()), spare));
    }
    NumberedFiles.in(fencedPath, NumberedFiles.SEGMENT).values().forEach(this::add);
  }

  /**
   * Adds a log under a name that a repair ignores, because its last record numbers will be reused.
   */
  public void addDropped(Path log) {
    byName.put("dropped-" + log.getFileName(), fencedPath.resolve(log.getFileName()));
  }

  /** Durably keeps the files. One that an earlier opening has kept is left as it is. */
  public void keep() throws IOException {
    if (byName.isEmpty()) {
      return;
    }
    Path directory = Files.createDirectories(fencedPath.resolve(DIRECTORY));
    Map<Path, Path> unlinked = new TreeMap<>();
    long copiedBytes = 0;
    for (Map.Entry<String, Path> file : byName.entrySet()) {
      Path kept = directory.resolve(file.getKey());
      if (!Files.exists(kept) && !FileSystemSupport.tryHardLink(kept, file.getValue())) {
        unlinked.put(kept, file.getValue());
        copiedBytes += Files.size(file.getValue());
      }
    }
    if (!unlinked.isEmpty()) {
      requireRoom.accept(copiedBytes);
    }
    for (Map.Entry<Path, Path> file : unlinked.entrySet()) {
      copy(file.getValue(), file.getKey());
    }
    DurableFiles.sync(directory);
    DurableFiles.sync(fencedPath);
  }

  /** Whether an earlier opening has kept everything that a repair of {@code damage} can use. */
  public boolean isKeptFor(String damage) {
    return Files.exists(note(damage));
  }

  /** Records, after {@link #keep}, that later openings need keep no more for {@code damage}. */
  public void noteKeptFor(String damage) throws IOException {
    Files.writeString(note(damage), damage + "\n");
  }

  private Path note(String damage) {
    UUID id = UUID.nameUUIDFromBytes(damage.getBytes(StandardCharsets.UTF_8));
    return fencedPath.resolve(DIRECTORY).resolve("reason-" + id + ".txt");
  }

  private static void copy(Path file, Path kept) throws IOException {
    Path unfinished = kept.resolveSibling("unfinished");
    Files.copy(file, unfinished, StandardCopyOption.REPLACE_EXISTING);
    DurableFiles.sync(unfinished);
    Files.move(unfinished, kept, StandardCopyOption.ATOMIC_MOVE);
  }
}
