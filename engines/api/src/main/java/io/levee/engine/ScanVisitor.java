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

  /**
   * Receives a key whose value alone is damaged, if the engine can go on after it. By default the
   * scan fails.
   *
   * @param key the key, owned by the visitor
   * @param damage the error that names it
   * @return as {@link #visit}
   */
  default boolean unreadable(byte[] key, EngineException damage) {
    throw damage;
  }
}
