package io.levee.ratis.directory;

import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;

/** Ratis's files of one cluster, in {@code raft/CLUSTER-ID}. */
public final class RaftFiles {

  /** A file of the Raft log. The open segment has no last index. */
  public record Segment(Path file, long firstIndex, OptionalLong lastIndex, long bytes) {}

  private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");

  private final Path root;
  private final Path current;

  RaftFiles(Path root) {
    this.root = root;
    this.current = root.resolve("current");
  }

  /** Creates an empty log, with term 0 and no vote. */
  public void format() throws IOException {
    Files.createDirectories(root);
    try (RaftStorage storage =
        RaftStorage.newBuilder()
            .setDirectory(root.toFile())
            .setStorageFreeSpaceMin(SizeInBytes.ZERO)
            .setOption(RaftStorage.StartupOption.FORMAT)
            .build()) {
      storage.initialize();
    }
    for (Path directory : List.of(current, root, root.getParent())) {
      DurableFiles.force(directory);
    }
  }

  /** Whether the file with the term and the vote exists. */
  public boolean isFormatted() {
    return Files.isRegularFile(current.resolve("raft-meta"));
  }

  /** Deletes the term and the vote. The node no longer starts, but its log can still be read. */
  public void unformat() throws IOException {
    FileTrees.delete(current.resolve("raft-meta"));
  }

  /** The log's files, oldest first. */
  public List<Segment> segments() throws IOException {
    List<Segment> segments = new ArrayList<>();
    for (Path file : FileTrees.list(current)) {
      Matcher name = SEGMENT.matcher(file.getFileName().toString());
      if (name.matches()) {
        OptionalLong last =
            name.group(2) == null
                ? OptionalLong.empty()
                : OptionalLong.of(Long.parseLong(name.group(2)));
        // The length is 0 if Ratis has just renamed or deleted the file.
        segments.add(
            new Segment(file, Long.parseLong(name.group(1)), last, file.toFile().length()));
      }
    }
    segments.sort(Comparator.comparingLong(Segment::firstIndex));
    return segments;
  }

  /**
   * Ratis takes all that it reads at a start as synced, which a killed process may not have done.
   */
  public void sync() throws IOException {
    List<Segment> segments = segments();
    if (!segments.isEmpty()) {
      DurableFiles.force(segments.get(segments.size() - 1).file());
    }
    DurableFiles.force(current);
  }

  /** The last applied entry that lists the members, as Ratis stores it; empty if there is none. */
  public byte[] readConfiguration() throws IOException {
    try {
      return Files.readAllBytes(configuration());
    } catch (NoSuchFileException e) {
      return new byte[0];
    }
  }

  /** Deletes the log and replaces the members, but keeps the term and the vote. */
  void reset(byte[] configuration) throws IOException {
    for (Segment segment : segments()) {
      Files.delete(segment.file());
    }
    if (configuration.length > 0) {
      FileTrees.write(configuration(), configuration);
    }
    DurableFiles.force(current);
  }

  private Path configuration() {
    return current.resolve("raft-meta.conf");
  }
}
