package io.levee.activemq.migration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The store in {@code copyFrom}: its identity, its lock and the marks that a migration leaves in
 * it. {@code toString} names it without a password, and {@link #close} releases the lock.
 */
interface FormerSource extends AutoCloseable {

  /** The name of the mark that records a copy. */
  String COPIED = "copied-to-levee";

  /**
   * Whether there is a store. Call this first.
   *
   * @throws IOException if that cannot be determined
   */
  boolean exists() throws IOException;

  /** Throws if the contents suggest that this is the wrong store to copy. */
  void requirePlausible() throws IOException;

  /** The directories in and beside which to look for unread journals. */
  default List<Path> roots() throws IOException {
    return List.of();
  }

  /** The directories whose journals a copy reads, or that archive consumed ones. */
  default List<Path> covered() throws IOException {
    return List.of();
  }

  /** The directories that a copy reads, by names that survive a move of the store. */
  default Map<String, Path> parts() throws IOException {
    return Map.of();
  }

  /** Whether the store was last opened with the wrong element, which found no messages. */
  default boolean wasMisread() throws IOException {
    return false;
  }

  /** Identifies the contents, wherever the store is. */
  String checksum() throws IOException;

  /** Whether the contents are those that had {@code checksum}. */
  boolean isStill(String checksum) throws IOException;

  /** Where the store was copied to; empty if it was not, or was used since. */
  Optional<String> target() throws IOException;

  /** The checksum in the mark of a copy, whether or not the store was used since. */
  Optional<String> marked() throws IOException;

  /** Records that the contents with {@code checksum} were copied, unless that is recorded. */
  void mark(String checksum, Path target) throws IOException;

  /** Keeps other brokers out. Throws if one has the store open. */
  void lock() throws Exception;

  /** Opens the locked store for reading. Throws if it has in-doubt XA transactions. */
  FormerStore open() throws Exception;

  /** Makes every broker refuse to start on the store. Can be repeated, and destroys nothing. */
  void retire(String checksum, Path target) throws IOException;

  boolean isRetired() throws IOException;

  @Override
  void close() throws IOException;
}
