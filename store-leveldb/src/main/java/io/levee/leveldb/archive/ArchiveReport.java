package io.levee.leveldb.archive;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * What an archive can restore.
 *
 * @param timelines ordered by the time of their last commit
 * @param bytes the size of their files
 * @param faults one sentence for each missing or damaged file, and for a timeline whose last commit
 *     cannot be restored. A recorded gap is no fault
 */
public record ArchiveReport(List<Timeline> timelines, long bytes, List<String> faults) {

  /** Copies the lists. */
  public ArchiveReport {
    timelines = List.copyOf(timelines);
    faults = List.copyOf(faults);
  }

  /**
   * One history of a store. A restored store starts a new one, and so does a copy of a store's
   * files.
   *
   * @param id selects it in a {@link RestorePoint}
   * @param restorable in commit order
   * @param gaps the commits that the store could not archive
   * @param writer names the broker or store that wrote it last, with its directory and host. It is
   *     "an unknown writer" if that was a release before 3.0
   * @param retired whether an operator has stated that the writer will never run again. Only then
   *     does another store's retention delete it, or a restore pass it over
   * @param retirementFile the empty file to create for that statement
   */
  public record Timeline(
      String id,
      UUID storeId,
      List<Range> restorable,
      List<Gap> gaps,
      String writer,
      boolean retired,
      Path retirementFile) {

    /** Copies the lists. */
    public Timeline {
      restorable = List.copyOf(restorable);
      gaps = List.copyOf(gaps);
    }
  }

  /**
   * Consecutive commits that can each be restored.
   *
   * @param firstCommit the oldest
   * @param firstTime its time
   * @param lastCommit the newest
   * @param lastTime its time
   */
  public record Range(long firstCommit, Instant firstTime, long lastCommit, Instant lastTime) {}

  /**
   * Consecutive commits that are not in the archive.
   *
   * @param firstCommit the oldest
   * @param lastCommit the newest
   */
  public record Gap(long firstCommit, long lastCommit) {}
}
