package io.levee.leveldb.archive;

import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * The state that was restored from an archive.
 *
 * @param storeId the archived store's id, which the restored one keeps
 * @param timeline the id of the timeline that was read
 * @param commitNumber the last commit in the restored store
 * @param committedAt that commit's time
 * @param bytes how much of the archive was read
 * @param warnings what an operator should know, such as a damaged file that was not needed
 */
public record RestoredState(
    UUID storeId,
    String timeline,
    long commitNumber,
    Instant committedAt,
    long bytes,
    List<String> warnings) {

  /** Copies {@code warnings}. */
  public RestoredState {
    warnings = List.copyOf(warnings);
  }
}
