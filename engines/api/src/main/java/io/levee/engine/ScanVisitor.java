package io.levee.engine;

/** Receives the entries of one {@link Engine#scan} in key order. */
@FunctionalInterface
public interface ScanVisitor {

  /**
   * Receives one entry.
   *
   * @param key the key, owned by the visitor
   * @param value the value, owned by the visitor
   * @return {@code true} to continue, or {@code false} to end the scan, in which case the engine
   *     does not advance past this entry
   */
  boolean visit(byte[] key, byte[] value);
}
