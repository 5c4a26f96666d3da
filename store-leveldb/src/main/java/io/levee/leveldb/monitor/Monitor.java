package io.levee.leveldb.monitor;

import io.levee.engine.Engine;
import io.levee.leveldb.commit.Committer;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.measure.Measures;
import io.levee.leveldb.visible.Visible;
import io.levee.store.DiskUse;
import io.levee.store.StoreException;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import java.util.function.Supplier;

/**
 * Answers what an operator asks of the store. A store that has failed still tells its figures, but
 * those of its disk.
 */
public final class Monitor {

  private final Measures measures;
  private final Engine engine;
  private final StoreGateway gateway;
  private final Committer committer;
  private final Visible visible;
  private final DiskUseReader diskUse;
  private final long reserveBytes;

  public Monitor(
      Measures measures,
      StoreGateway gateway,
      Committer committer,
      Visible visible,
      DiskUseReader diskUse,
      long reserveBytes) {
    this.measures = measures;
    this.engine = measures.engine();
    this.gateway = gateway;
    this.committer = committer;
    this.visible = visible;
    this.diskUse = diskUse;
    this.reserveBytes = reserveBytes;
  }

  public StoreStatus status() {
    return alsoWhenFailed(this::statusNow);
  }

  public StoreMetrics metrics() {
    return alsoWhenFailed(() ->
        measures.metrics(
            statusNow(),
            visible.traffic().in(),
            visible.traffic().out(),
            visible.branchesInDoubt()));
  }

  public DiskUse diskUse(int limit) {
    return gateway.reading(() -> diskUse.read(limit));
  }

  private <T> T alsoWhenFailed(Supplier<T> figures) {
    return committer.failure().isPresent() && !gateway.isClosed()
        ? figures.get()
        : gateway.reading(figures);
  }

  private StoreStatus statusNow() {
    boolean works = committer.failure().isEmpty();
    return new StoreStatus(
        committer.commitNumber(),
        measures.transactions(),
        committer.writes(),
        works ? engine.diskBytes() : 0,
        works ? engine.usableDiskBytes() : 0,
        reserveBytes,
        committer.failure().map(StoreException::getMessage).orElse(""));
  }
}
