package io.levee.micrometer;

import io.levee.store.MessageStore;
import io.levee.store.Stall.Cause;
import io.levee.store.StoreException;
import io.levee.store.StoreMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The figures of a store as meters called {@code levee.…}. Of an embedded store:
 *
 * <pre>{@code
 * new StoreMeters(store).bindTo(registry);
 * }</pre>
 *
 * <p>Of a broker in the same process, as a bean of Spring Boot, which binds it by itself:
 *
 * <pre>{@code
 * @Bean
 * StoreMeters storeMeters(LeveePersistenceAdapter adapter) {
 *   return new StoreMeters(adapter::metrics, Tags.empty());
 * }
 * }</pre>
 *
 * <p>Nothing is measured twice: each meter asks the store when it is read. While there is no open
 * store, gauges are {@code NaN} and what counts stays where it was.
 */
public final class StoreMeters implements MeterBinder {

  private final Supplier<Optional<StoreMetrics>> source;
  private final Tags tags;

  /** The meters of {@code store}, without tags of their own. */
  public StoreMeters(MessageStore store) {
    this(() -> metricsOf(store), Tags.empty());
  }

  /**
   * The meters of whatever store there is when they are read.
   *
   * @param source its metrics, or empty while there is none
   * @param tags what tells it from others in the same registry
   */
  public StoreMeters(Supplier<Optional<StoreMetrics>> source, Iterable<Tag> tags) {
    this.source = source;
    this.tags = Tags.of(tags);
  }

  private static Optional<StoreMetrics> metricsOf(MessageStore store) {
    try {
      return Optional.of(store.metrics());
    } catch (StoreException e) {
      return Optional.empty(); // it was closed
    }
  }

  /**
   * Registers the meters. Those that a registry has of their names and tags go, as when a store was
   * opened again and is bound in place of the one before.
   */
  @Override
  public void bindTo(MeterRegistry registry) {
    Binding<StoreMetrics> levee = new Binding<>(registry, source, tags);
    bindWork(levee);
    bindStalls(levee);
    bindDisk(levee);
    ScrubMeters.bind(
        new Binding<>(registry, () -> source.get().map(StoreMetrics::scrub), tags), "scrub.");
  }

  private static void bindWork(Binding<StoreMetrics> levee) {
    levee
        .about("Store transactions, including housekeeping")
        .counter("transactions", m -> m.status().transactions(), "outcome", "committed")
        .counter("transactions", StoreMetrics::refusals, "outcome", "refused");
    levee
        .about("Messages added to or removed from destinations")
        .counter("messages", m -> m.in().messages(), "direction", "in")
        .counter("messages", m -> m.out().messages(), "direction", "out");
    levee
        .about("Bytes of messages added to or removed from destinations")
        .byteCounter("traffic", m -> m.in().bytes(), "direction", "in")
        .byteCounter("traffic", m -> m.out().bytes(), "direction", "out");
    levee.about("Commit latency").latency("commit", StoreMetrics::commits);
    levee.about("Latency of synced writes (fsync)").latency("sync", StoreMetrics::syncs);
    levee.about("Latency of reading a page of messages").latency("page", StoreMetrics::pages);
    levee.about("Page reads in progress").gauge("pages.open", StoreMetrics::openPages);
    levee
        .about("Prepared XA branches awaiting commit or rollback")
        .gauge("branches.in.doubt", StoreMetrics::branchesInDoubt);
    levee
        .about("1 if the store has failed and must be reopened")
        .gauge("failed", m -> m.status().failure().isEmpty() ? 0 : 1);
  }

  private static void bindStalls(Binding<StoreMetrics> levee) {
    for (Cause cause : Cause.values()) {
      String name = cause.name().toLowerCase(Locale.ROOT);
      levee
          .about("Write stalls and the time producers were blocked by them")
          .timer(
              "stall",
              m -> m.stallTimes().get(cause).count(),
              m -> TimeUnit.MILLISECONDS.toNanos(m.stallTimes().get(cause).millis()),
              "cause",
              name);
      levee
          .about("1 while producers are blocked by a write stall")
          .gauge("stalled", m -> m.stallTimes().get(cause).now() ? 1 : 0, "cause", name);
    }
  }

  private static void bindDisk(Binding<StoreMetrics> levee) {
    levee.about("Size of the store's files").byteGauge("disk.used", m -> m.status().diskBytes());
    levee
        .about("Free space on the store's disk")
        .byteGauge("disk.free", m -> m.status().usableDiskBytes());
    levee
        .about("Disk reserve: the free space below which sends are rejected")
        .byteGauge("disk.reserve", m -> m.status().reserveBytes());
    levee
        .about("Compactions requested by the store")
        .timer(
            "compaction",
            m -> m.compactions().count(),
            m -> TimeUnit.MILLISECONDS.toNanos(m.compactions().millis()));
    levee
        .about("1 while a compaction is reclaiming disk space")
        .gauge("compacting", m -> m.compactions().running() ? 1 : 0);
    levee
        .about("Size of the compacted key ranges before compaction")
        .byteCounter("compacted", m -> m.compactions().bytes());
  }
}
