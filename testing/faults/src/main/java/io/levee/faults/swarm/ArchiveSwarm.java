package io.levee.faults.swarm;

import io.levee.faults.archive.ArchiveFault;
import io.levee.faults.archive.ArchiveOracle;
import io.levee.faults.archive.DamagedFile;
import io.levee.faults.history.Finding;
import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Testbed;
import io.levee.faults.swarm.ArchiveMain.Awaited;
import io.levee.faults.swarm.ArchivePlan.Incident;
import io.levee.faults.swarm.ArchivePlan.Limit;
import io.levee.faults.swarm.Plan.Fault;
import io.levee.faults.swarm.Seed.Aborted;
import io.levee.faults.system.Directories;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;

/** The swarm with the archive on: the store's faults strike during faults on the archive's disk. */
public final class ArchiveSwarm extends SwarmCampaign {

  public ArchiveSwarm() {
    super(ArchiveMain.class);
  }

  @Override
  public String name() {
    return "archive-swarm";
  }

  @Override
  public int fullRounds() {
    return 300;
  }

  /** These seeds rarely wait, and each thread needs warm children of its own. */
  @Override
  public int threadsPerJob() {
    return 2;
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    return new Incidents(newSeedRun(testbed));
  }

  private static final class Incidents extends ArchivedSeed {

    /** Long enough for the archive's thread to meet the fault. */
    private static final Duration STALL = Duration.ofMillis(200);

    /** More than the small backlog limit holds. */
    private static final long OVERRUN_BYTES = 2 << 20;

    private ArchiveOracle oracle;

    /** Whether the store has had a reason to count a gap. */
    private boolean mayReportGap;

    Incidents(SeedRun run) {
      super(run);
    }

    @Override
    ArchivePlan choose(SplittableRandom draws) {
      return ArchivePlan.choose(draws, run.unavailable());
    }

    @Override
    void test()
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      oracle = newOracle(plan.options(volume.archive()));
      if (!plan.late()) { // otherwise the first fault may hit the first base
        settle(Duration.ZERO);
      }
      for (Incident incident : plan.incidents()) {
        allowOverrun();
        seed().count("archive fault", incident.archive().map(Object::toString).orElse("none"));
        run.work(incident.store().isPresent() ? run.startForNextFault() : run.start(), 1);
        if (random.nextInt(3) == 0) {
          run.churn(OVERRUN_BYTES / 4); // leaves segments that only the archive needs
        }
        if (incident.archive().equals(Optional.of(ArchiveFault.DAMAGE))) {
          damage(incident);
        } else if (incident.archive().equals(Optional.of(ArchiveFault.FLIP))) {
          flip(incident);
        } else {
          outage(incident);
        }
      }
      run.work(run.start(), 1);
      settle(Duration.ZERO);
      oracle.restoreNewest();
      oracle.restoreAtRandom(random);
      run.stop();
    }

