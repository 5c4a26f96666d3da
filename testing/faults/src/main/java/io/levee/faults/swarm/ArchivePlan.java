package io.levee.faults.swarm;

import io.levee.faults.archive.ArchiveFault;
import io.levee.faults.swarm.Plan.Fault;
import io.levee.leveldb.archive.ArchiveOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * What a seed with an archive does.
 *
 * @param store its faults are those of the incidents
 * @param late whether the store ages before it gets the archive
 * @param wakeEvery see {@link ArchiveMain#format}
 * @param leftOut the archive's faults that the seed drew and this machine cannot inject
 */
record ArchivePlan(
    Plan store,
    List<Incident> incidents,
    Set<Limit> limits,
    boolean late,
    int wakeEvery,
    int bufferedPercent,
    List<ArchiveFault> leftOut) {

  /** The store's fault strikes while that of the archive lasts. */
  record Incident(Optional<ArchiveFault> archive, Optional<Fault> store) {

    boolean hasOutage() {
      return archive.filter(ArchiveFault::isOutage).isPresent();
    }

    @Override
    public String toString() {
      return archive.map(fault -> fault + "+").orElse("")
          + store.map(Fault::toString).orElse("load");
    }
  }

  /** The options that are small enough to act within a seed. */
  enum Limit {
    RETENTION,
    SIZE,
    BACKLOG
  }

  private static final List<ArchiveFault> ARCHIVE_FAULTS = List.of(ArchiveFault.values());
  private static final long MIB = 1 << 20;
  private static final long RETENTION_MILLIS = 2_000;

  /** Only the first four can strike while a fault holds the threads of the archive. */
  private static final List<Fault> FAULTS =
      List.of(
          Fault.KILL,
          Fault.KILL,
          Fault.POWER_CUT,
          Fault.RESTART,
          Fault.KILL,
          Fault.POWER_CUT,
          Fault.POWER_CUT,
          Fault.IO_ERROR,
          Fault.DISK_FULL);

  /** A third of the seeds leave the archive's disk alone. */
  static ArchivePlan choose(SplittableRandom random, Set<Fault> unavailable) {
    SplittableRandom draws = random.split();
    boolean healthy = draws.nextInt(3) == 2;
    List<Incident> incidents = new ArrayList<>();
    List<Fault> leftOut = new ArrayList<>();
    List<ArchiveFault> archiveLeftOut = new ArrayList<>();
    boolean crashed = false;
    for (int left = draws.nextInt(3) == 0 ? 3 : 2; left > 0; left--) {
      Optional<ArchiveFault> archive =
          Optional.of(ARCHIVE_FAULTS.get(draws.nextInt(ARCHIVE_FAULTS.size())))
              .filter(fault -> !healthy && (incidents.isEmpty() || draws.nextInt(4) > 0));
      int choices = archive.filter(ArchiveFault::holdsThreads).isPresent() ? 4 : FAULTS.size();
      boolean alone = archive.isPresent() && draws.nextInt(3) == 0;
      // A new JVM costs as much as the rest of a seed, so few seeds crash twice.
      Fault drawn =
          crashed && draws.nextInt(4) > 0 ? Fault.RESTART : FAULTS.get(draws.nextInt(choices));
      Optional<Fault> store = alone ? Optional.empty() : Optional.of(drawn);
      crashed |= !alone && drawn != Fault.RESTART;
      archive.filter(fault -> !isAvailable(fault, unavailable)).ifPresent(archiveLeftOut::add);
      store.filter(unavailable::contains).ifPresent(leftOut::add);
      incidents.add(
          new Incident(
              archive.filter(fault -> isAvailable(fault, unavailable)),
              store.filter(fault -> !unavailable.contains(fault))));
    }
    return of(random, incidents, leftOut, archiveLeftOut);
  }

  static ArchivePlan withoutFaults(SplittableRandom random) {
    return of(random, List.of(), List.of(), List.of());
  }

  private static boolean isAvailable(ArchiveFault fault, Set<Fault> unavailable) {
    return !(fault.needsDisk() && unavailable.contains(Fault.POWER_CUT))
        && !(fault == ArchiveFault.IO_ERRORS && unavailable.contains(Fault.IO_ERROR));
  }

  private static ArchivePlan of(
      SplittableRandom random,
      List<Incident> incidents,
      List<Fault> leftOut,
      List<ArchiveFault> archiveLeftOut) {
    List<Fault> faults = incidents.stream().flatMap(each -> each.store().stream()).toList();
    boolean broker = random.nextInt(12) == 0;
    Plan store =
        new Plan(
            Settings.random(random, broker, Plan.reserveBytes(faults)),
            random.nextInt(8) > 0,
            random.nextInt(3),
            faults,
            false,
            List.copyOf(leftOut));
    Set<Limit> limits = EnumSet.noneOf(Limit.class);
    for (Limit limit : List.of(Limit.RETENTION, Limit.SIZE)) {
      if (random.nextInt(5) == 0) {
        limits.add(limit);
      }
    }
    // The workload could overrun this limit even on a healthy disk, where no gap is accepted.
    if (random.nextInt(3) == 0 && incidents.stream().anyMatch(Incident::hasOutage)) {
      limits.add(Limit.BACKLOG);
    }
    return new ArchivePlan(
        store,
        List.copyOf(incidents),
        limits,
        random.nextInt(5) == 0,
        random.nextBoolean() || incidents.isEmpty() ? random.nextInt(1, 6) : 0,
        random.nextInt(3) == 0 && !broker ? 90 : 0,
        List.copyOf(archiveLeftOut));
  }

  ArchiveOptions options(Path directory) {
    ArchiveOptions defaults = ArchiveOptions.of(directory);
    return new ArchiveOptions(
        directory,
        limits.contains(Limit.RETENTION) ? RETENTION_MILLIS : defaults.retentionMillis(),
        limits.contains(Limit.SIZE) ? MIB : defaults.maxBytes(),
        limits.contains(Limit.BACKLOG) ? MIB : defaults.maxBacklogBytes());
  }

  boolean needsDisk() {
    return incidents.stream()
        .flatMap(incident -> incident.archive().stream())
        .anyMatch(ArchiveFault::needsDisk);
  }

  @Override
  public String toString() {
    return "%s %s %s limits=%s wake=%d buffered=%d%%%s"
        .formatted(
            store.settings().format(),
            store.aged() ? "aged" : "young",
            incidents,
            limits,
            wakeEvery,
            bufferedPercent,
            late ? " late" : "");
  }
}
