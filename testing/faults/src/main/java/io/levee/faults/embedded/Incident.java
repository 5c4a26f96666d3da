package io.levee.faults.embedded;

import io.levee.faults.archive.ArchiveVolume.ArchiveFault;
import io.levee.faults.archive.DamagedFile;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Round;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A fault of the store that strikes while one of its archive lasts. Either may be missing. */
public record Incident(Optional<ArchiveFault> archive, Optional<StoreFault> store)
    implements Fault<ArchivedStore> {

  /** Only the first four can strike while a fault holds the threads of the archive. */
  private static final List<StoreFault> STORE_FAULTS =
      List.of(
          StoreFault.KILL,
          StoreFault.KILL,
          StoreFault.POWER_CUT,
          StoreFault.RESTART,
          StoreFault.KILL,
          StoreFault.POWER_CUT,
          StoreFault.POWER_CUT,
          StoreFault.IO_ERROR,
          StoreFault.DISK_FULL);

  /** Long enough for the archive's thread to meet the fault. */
  private static final Duration STALL = Duration.ofMillis(200);

  /** More than the small backlog limit holds. */
  private static final long OVERRUN_BYTES = 2 << 20;

  /** Returns each fault alone, for {@link #draw} to combine. */
  public static Incident[] parts() {
    return Stream.concat(
            Stream.of(ArchiveFault.values()).map(Incident::of),
            STORE_FAULTS.stream().distinct().map(Incident::of))
        .toArray(Incident[]::new);
  }

  private static Incident of(ArchiveFault fault) {
    return new Incident(Optional.of(fault), Optional.empty());
  }

  private static Incident of(StoreFault fault) {
    return new Incident(Optional.empty(), Optional.of(fault));
  }

  /** Plans two or three incidents. A third of the plans leave the archive's disk alone. */
  public static List<Incident> draw(
      int round, List<Fault<? super ArchivedStore>> parts, SplittableRandom random) {
    List<ArchiveFault> outages =
        Stream.of(ArchiveFault.values()).filter(fault -> parts.contains(of(fault))).toList();
    boolean healthy =
        outages.isEmpty() || (random.nextInt(3) == 0 && outages.size() < parts.size());
    List<Incident> plan = new ArrayList<>();
    boolean crashed = false;
    for (int left = random.nextInt(3) == 0 ? 3 : 2; left > 0; left--) {
      Optional<ArchiveFault> archive =
          healthy || (!plan.isEmpty() && random.nextInt(4) == 0)
              ? Optional.empty()
              : Optional.of(outages.get(random.nextInt(outages.size())));
      int choices =
          archive.filter(ArchiveFault::holdsThreads).isPresent() ? 4 : STORE_FAULTS.size();
      boolean alone = archive.isPresent() && random.nextInt(3) == 0;
      // A new JVM costs as much as the rest of a round, so few rounds crash twice.
      StoreFault drawn =
          crashed && random.nextInt(4) > 0
              ? StoreFault.RESTART
              : STORE_FAULTS.get(random.nextInt(choices));
      crashed |= !alone && drawn != StoreFault.RESTART;
      plan.add(
          new Incident(
              archive, Optional.of(drawn).filter(fault -> !alone && parts.contains(of(fault)))));
    }
    return plan;
  }

  @Override
  public Set<Need> needs() {
    Set<Need> needs = new HashSet<>(store.map(StoreFault::needs).orElse(Set.of()));
    archive.filter(ArchiveFault::needsDisk).ifPresent(fault -> needs.add(Need.DISKS));
    archive.filter(ArchiveFault.IO_ERRORS::equals).ifPresent(fault -> needs.add(Need.STRACE));
    return needs;
  }

  @Override
  public Heal inject(Round<? extends ArchivedStore> round) throws Exception {
    ArchivedStore on = round.topology();
    SplittableRandom random = round.random().split();
    on.allowOverrun();
    on.work(10);
    if (random.nextInt(3) == 0) {
      on.churn(OVERRUN_BYTES / 4); // leaves segments that only the archive needs
    }
    if (is(ArchiveFault.DAMAGE)) {
      damage(on, random);
    } else if (is(ArchiveFault.FLIP)) {
      flip(on, random);
    } else {
      outage(on, random);
    }
    return Heal.NONE;
  }

  private boolean is(ArchiveFault fault) {
    return archive.equals(Optional.of(fault));
  }

  private boolean is(StoreFault fault) {
    return store.equals(Optional.of(fault));
  }

  private void strikeStore(ArchivedStore on, SplittableRandom random) throws Exception {
    if (store.isPresent()) {
      boolean holds = archive.filter(ArchiveFault::holdsThreads).isPresent();
      store.get().strike(on, 0, random, holds ? on.volume::resume : () -> {});
    }
  }

  private void outage(ArchivedStore on, SplittableRandom random) throws Exception {
    boolean unmounts = archive.filter(ArchiveFault::unmounts).isPresent();
    long gapsBefore = unmounts ? on.awaitArchived().gaps() : 0; // a new store expects no files
    if (archive.isPresent()) {
      interrupt(on, archive.get(), random);
      if (is(StoreFault.DISK_FULL)) {
        on.allowGap(); // a store gives up its backlog on a low disk
      }
    }
    strikeStore(on, random);
    if (!unmounts
        && !is(ArchiveFault.POWER_CUT)
        && (is(StoreFault.KILL) || is(StoreFault.POWER_CUT))) {
      on.oracle.verify(); // what another site would find
      on.oracle.restoreNewest();
    }
    on.work(store.isPresent() ? 10 : 0);
    if (unmounts) {
      checkUnmounted(on, gapsBefore);
    }
    on.volume.resume();
    on.checkStatus();
    if (random.nextBoolean()) { // otherwise the next fault finds the backlog
      on.settle(Duration.ZERO);
      on.oracle.restoreAtRandom(random);
    }
  }

  /** Begins an outage. Each commit during it must succeed. */
  private static void interrupt(ArchivedStore on, ArchiveFault fault, SplittableRandom random)
      throws Exception {
    if (fault == ArchiveFault.IO_ERRORS) {
      on.awaitArchived();
    }
    // A store that cannot read its archive takes it for lost.
    on.mayReportGap |= fault == ArchiveFault.POWER_CUT || fault == ArchiveFault.IO_ERRORS;
    if (fault == ArchiveFault.LATE_MOUNT) {
      on.stop();
      on.volume.unmount();
    } else {
      on.volume.interrupt(fault, on.running().process().handle(), random);
    }
    on.work(10);
    on.run.count(on.await(STALL).archived() ? "archive went on" : "archive stalled", fault);
    if (on.settings.is(Setting.ARCHIVE_BACKLOG_BYTES) || random.nextInt(3) == 0) {
      on.churn(OVERRUN_BYTES);
    }
  }

  private static void checkUnmounted(ArchivedStore on, long gapsBefore) throws Exception {
    long began = System.nanoTime();
    ArchivedStore.Status status;
    do {
      status = on.await(STALL);
      List<Path> hidden = Directories.children(on.volume.archive());
      Finding.UNREPORTED.unless(
          hidden.isEmpty()
              && status.gaps() <= gapsBefore + 1
              && System.nanoTime() - began <= ArchivedStore.LIMIT.toNanos(),
          status.text() + " while the bare mount point holds " + hidden);
    } while (!status.failing() || status.restorable());
  }

  private DamagedFile damageFile(ArchivedStore on, String group, SplittableRandom random)
      throws Exception {
    on.settle(Duration.ZERO);
    DamagedFile file =
        on.volume.damage(on.running().process().handle(), archive.orElseThrow(), random);
    on.run.history().note(file.toString());
    on.run.count(group, file.label());
    on.mayReportGap = true;
    return file;
  }

  /** The damaged file stays, and the store's fault may strike before the new base. */
  private void flip(ArchivedStore on, SplittableRandom random) throws Exception {
    DamagedFile file = damageFile(on, "scrubbed", random);
    on.oracle.allowMissingFiles();
    String findings = on.running().call("scrub").require("a scrub").text();
    on.checkStatus();
    Finding.UNREPORTED.unless(
        findings.contains(file.path().getFileName().toString()) || !file.isEvident(),
        "after " + file + ", a scrub reports " + findings);
    if (store.isPresent()) {
      strikeStore(on, random);
      on.checkStatus();
    }
    on.work(10);
    on.settle(Duration.ZERO);
    on.oracle.restoreNewest();
  }

  private void damage(ArchivedStore on, SplittableRandom random) throws Exception {
    DamagedFile file = damageFile(on, "damage", random);
    on.oracle.checkDamage(file);
    on.oracle.restoreNewest();
    on.work(10);
    on.volume.remove(file);
    // A store lists its archive when it opens, and four times per retention or once a minute.
    strikeStore(on, random);
    boolean listsSoon = on.settings.is(Setting.ARCHIVE_RETENTION_MILLIS);
    if (!listsSoon && (store.isEmpty() || is(StoreFault.DISK_FULL))) {
      on.restart();
    }
    on.work(10);
    on.settle(listsSoon ? ArchivedStore.LIMIT : Duration.ZERO);
    on.oracle.restoreAtRandom(random);
  }

  @Override
  public String toString() {
    String both = archive.map(fault -> fault + "+").orElse("") + store.map(Fault::label).orElse("");
    return both.isEmpty() ? "load" : both.replaceFirst("\\+$", "");
  }
}
