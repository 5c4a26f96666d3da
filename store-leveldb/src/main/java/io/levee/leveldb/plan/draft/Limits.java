package io.levee.leveldb.plan.draft;

import io.levee.store.Bytes;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;

/**
 * The size limits that planners enforce.
 *
 * @param inlineBytes bodies up to this size are stored with their header
 * @param chunkBytes the bytes in each chunk of a larger body
 * @param maxHeaderBytes the largest header
 * @param maxBodyBytes the largest body
 * @param maxNameBytes the longest name of a destination, in UTF-8
 * @param maxRetainedBytes the largest retained value, header and body
 * @param maxValueBytes the largest value in a collection
 * @param maxPlannedBytes the most that one transaction writes
 */
public record Limits(
    int inlineBytes,
    int chunkBytes,
    int maxHeaderBytes,
    long maxBodyBytes,
    int maxNameBytes,
    int maxRetainedBytes,
    int maxValueBytes,
    long maxPlannedBytes) {

  /** Throws if a name is too long. {@code what} describes the name in the error. */
  public void checkLength(String what, Bytes name) {
    if (name.size() > maxNameBytes) {
      String start = name.toUtf8();
      throw new StoreException(
          Code.NAME_TOO_LONG,
          "The %s is %d bytes long: the limit is %d bytes (StoreOptions.maxNameBytes). It starts with %s"
              .formatted(
                  what,
                  name.size(),
                  maxNameBytes,
                  start.substring(0, Math.min(64, start.length()))));
    }
  }
}