    private void outage(Incident incident)
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      boolean unmounts = incident.archive().filter(ArchiveFault::unmounts).isPresent();
      long gapsBefore = unmounts ? awaitArchived().gaps() : 0; // a new store expects no files
      if (incident.archive().isPresent()) {
        interrupt(incident.archive().get());
        if (incident.store().equals(Optional.of(Fault.DISK_FULL))) {
          allowGap(); // a store gives up its backlog on a low disk
        }
      }
      if (incident.store().isPresent()) {
        boolean holds = incident.archive().filter(ArchiveFault::holdsThreads).isPresent();
        inject(incident.store().get(), holds ? volume::resume : () -> {});
        boolean readable =
            !unmounts && !incident.archive().equals(Optional.of(ArchiveFault.POWER_CUT));
        if (readable && SeedRun.endsProcess(incident.store().get())) {
          oracle.verify(); // what another site would find
          oracle.restoreNewest();
        }
        run.work(run.start(), 1);
      }
      if (unmounts) {
        checkUnmounted(gapsBefore);
      }
      volume.resume();
      checkStatus();
      if (random.nextBoolean()) { // otherwise the next fault finds the backlog
        settle(Duration.ZERO);
        oracle.restoreAtRandom(random);
      }
    }

    /** Begins an outage. Each commit during it must succeed. */
    private void interrupt(ArchiveFault fault)
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      if (fault == ArchiveFault.IO_ERRORS) {
        awaitArchived();
      }
      // A store that cannot read its archive takes it for lost.
      mayReportGap |= fault == ArchiveFault.POWER_CUT || fault == ArchiveFault.IO_ERRORS;
      if (fault == ArchiveFault.LATE_MOUNT) {
        run.stop();
        volume.unmount();
      } else {
        volume.interrupt(fault, writer(), random);
      }
      run.work(run.start(), 1);
      boolean archived = Awaited.parse(await(STALL).words()).archived();
      seed().count(archived ? "archive went on" : "archive stalled", fault);
      if (plan.limits().contains(Limit.BACKLOG) || random.nextInt(3) == 0) {
        run.churn(OVERRUN_BYTES);
      }
    }

    private void checkUnmounted(long gapsBefore)
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      long began = System.nanoTime();
      Awaited status;
      do {
        status = Awaited.parse(await(STALL).words());
        List<Path> hidden = Directories.children(volume.archive());
        if (!hidden.isEmpty()
            || status.gaps() > gapsBefore + 1
            || System.nanoTime() - began > LIMIT.toNanos()) {
          throw Finding.UNREPORTED.failure(status + " while the bare mount point holds " + hidden);
        }
      } while (!status.failing() || status.restorable());
    }

    private void checkStatus()
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      Awaited status = Awaited.parse(await(Duration.ZERO).words());
      if (status.restorable()) {
        oracle.checkPromise(status.archivedCommit());
      }
    }

    /** The damaged file stays, and the store's fault may strike before the new base. */
    private void flip(Incident incident)
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      settle(Duration.ZERO);
      DamagedFile file = volume.damage(writer(), ArchiveFault.FLIP, random);
      seed().transcript().add("== " + file);
      seed().count("scrubbed", file.label());
      mayReportGap = true;
      oracle.allowMissingFiles();
      String findings = Seed.require("a scrub", run.start().child().call("scrub")).text();
      checkStatus();
      if (!findings.contains(file.path().getFileName().toString()) && file.isEvident()) {
        throw Finding.UNREPORTED.failure("after " + file + ", a scrub reports " + findings);
      }
      if (incident.store().isPresent()) {
        inject(incident.store().get(), () -> {});
        checkStatus();
      }
      run.work(run.start(), 1);
      settle(Duration.ZERO);
      oracle.restoreNewest();
    }

    private void damage(Incident incident)
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      settle(Duration.ZERO);
      DamagedFile file = volume.damage(writer(), ArchiveFault.DAMAGE, random);
      seed().transcript().add("== " + file);
      seed().count("damage", file.label());
      mayReportGap = true;
      oracle.checkDamage(file);
      oracle.restoreNewest();
      run.work(run.start(), 1);
      volume.remove(file);
      // A store lists its archive when it opens, and four times per retention or once a minute.
      if (incident.store().isPresent()) {
        inject(incident.store().get(), () -> {});
      }
      boolean reopened = incident.store().filter(fault -> fault != Fault.DISK_FULL).isPresent();
      boolean listsSoon = plan.limits().contains(Limit.RETENTION);
      if (!reopened && !listsSoon) {
        run.restart();
      }
      run.work(run.start(), 1);
      settle(listsSoon ? LIMIT : Duration.ZERO);
      oracle.restoreAtRandom(random);
    }

    private void inject(Fault fault, Closeable hang)
        throws IOException, InterruptedException, TimeoutException, Aborted {
      run.injectNext(hang);
      if (fault == Fault.DISK_FULL) {
        run.reread();
      }
    }

    private void settle(Duration patience)
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      allowOverrun();
      Awaited awaited = awaitArchived();
      oracle.settle(range -> range.lastCommit() >= awaited.commit(), patience);
      if (awaited.gaps() > 0 && !mayReportGap) {
        throw Finding.ARCHIVE_GAP.failure("the store counts " + awaited.gaps() + " gap(s)");
      }
    }

    private void allowOverrun() {
      if (plan.limits().contains(Limit.BACKLOG)) {
        allowGap();
      }
    }

    private void allowGap() {
      mayReportGap = true;
      oracle.allowLoss();
    }

    private ProcessHandle writer()
        throws IOException, InterruptedException, TimeoutException, Aborted {
      return run.start().child().process().handle();
    }
  }
}
