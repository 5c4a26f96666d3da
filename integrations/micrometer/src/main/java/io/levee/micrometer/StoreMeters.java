package io.levee.micrometer;

import io.levee.store.ArchiveStatus;
import io.levee.store.MessageStore;
import io.levee.store.ScrubStatus;
import io.levee.store.Stall.Cause;
import io.levee.store.StoreException;
import io.levee.store.StoreMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Publishes the metrics of a store as meters named {@code levee.…}. The package overview shows how
 * to bind an embedded store. For a broker in the same process, use {@code new
 * StoreMeters(adapter::metrics, Tags.empty())}, where {@code adapter} is its {@code
 * LeveePersistenceAdapter}. Spring Boot binds a bean of this type automatically.
 *
 * <p>The meters measure nothing themselves: each asks the store when it is read. While no store is
 * open, gauges are {@code NaN} and counters keep their last values.
 */
public final class StoreMeters implements MeterBinder {

  private final Supplier<Optional<StoreMetrics>> source;
  private final Supplier<Optional<ArchiveStatus>> archive;
  private final Tags tags;

  /**
   * Creates the meters of {@code store}, without additional tags. They include the {@link
   * ArchiveMeters} if it has an archive.
   */
  public StoreMeters(MessageStore store) {
    this(() -> metricsOf(store), () -> archiveOf(store), Tags.empty());
  }

  /**
   * Creates meters that get a store's metrics from {@code source} each time they are read.
   *
   * @param source supplies the metrics, or empty while no store is open
   * @param tags distinguish this store from others in the same registry
   */
  public StoreMeters(Supplier<Optional<StoreMetrics>> source, Iterable<Tag> tags) {
    this(source, Optional::empty, tags);
  }

  private StoreMeters(
      Supplier<Optional<StoreMetrics>> source,
      Supplier<Optional<ArchiveStatus>> archive,
      Iterable<Tag> tags) {
    this.source = source;
    this.archive = archive;
    this.tags = Tags.of(tags);
  }

  private static Optional<StoreMetrics> metricsOf(MessageStore store) {
    try {
      return Optional.of(store.metrics());
    } catch (StoreException e) {
      return Optional.empty(); // it was closed
    }
  }

  /** A closed store still returns its last status. */
  private static Optional<ArchiveStatus> archiveOf(MessageStore store) {
    return metricsOf(store).flatMap(open -> store.archiveStatus());
  }

  /**
   * Registers the meters, replacing any with the same names and tags. A reopened store can
   * therefore be bound in place of the closed one.
   */
  @Override
  public void bindTo(MeterRegistry registry) {
    Binding<StoreMetrics> levee = new Binding<>(registry, source, tags);
    bindWork(levee);
    bindStalls(levee);
    bindDisk(levee);
    bindScrub(new Binding<>(registry, () -> source.get().map(StoreMetrics::scrub), tags), "scrub.");
    if (archive.get().isPresent()) {
      new ArchiveMeters(archive, tags).bindTo(registry);
    }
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

  /** The meters of a scrubber, for a store and for a node of a cluster. */
  static void bindScrub(Binding<ScrubStatus> levee, String prefix) {
    levee
        .about(
            "Files in which the scrubber has found damage, in live data, dead data or the archive")
        .gauge(prefix + "damaged.files", ScrubStatus::liveDamageCount, "data", "live")
        .gauge(prefix + "damaged.files", ScrubStatus::deadDamageCount, "data", "dead")
        .gauge(prefix + "damaged.files", ScrubStatus::archiveDamageCount, "data", "archive");
    levee
        .about("1 while a scrub pass is running")
        .gauge(prefix + "running", s -> s.running() ? 1 : 0);
    levee
        .about("The share of the running scrub pass that is done")
        .gauge(prefix + "progress", ScrubStatus::progress);
    levee.about("Completed scrub passes").counter(prefix + "passes", ScrubStatus::passes);
    levee.about("Bytes read by the scrubber").byteCounter(prefix + "read", ScrubStatus::bytesRead);
    levee
        .about("When the last scrub pass was completed, in seconds since 1970; 0 if none was")
        .gauge(prefix + "last.end", s -> s.lastPassEnd().map(Instant::getEpochSecond).orElse(0L));
  }
}
