package io.levee.store;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of a {@link Scrubber}.
 *
 * @param running whether a pass over the store or its archive is running
 * @param progress the share of the running pass that is done, from 0 to 1; 0 between passes
 * @param passes the passes over the store that were completed since it was opened
 * @param bytesRead the bytes read since the store was opened
 * @param lastPassEnd when the last pass was completed, also before a restart; empty if none was
 * @param findings one for each damaged file. A finding stays, also after a restart, until its file
 *     has left the store or a later pass finds it intact
 */
public record ScrubStatus(
    boolean running,
    double progress,
    long passes,
    long bytesRead,
    Optional<Instant> lastPassEnd,
    List<ScrubFinding> findings) {

  /** The status of a store that has never been scrubbed, or has no scrubber. */
  public static final ScrubStatus NONE =
      new ScrubStatus(false, 0, 0, 0, Optional.empty(), List.of());

  /** Copies the findings. */
  public ScrubStatus {
    findings = List.copyOf(findings);
  }

  /** Returns the number of files with damage in data that the store needs. */
  public int liveDamageCount() {
    return (int) findings.stream().filter(ScrubFinding::live).count();
  }

  /** Returns the number of files with damage only in data that the store no longer needs. */
  public int deadDamageCount() {
    return findings.size() - liveDamageCount() - archiveDamageCount();
  }

  /** Returns the number of damaged commit files and bases in the archive, up to 100. */
  public int archiveDamageCount() {
    return (int) findings.stream().filter(ScrubFinding::inArchive).count();
  }
}
