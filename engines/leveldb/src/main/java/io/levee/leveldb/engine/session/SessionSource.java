package io.levee.leveldb.engine.session;

import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * What an engine offers to the sessions of other processes.
 *
 * @param views takes a snapshot
 * @param sizes estimates the bytes of a range on disk
 */
public record SessionSource(
    Supplier<View> views, ToLongFunction<KeyRange> sizes, EditEndpoint edits) {

  /** A snapshot for any number of scans by one thread. It keeps deleted data on disk while open. */
  public interface View extends AutoCloseable {

    /** As {@link io.levee.engine.Engine#scan}, but the visitor must not read. */
    boolean scan(KeyRange range, ScanVisitor visitor);

    @Override
    void close();
  }
}
