package io.levee.leveldb.archive.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Commit files of one directory that follow each other without a hole. A week of a busy store has
 * too many files to keep each in memory.
 *
 * @param first the first commit
 * @param firstTimeMillis the time in the name of the first file
 * @param newest the file with the last commit
 * @param diskBytes the blocks of the files, and one for their directory
 */
public record Span(
    long first, long firstTimeMillis, ArchiveFile newest, long bytes, long diskBytes) {

  public long last() {
    return newest.last();
  }

  public Path directory() {
    return newest.path().getParent();
  }

  Span with(ArchiveFile next) {
    return new Span(
        first,
        firstTimeMillis,
        next.last() > last() ? next : newest,
        bytes + next.bytes(),
        diskBytes + next.diskBytes());
  }

  /** Lists the files again, in commit order. They can overlap after a takeover. */
  public List<ArchiveFile> files() throws IOException {
    return RunFiles.list(directory()).stream()
        .filter(file -> file.kind() == ArchiveFile.Kind.COMMITS)
        .filter(file -> file.first() >= first && file.last() <= last())
        .toList();
  }
}
