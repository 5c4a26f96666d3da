package io.levee.leveldb.engine;

import java.util.Optional;

/**
 * Tells an engine which of its commit log an archive still needs. The answer is in a key that the
 * store writes with each batch, so a follower in a cluster keeps the same commits as its leader.
 * Only Levee implements it.
 */
public interface LogRetention {

  /**
   * What the key says.
   *
   * @param written the last commit that was written
   * @param archived the last commit that was archived by then
   */
  record Commits(long written, long archived) {}

  /** The most disk space that dead segments may keep. */
  long maxBytes();

  /** The key whose value {@link #read} takes. */
  byte[] key();

  /** Empty if the value is damaged. */
  Optional<Commits> read(byte[] value);
}
