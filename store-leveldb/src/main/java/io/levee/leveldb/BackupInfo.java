package io.levee.leveldb;

import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * A backup that was written, verified or restored.
 *
 * @param storeId the store that was backed up; a restored store keeps this id
 * @param commitNumber the store's last commit in the backup
 * @param createdAt when the backup began; it has everything that was confirmed before, unless it is
 *     a {@linkplain StoreBackup#rescue rescue}
 * @param bytes the size of the backup
 * @param copiedBytes how many of those the call wrote: what had changed for a backup, all for a
 *     restore, and none for a verification
 * @param warnings what an operator should know; usually empty
 */
public record BackupInfo(
    UUID storeId,
    long commitNumber,
    Instant createdAt,
    long bytes,
    long copiedBytes,
    List<String> warnings) {

  /** Copies {@code warnings}. */
  public BackupInfo {
    warnings = List.copyOf(warnings);
  }
}
