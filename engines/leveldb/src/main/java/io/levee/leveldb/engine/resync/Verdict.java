package io.levee.leveldb.engine.resync;

/** What can be said about a key and value that no outer checksum protects. */
public enum Verdict {
  /** A checksum of their own matches. */
  VERIFIED,
  /** They are well-formed, but have no checksum. */
  PLAUSIBLE,
  /** They are damaged, or are no key and value at all. */
  BAD;

  /** Judges a key and its value. */
  @FunctionalInterface
  public interface Judge {
    /** Does not throw, whatever the bytes. */
    Verdict judge(byte[] key, byte[] value);
  }
}
