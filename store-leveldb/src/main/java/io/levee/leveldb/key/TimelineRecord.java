package io.levee.leveldb.key;

import java.security.SecureRandom;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * Places a commit in the store's archive. While the archive is on, every batch begins with this
 * record. Its key follows the store's first keys, so no batch of a copy in key order does.
 *
 * <pre>
 *   run:      timeline u32, first commit u64, previous link u32, id u32
 *   commit:   number u64, time u64, previous link u32, link u32
 *   progress: archived commit u64, archived-at u64, gaps u32, restorable u8 (0, 1)
 *   absent in a record of 1.1.0:
 *             directory u32, newest run u64, flags u8 (01 missing, 02 unchecked, 04 needs a base)
 *   absent if it is 0, as in a record of 2.0.0:
 *             writer u32
 * </pre>
 *
 * @param writer tells the store or cluster that writes the timeline from a copy of its files
 */
public record TimelineRecord(Run run, Commit commit, Progress progress, int writer) {

  /** The writer in a record of an earlier release. The next opening continues the timeline. */
  public static final int ANY_WRITER = 0;

  /** The writer of a restored or repaired store. The next opening begins a timeline. */
  private static final int NO_WRITER = 1;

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
   * @param restorable false before the first base, and while a gap is open
   * @param flags reasons not to rely on {@code restorable} that need not be a gap
   */
  public record Progress(
      long archivedCommit,
      long archivedAtMillis,
      int gaps,
      boolean restorable,
      Location location,
      int flags) {

    /** The store cannot find its files in the archive. */
    public static final int MISSING = 0x01;

    /** Commits may be lost, and the next listing decides. */
    public static final int UNCHECKED = 0x02;

    /** Files are damaged or given up, and no base has been written since. */
    public static final int NEEDS_BASE = 0x04;

    /** Without a location or flags. */
    public Progress(long archivedCommit, long archivedAtMillis, int gaps, boolean restorable) {
      this(archivedCommit, archivedAtMillis, gaps, restorable, Location.NONE, 0);
    }

    public boolean has(int flag) {
      return (flags & flag) != 0;
    }

    public boolean isRestorableNow() {
      return restorable && flags == 0;
    }

    /** Returns a copy with another archived commit. */
    public Progress at(long commit, long timeMillis) {
      return new Progress(commit, timeMillis, gaps, restorable, location, flags);
    }

    public Progress withGaps(int count, boolean closed) {
      return new Progress(archivedCommit, archivedAtMillis, count, closed, location, flags);
    }

    public Progress withLocation(Location changed) {
      return new Progress(archivedCommit, archivedAtMillis, gaps, restorable, changed, flags);
    }

    public Progress withFlag(int flag, boolean set) {
      int changed = set ? flags | flag : flags & ~flag;
      return new Progress(archivedCommit, archivedAtMillis, gaps, restorable, location, changed);
    }
  }

  /**
   * Where the store has archived.
   *
   * @param directory the {@link #hash} of the store's directory in the archive
   * @param newestRun the first commit of the newest run that has had a file there, or the number of
   *     a later fresh start
   */
  public record Location(int directory, long newestRun) {

    /** Nothing has been archived. */
    public static final Location NONE = new Location(0, 0);

    /** The directory of a store that 1.1.0 has archived. */
    public static final int UNKNOWN = 1;

    /** Is never 0 or {@link #UNKNOWN}. */
    public static int hash(String path) {
      return path.hashCode() | Integer.MIN_VALUE;
    }
  }

  /** The record of a store that expects an archive, and begins a timeline after that commit. */
  public static TimelineRecord newTimeline(long commitNumber, long nowMillis) {
    Random random = new SecureRandom();
    int link = random.nextInt();
    return new TimelineRecord(
        new Run(random.nextInt(), commitNumber + 1, link, random.nextInt()),
        new Commit(commitNumber, nowMillis, link, link),
        new Progress(commitNumber, nowMillis, 0, false),
        NO_WRITER);
  }

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out =
        new FieldWriter(92)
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
            .u32(progress.location().directory())
            .u64(progress.location().newestRun())
            .u8(progress.flags());
    return (writer == ANY_WRITER ? out : out.u32(writer)).sealed(key);
  }

  /** Reads the stored form. */
  public static TimelineRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, TimelineRecord::read);
  }

  private static TimelineRecord read(FieldReader in) {
    Run run = new Run(in.u32(), in.u64(), in.u32(), in.u32());
    Commit commit = new Commit(in.u64(), in.u64(), in.u32(), in.u32());
    Progress progress = new Progress(in.u64(), in.u64(), in.u32(), in.u8() == 1);
    if (in.remaining() > 0) {
      int known = Progress.MISSING | Progress.UNCHECKED | Progress.NEEDS_BASE;
      progress =
          progress.withLocation(new Location(in.u32(), in.u64())).withFlag(in.u8() & known, true);
    } else if (progress.archivedCommit() >= run.firstCommit()) {
      progress = progress.withLocation(new Location(Location.UNKNOWN, run.firstCommit()));
    } else if (progress.restorable() || progress.gaps() > 0) {
      progress = progress.withLocation(new Location(Location.UNKNOWN, 0));
    }
    int writer = in.remaining() > 0 ? in.u32() : ANY_WRITER;
    return new TimelineRecord(run, commit, progress, writer).checked();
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
