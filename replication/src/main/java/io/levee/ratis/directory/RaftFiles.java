package io.levee.ratis.directory;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Raft files of one cluster, in {@code raft/CLUSTER-ID}. The methods that read a file throw an
 * {@link IllegalArgumentException} if it is damaged.
 */
public final class RaftFiles {
  /** A file of the Raft log. The open segment has no last index. */
  public record Segment(Path file, long firstIndex, OptionalLong lastIndex, long bytes) {}

  public static final String VOTE = "raft-meta";
  public static final String MEMBERS = "raft-meta.conf";
  public static final String STATE = "levee.state";

  private static final String FALLBACK_MEMBERS = "raft-meta.bootstrap";
  private static final Pattern SEGMENT =
      Pattern.compile("log_(?:inprogress_)?(\\d{1,18})(?:-(\\d{1,18}))?");

  private final Path root;
  private final Path current;

  RaftFiles(Path root) {
    this.root = root;
    this.current = root.resolve("current");
  }

  /** Creates the files of a node that has no log yet. */
  public void format(Vote vote, NodeState state) throws IOException {
    Files.createDirectories(current);
    writeVote(vote);
    writeMembers(state.members());
    writeState(state);
    for (Path directory : List.of(root, root.getParent(), root.getParent().getParent())) {
      DurableFiles.sync(directory);
    }
  }

  /** Deletes the term and the vote. The node no longer votes, but its log can still be read. */
  public void unformat() throws IOException {
    FileTrees.delete(current.resolve(VOTE));
  }

  /** Empty if the file is missing. */
  public Optional<Vote> readVote() throws IOException {
    Optional<byte[]> bytes = read(VOTE);
    return bytes.isPresent() ? Optional.of(Vote.parse(bytes.get())) : Optional.empty();
  }

  public void writeVote(Vote vote) throws IOException {
    FileTrees.write(current.resolve(VOTE), vote.toBytes());
  }

  /** Empty if the file is missing. */
  public Optional<NodeState> readState() throws IOException {
    Optional<byte[]> bytes = read(STATE);
    return bytes.isPresent() ? Optional.of(NodeState.parse(bytes.get())) : Optional.empty();
  }

  public void writeState(NodeState state) throws IOException {
    FileTrees.write(current.resolve(STATE), state.toBytes());
  }

  /** Ratis's copy of the member list. It has no checksum, and a full disk can empty it. */
  public MemberList readMembers() throws IOException {
    return read(MEMBERS).map(MemberList::parse).orElse(MemberList.NONE);
  }

  /** Sets the member list that Ratis starts with. */
  public void writeMembers(MemberList members) throws IOException {
    // Ratis would refuse to start if this file were damaged, or the fallback list had changed.
    FileTrees.delete(current.resolve(FALLBACK_MEMBERS));
    if (members.index() < 0) {
      FileTrees.delete(current.resolve(MEMBERS));
    } else {
      FileTrees.write(current.resolve(MEMBERS), members.toBytes());
    }
  }

  /** A file without content that matters, for finding out whether the disk answers. */
  public Path probe() {
    return root.resolve("levee.probe");
  }

  private Optional<byte[]> read(String name) throws IOException {
    try {
      return Optional.of(
          readUnlessUnreadable(current.resolve(name))
              .orElseThrow(() -> new IllegalArgumentException("the disk cannot read it")));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Empty if the file opens, but the disk fails to read it. */
  static Optional<byte[]> readUnlessUnreadable(Path file) throws IOException {
    try {
      return Optional.of(Files.readAllBytes(file));
    } catch (IOException e) {
      if (isMediaError(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Whether {@code failure} or a cause is an EIO, which Java reports only as text. */
  public static boolean isMediaError(Throwable failure) {
    return mentions(failure, "Input/output error");
  }

  /** As {@link #isMediaError}, for ENOSPC. */
  public static boolean isDiskFull(Throwable failure) {
    return mentions(failure, "No space left on device");
  }

  private static boolean mentions(Throwable failure, String text) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (String.valueOf(cause.getMessage()).contains(text)) {
        return true;
      }
    }
    return false;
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
      DurableFiles.sync(segments.getLast().file());
    }
    DurableFiles.sync(current);
  }

  /** Deletes the segments that start before {@code index}, oldest first. */
  public void deleteSegmentsBefore(long index) throws IOException {
    for (Segment segment : segments()) {
      if (segment.firstIndex() < index) {
        Files.delete(segment.file());
      }
    }
    DurableFiles.sync(current);
  }

  /** Adds the segments of another log, which keeps its own. */
  public void addSegments(List<Segment> segments) throws IOException {
    for (Segment segment : segments) {
      Path target = current.resolve(segment.file().getFileName());
      if (segment.lastIndex().isEmpty() || !FileSystemSupport.tryHardLink(target, segment.file())) {
        Files.copy(segment.file(), target);
      }
      DurableFiles.sync(target);
    }
    DurableFiles.sync(current);
  }
}
