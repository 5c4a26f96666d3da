package io.levee.activemq.admin;

import io.levee.activemq.StoreFiguresMBean;
import io.levee.activemq.destination.StoreHandle;
import io.levee.store.DiskUse;
import io.levee.store.Stall;
import io.levee.store.Stall.Cause;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreMetrics.StallTime;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.OpenDataException;
import javax.management.openmbean.TabularData;
import org.apache.activemq.broker.jmx.PersistenceAdapterView;
import org.apache.activemq.store.PersistenceAdapter;

/** Reads the figures of the adapter's store, each at the moment that it is asked for. */
public abstract class StoreMetricsReader extends PersistenceAdapterView
    implements StoreFiguresMBean {

  private static final int HOLDERS_SHOWN = 20;

  private final StoreHandle handle;
  private final StatisticsText statistics;

  protected StoreMetricsReader(PersistenceAdapter adapter, StoreHandle handle) {
    super(adapter);
    this.handle = handle;
    this.statistics = new StatisticsText(System::nanoTime);
  }

  private StoreMetrics metrics() {
    return handle.metrics().orElseThrow(() -> new IllegalStateException("The store is not open."));
  }

  private StallTime stall(Cause cause) {
    return metrics().stallTimes().get(cause);
  }

  private static long micros(long nanos) {
    return TimeUnit.NANOSECONDS.toMicros(nanos);
  }

  private static long millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  /** Of a store that has failed the broker was told; looking at it is no reason to do so again. */
  private DiskUse diskUse(int limit) throws IOException {
    String failure = metrics().status().failure();
    if (!failure.isEmpty()) {
      throw new IOException(failure);
    }
    return handle.call(store -> store.diskUse(limit));
  }

  @Override
  public String getStatistics() {
    return statistics.of(metrics());
  }

  /** Answers what they were, as the broker's own adapters do. */
  @Override
  public String resetStatistics() {
    return statistics.reset(metrics());
  }

  @Override
  public String[] getLongestStalls() {
    return metrics().longestStalls().stream().map(StoreMetricsReader::text).toArray(String[]::new);
  }

  private static String text(Stall stall) {
    String during =
        stall.during().stream().sorted().map(Enum::name).collect(Collectors.joining(" and "));
    return String.format(
        Locale.ROOT,
        "%s %,d ms %s while %s",
        Instant.ofEpochMilli(stall.beganAtMillis()),
        stall.lastedMillis(),
        stall.cause(),
        during);
  }

  @Override
  public long getDeadBytes() throws IOException {
    return diskUse(1).deadBytes();
  }

  @Override
  public CompositeData getKeyBytes() throws IOException, OpenDataException {
    return OpenData.keyBytes(diskUse(1));
  }

  @Override
  public TabularData getDiskHolders() throws IOException, OpenDataException {
    return listDiskHolders(HOLDERS_SHOWN);
  }

  @Override
  public TabularData listDiskHolders(int limit) throws IOException, OpenDataException {
    return OpenData.holders(diskUse(limit));
  }

  @Override
  public String getFailure() {
    return metrics().status().failure();
  }

  @Override
  public long getDiskUsedBytes() {
    return metrics().status().diskBytes();
  }

  @Override
  public long getDiskFreeBytes() {
    return metrics().status().usableDiskBytes();
  }

  @Override
  public long getDiskReserveBytes() {
    return metrics().status().reserveBytes();
  }

  @Override
  public long getMessagesIn() {
    return metrics().in().messages();
  }

  @Override
  public long getBytesIn() {
    return metrics().in().bytes();
  }

  @Override
  public long getMessagesOut() {
    return metrics().out().messages();
  }

  @Override
  public long getBytesOut() {
    return metrics().out().bytes();
  }

  @Override
  public long getCommittedTransactions() {
    return metrics().status().transactions();
  }

  @Override
  public long getRefusedTransactions() {
    return metrics().refusals();
  }

  @Override
  public long getWrittenBatches() {
    return metrics().status().writes();
  }

  @Override
  public long getCommitCount() {
    return metrics().commits().count();
  }

  @Override
  public long getCommitTotalMillis() {
    return millis(metrics().commits().totalNanos());
  }

  @Override
  public long getCommitP50Micros() {
    return micros(metrics().commits().p50Nanos());
  }

  @Override
  public long getCommitP99Micros() {
    return micros(metrics().commits().p99Nanos());
  }

  @Override
  public long getCommitP999Micros() {
    return micros(metrics().commits().p999Nanos());
  }

  @Override
  public long getCommitMaxMicros() {
    return micros(metrics().commits().maxNanos());
  }

  @Override
  public long getSyncCount() {
    return metrics().syncs().count();
  }

  @Override
  public long getSyncTotalMillis() {
    return millis(metrics().syncs().totalNanos());
  }

  @Override
  public long getSyncP50Micros() {
    return micros(metrics().syncs().p50Nanos());
  }

  @Override
  public long getSyncP99Micros() {
    return micros(metrics().syncs().p99Nanos());
  }

  @Override
  public long getSyncP999Micros() {
    return micros(metrics().syncs().p999Nanos());
  }

  @Override
  public long getSyncMaxMicros() {
    return micros(metrics().syncs().maxNanos());
  }

  @Override
  public long getPageCount() {
    return metrics().pages().count();
  }

  @Override
  public long getPageTotalMillis() {
    return millis(metrics().pages().totalNanos());
  }

  @Override
  public long getPageP50Micros() {
    return micros(metrics().pages().p50Nanos());
  }

  @Override
  public long getPageP99Micros() {
    return micros(metrics().pages().p99Nanos());
  }

  @Override
  public long getPageP999Micros() {
    return micros(metrics().pages().p999Nanos());
  }

  @Override
  public long getPageMaxMicros() {
    return micros(metrics().pages().maxNanos());
  }

  @Override
  public int getOpenPages() {
    return metrics().openPages();
  }

  @Override
  public boolean isQueueFullNow() {
    return stall(Cause.QUEUE_FULL).now();
  }

  @Override
  public long getQueueFullCount() {
    return stall(Cause.QUEUE_FULL).count();
  }

  @Override
  public long getQueueFullMillis() {
    return stall(Cause.QUEUE_FULL).millis();
  }

  @Override
  public boolean isReserveReachedNow() {
    return stall(Cause.DISK_RESERVE).now();
  }

  @Override
  public long getReserveReachedCount() {
    return stall(Cause.DISK_RESERVE).count();
  }

  @Override
  public long getReserveReachedMillis() {
    return stall(Cause.DISK_RESERVE).millis();
  }

  @Override
  public long getSlowWriteCount() {
    return stall(Cause.SLOW_WRITE).count();
  }

  @Override
  public long getSlowWriteMillis() {
    return stall(Cause.SLOW_WRITE).millis();
  }

  @Override
  public boolean isCompactingNow() {
    return metrics().compactions().running();
  }

  @Override
  public long getCompactionCount() {
    return metrics().compactions().count();
  }

  @Override
  public long getCompactionMillis() {
    return metrics().compactions().millis();
  }

  @Override
  public long getCompactedBytes() {
    return metrics().compactions().bytes();
  }

  @Override
  public long getBranchesInDoubt() {
    return metrics().branchesInDoubt();
  }
}
