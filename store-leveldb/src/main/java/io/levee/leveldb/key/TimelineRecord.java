package io.levee.leveldb.key;

import java.util.stream.LongStream;

/**
 * Places a commit in the store's archive. While the archive is on, every batch begins with this
 * record. Its key follows the store's first keys, so no batch of a copy in key order does.
 *
 * <pre>
 *   run:      timeline u32, first commit u64, previous link u32, id u32
 *   commit:   number u64, time u64, previous link u32, link u32
 *   progress: archived commit u64, archived-at u64, gaps u32, restorable u8 (0, 1)
 * </pre>
 */
public record TimelineRecord(Run run, Commit commit, Progress progress) {

  /** The name of its {@link Keys#store} key. */
  public static final String NAME = "timeline";

  /** Fits the 18 digits that a number has in the name of an archive's file. */
  private static final long MAX_NUMBER = 1L << 59;

  /**
   * The commits of one opening of a store.
   *
   * @param timeline random; it passes from one run to the next, but not through a restore
   * @param previousLink the link of the commit before {@code firstCommit}
   * @param id random
   */
  public record Run(int timeline, long firstCommit, int previousLink, int id) {}

  /**
   * One commit. Its link is random, and so tells it from a commit with the same number in a copy of
   * the store.
   */
  public record Commit(long number, long timeMillis, int previousLink, int link) {

    /** False in a batch that repeats the last commit's number only to record the progress. */
    public boolean isNew() {
      return link != previousLink;
    }

    /** Returns this commit for a batch that only records the progress. */
    public Commit repeated() {
      return new Commit(number, timeMillis, link, link);
    }
  }

  /**
   * What the archive had when the batch was written.
   *
   * @param archivedCommit the log is no longer needed up to this commit
   * @param archivedAtMillis every commit from before this time was archived
   */
  public record Progress(
      long archivedCommit, long archivedAtMillis, int gaps, boolean restorable) {}

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    return new FieldWriter(72)
        .u32(run.timeline())
        .u64(run.firstCommit())
        .u32(run.previousLink())
        .u32(run.id())
        .u64(commit.number())
        .u64(commit.timeMillis())
        .u32(commit.previousLink())
        .u32(commit.link())
        .u64(progress.archivedCommit())
        .u64(progress.archivedAtMillis())
        .u32(progress.gaps())
        .u8(progress.restorable() ? 1 : 0)
        .sealed(key);
  }

  /** Reads the stored form. */
  public static TimelineRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(
        key,
        stored,
        in ->
            new TimelineRecord(
                    new Run(in.u32(), in.u64(), in.u32(), in.u32()),
                    new Commit(in.u64(), in.u64(), in.u32(), in.u32()),
                    new Progress(in.u64(), in.u64(), in.u32(), in.u8() == 1))
                .checked());
  }

  private TimelineRecord checked() {
    if (!LongStream.of(
                run.firstCommit(),
                commit.number(),
                commit.timeMillis(),
                progress.archivedCommit(),
                progress.gaps())
            .allMatch(number -> number >= 0 && number <= MAX_NUMBER)
        || progress.archivedCommit() > commit.number()) {
      throw new IllegalArgumentException("impossible values in " + this);
    }
    return this;
  }
}
