package io.levee.micrometer;

import io.levee.store.ArchiveStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Publishes the lag and the gaps of a store's archive as gauges named {@code levee.archive.…}.
 * {@link StoreMeters#StoreMeters(io.levee.store.MessageStore)} includes them if its store has an
 * archive. For a {@code LeveePersistenceAdapter} in the same process:
 *
 * <pre>{@code
 * new ArchiveMeters(adapter::archiveStatus, Tags.empty()).bindTo(registry);
 * }</pre>
 */
public final class ArchiveMeters implements MeterBinder {

  private final Supplier<Optional<ArchiveStatus>> source;
  private final Tags tags;

  /**
   * Creates meters that get the status from {@code source} each time they are read.
   *
   * @param source supplies the status; while it is empty, as on a standby, the gauges are {@code
   *     NaN}
   * @param tags distinguish this store from others in the same registry
   */
  public ArchiveMeters(Supplier<Optional<ArchiveStatus>> source, Iterable<Tag> tags) {
    this.source = source;
    this.tags = Tags.of(tags);
  }

  /** Registers the meters, replacing any with the same names and tags. */
  @Override
  public void bindTo(MeterRegistry registry) {
    Binding<ArchiveStatus> levee = new Binding<>(registry, source, tags);
    levee
        .about("How long the oldest commit that is not archived has waited")
        .nanos("archive.lag", s -> TimeUnit.MILLISECONDS.toNanos(s.lagMillis()));
    levee
        .about("Confirmed commits that are not archived")
        .gauge("archive.lag.commits", ArchiveStatus::lagCommits);
    levee
        .about("Size of the log files that the store keeps only for the archive")
        .byteGauge("archive.backlog", ArchiveStatus::backlogBytes);
    // As a counter it would jump from 0 at each takeover, which looks like new gaps.
    levee
        .about("How often the archive has lost commits, also before restarts and takeovers")
        .gauge("archive.gaps", ArchiveStatus::gaps);
    levee
        .about("1 if the archive can restore its newest commit")
        .gauge("archive.restorable", s -> s.restorable() ? 1 : 0);
    levee
        .about("1 if the last write to the archive failed")
        .gauge("archive.failing", s -> s.error().isEmpty() ? 0 : 1);
  }
}
