package io.levee.leveldb.archive.files;

import io.levee.leveldb.key.TimelineRecord.Commit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Reads the commits that follow a base, each once. It checks that each one links to the one before,
 * so it never joins two histories.
 */
public final class CommitReader {

  private final Timeline timeline;
  private final ArchiveFile base;
  private final Set<Path> unusable;
  private long last;
  private int link;

  /** Starts after the commit at which {@code base} began, and ignores {@code unusable} files. */
  public CommitReader(Timeline timeline, ArchiveFile base, Set<Path> unusable) {
    this.timeline = timeline;
    this.base = base;
    this.unusable = unusable;
    last = base.first();
    link = base.link();
  }

  /**
   * Reports the next commits, up to {@code through} or until the visitor stops. The next call
   * continues there.
   *
   * @param bytesRead is told the size of each file that was read
   * @throws DamagedFileException at a damaged file, before any of its commits, and at a hole
   */
  public void read(long through, CommitFile.Visitor visitor, LongConsumer bytesRead)
      throws IOException {
    for (Span span : timeline.spans()) {
      if (last < through && span.first() <= last + 1 && span.last() > last) {
        for (ArchiveFile file : span.files()) {
          if (last < through
              && file.first() <= last + 1
              && file.last() > last
              && !unusable.contains(file.path())) {
            boolean ended = read(file, through, visitor);
            bytesRead.accept(file.bytes());
            if (!ended) {
              return;
            }
          }
        }
      }
    }
    if (last < through) {
      Path unknown = base.path().resolveSibling(ArchiveFile.number(last + 1));
      throw new DamagedFileException(
          unknown, base.path().getParent(), "has no file with commit " + (last + 1), null);
    }
  }

  private boolean read(ArchiveFile file, long through, CommitFile.Visitor visitor)
      throws IOException {
    Filter filter = new Filter(through, visitor);
    boolean ended = CommitFile.read(file, filter);
    if (filter.unlinked) {
      throw CommitFile.damaged(file, "belongs to another history than the files before it");
    }
    return ended;
  }

  private final class Filter implements CommitFile.Visitor {
    private final long through;
    private final CommitFile.Visitor visitor;
    private boolean wanted;
    private boolean unlinked;

    Filter(long through, CommitFile.Visitor visitor) {
      this.through = through;
      this.visitor = visitor;
    }

    @Override
    public boolean begin(Commit commit) {
      wanted = commit.number() > last;
      if (!wanted) {
        return true;
      }
      // The link of the base's first commit is unknown, but that of its last one proves the chain.
      boolean known = last > base.first() || base.first() == base.last();
      unlinked =
          commit.number() <= through
              && ((known && commit.previousLink() != link)
                  || (commit.number() == base.last() && commit.link() != base.link()));
      if (unlinked || commit.number() > through || !visitor.begin(commit)) {
        return false;
      }
      last = commit.number();
      link = commit.link();
      return true;
    }

    @Override
    public void put(byte[] key, byte[] value) {
      if (wanted) {
        visitor.put(key, value);
      }
    }

    @Override
    public void delete(byte[] key) {
      if (wanted) {
        visitor.delete(key);
      }
    }
  }

  /** The commit before the first one in {@code file} that is later than {@code timeMillis}. */
  public static long lastCommitAt(ArchiveFile file, long timeMillis) throws IOException {
    long[] last = {file.first() - 1};
    CommitFile.read(
        file,
        new Headers() {
          @Override
          public boolean begin(Commit commit) {
            last[0] = commit.timeMillis() <= timeMillis ? commit.number() : last[0];
            return commit.timeMillis() <= timeMillis;
          }
        });
    return last[0];
  }

  /** A visitor that ignores the operations. */
  public static class Headers implements CommitFile.Visitor {
    @Override
    public boolean begin(Commit commit) {
      return true;
    }

    @Override
    public void put(byte[] key, byte[] value) {}

    @Override
    public void delete(byte[] key) {}
  }
}
