package io.levee.ratis.admin;

import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.EntryId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/** Reads the end of a stopped node's Raft log, and changes no file. */
final class LogTail {

  private static final SizeInBytes MAX_ENTRY = SizeInBytes.valueOf(4L * Command.MAX_PART_BYTES);

  private final long after;
  private final BiConsumer<EntryId, Optional<Command>> visitor;
  private long next;
  private long lastSeen = -1;

  private LogTail(long after, BiConsumer<EntryId, Optional<Command>> visitor) {
    this.after = after;
    this.visitor = visitor;
    this.next = after + 1;
  }

  /**
   * Visits the entries after index {@code after}, committed or not.
   *
   * @return the index of the log's last entry, or -1 if it has none
   * @throws IOException if one of those entries is damaged or missing
   */
  static long read(RaftFiles files, long after, BiConsumer<EntryId, Optional<Command>> visitor)
      throws IOException {
    LogTail tail = new LogTail(after, visitor);
    for (RaftFiles.Segment segment : files.segments()) {
      tail.read(segment);
    }
    return tail.lastSeen;
  }

  private void read(RaftFiles.Segment segment) throws IOException {
    long last = segment.lastIndex().orElse(Long.MAX_VALUE);
    if (last <= after) {
      lastSeen = last;
      return;
    }
    if (segment.firstIndex() > next) {
      throw missing(segment.firstIndex() - 1);
    }
    try {
      LogSegment.readSegmentFile(
          segment.file().toFile(),
          LogSegmentPath.matchLogSegment(segment.file()).getStartEnd(),
          MAX_ENTRY,
          CorruptionPolicy.EXCEPTION,
          null,
          this::visit);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (segment.lastIndex().isPresent() && next <= last) {
      throw missing(last);
    }
  }

  private void visit(LogEntryProto entry) {
    lastSeen = entry.getIndex();
    if (entry.getIndex() <= after) {
      return;
    }
    if (entry.getIndex() != next) {
      throw new UncheckedIOException(
          new IOException("expected entry " + next + " but found " + entry.getIndex()));
    }
    visitor.accept(
        new EntryId(entry.getTerm(), entry.getIndex()),
        entry.hasStateMachineLogEntry()
            ? Optional.of(
                Command.parse(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()))
            : Optional.empty());
    next++;
  }

  private IOException missing(long last) {
    return new IOException("entries " + next + " to " + last + " are missing");
  }
}
