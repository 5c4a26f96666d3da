package io.levee.activemq.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.StoreStatus;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.usage.StoreUsage;
import org.apache.activemq.usage.SystemUsage;
import org.junit.jupiter.api.Test;

/** The size of a store as the broker and others are told it. */
final class ReportedSizeTest {

  private static final long MIB = 1 << 20;
  private static final long LIMIT = 1_000 * MIB;

  private final BusyUsage store = new BusyUsage();
  private final ReportedSize size = new ReportedSize(Path.of("store"), usage());

  /** The broker's figures, with somebody at work on them while the limit is asked for. */
  private static final class BusyUsage extends StoreUsage {
    private volatile Runnable atWork = () -> {};

    @Override
    public long getLimit() {
      Runnable other = atWork;
      atWork = () -> {};
      other.run();
      return LIMIT;
    }
  }

  private SystemUsage usage() {
    SystemUsage usage = new SystemUsage();
    usage.setStoreUsage(store);
    return usage;
  }

  private static StoreStatus status(long taken, long free, long reserve) {
    return new StoreStatus(1, 1, 1, taken, free, reserve, "");
  }

  /** Without unwritten messages and jobs. */
  private long reported(StoreStatus status) {
    return size.of(status, 0, 0, () -> LIMIT + 1);
  }

  /** A broker asks for the size with its limits locked; a console asks for it without. */
  @Test
  void whoAsksForTheSizeKeepsNobodyFromIt() throws Exception {
    StoreStatus full = status(7, 0, MIB);
    store.atWork = () -> CompletableFuture.supplyAsync(() -> reported(full)).join();

    CompletableFuture<Long> told = CompletableFuture.supplyAsync(() -> reported(full));

    assertThat(told.get(1, TimeUnit.MINUTES)).isEqualTo(LIMIT);
  }

  /** The child's lock, taken under the parent's, can deadlock with a change of the limit. */
  @Test
  void splitUsageReadsTheLimitFromItsParent() {
    SystemUsage parent = usage();
    SystemUsage producers = new SystemUsage(parent, "Producer");
    producers.setStoreUsage(
        new StoreUsage(parent.getStoreUsage(), "store") {
          @Override
          public long getLimit() {
            throw new AssertionError("locked the child");
          }
        });

    ReportedSize split = new ReportedSize(Path.of("store"), producers);

    assertThat(split.of(status(7, 0, MIB), 0, 0, () -> 7)).isEqualTo(LIMIT);
  }

  @Test
  void aStoreHasReachedItsLimitShortlyBeforeTheReserve() {
    assertThat(reported(status(7, 576 * MIB, 512 * MIB))).isEqualTo(7);
    assertThat(reported(status(7, 576 * MIB - 1, 512 * MIB))).isEqualTo(LIMIT);
    assertThat(reported(status(LIMIT + 1, 0, 512 * MIB))).isEqualTo(LIMIT + 1);
    assertThat(reported(status(7, 576 * MIB, 512 * MIB))).isEqualTo(7);
    assertThat(reported(status(7, 0, 0))).as("without a reserve").isEqualTo(7);
  }

  @Test
  void jobsDoNotCountButAFullDiskDoes() {
    assertThat(size.of(status(100, 0, 0), 5, 70, () -> LIMIT + 1)).isEqualTo(35);
    assertThat(size.of(status(100, 0, 0), 5, 170, () -> LIMIT + 1)).isEqualTo(5);
    assertThat(size.of(status(100, 0, MIB), 0, 100, () -> LIMIT + 1)).isEqualTo(LIMIT);
  }

  @Test
  void deadSpaceDoesNotCountUpToWhatJobsCanAccountFor() {
    assertThat(size.of(status(300, 0, 0), 0, 0, () -> 7)).as("before any job").isEqualTo(300);
    assertThat(size.of(status(300, 0, 0), 0, 100, () -> 7)).isEqualTo(7);
    assertThat(size.of(status(300, 0, 0), 0, 0, () -> 7)).as("after the last job").isEqualTo(7);
    assertThat(size.of(status(1_000, 0, 0), 0, 0, () -> 7)).isEqualTo(600);
  }

  @Test
  void aStoreThatHasFailedIsNotAFullOne() {
    assertThat(reported(new StoreStatus(1, 1, 1, 0, 0, MIB, "a write failed"))).isZero();
  }
}
