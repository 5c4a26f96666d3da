package io.levee.activemq;

import io.levee.store.ArchiveStatus;
import java.util.Optional;

/** Implements the {@link ArchiveAttributes} that come from the status. */
interface ArchiveView extends ArchiveAttributes {

  /** Empty without an archive. */
  Optional<ArchiveStatus> archiveStatus();

  @Override
  default long getArchivedCommit() {
    return archiveStatus().map(ArchiveStatus::archivedCommit).orElse(0L);
  }

  @Override
  default long getArchiveLagMillis() {
    return archiveStatus().map(ArchiveStatus::lagMillis).orElse(0L);
  }

  @Override
  default long getArchiveLagCommits() {
    return archiveStatus().map(ArchiveStatus::lagCommits).orElse(0L);
  }

  @Override
  default long getArchiveBacklogBytes() {
    return archiveStatus().map(ArchiveStatus::backlogBytes).orElse(0L);
  }

  @Override
  default long getArchiveGaps() {
    return archiveStatus().map(ArchiveStatus::gaps).orElse(0L);
  }

  @Override
  default boolean isArchiveRestorable() {
    return archiveStatus().map(ArchiveStatus::restorable).orElse(false);
  }

  @Override
  default String getArchiveError() {
    return archiveStatus().map(ArchiveStatus::error).orElse("");
  }
}
