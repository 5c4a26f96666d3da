package io.levee.leveldb.tools.repair.context;

import io.levee.leveldb.damage.MessageIds;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;

/**
 * What all steps of one rebuild share.
 *
 * @param nowMillis the time for records whose own is lost
 */
public record Rebuild(
    SourceRecords source,
    TargetWriter target,
    HeadRebuilder head,
    NameResolver names,
    ReportBuilder report,
    LossLedger ledger,
    MessageIds ids,
    ProgressListener progress,
    long nowMillis) {

  /** The default size of the store's producer table; lost records are recreated up to this many. */
  public static final int MAX_PRODUCERS = 10_000;
}
