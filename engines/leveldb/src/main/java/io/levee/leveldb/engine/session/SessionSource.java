package io.levee.leveldb.engine.session;

import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * What an engine offers to the sessions of other processes.
 *
 * @param views takes a snapshot
 * @param sizes estimates the bytes of a range on disk
 * @param backupFilter wraps the visitor of a backup
 */
public record SessionSource(
    Supplier<View> views,
    ToLongFunction<KeyRange> sizes,
    EditEndpoint edits,
    UnaryOperator<ScanVisitor> backupFilter) {

  /** A snapshot for any number of scans by one thread. It keeps deleted data on disk while open. */
  public interface View extends AutoCloseable {

    /** As {@link io.levee.engine.Engine#scan}, but the visitor must not read this view. */
    boolean scan(KeyRange range, ScanVisitor visitor);

    @Override
    void close();
  }
}
