package io.levee.faults.shared;

import static io.levee.faults.shared.SharedPair.BUSY_MILLIS;
import static io.levee.faults.shared.SharedPair.IDLE_MILLIS;
import static io.levee.faults.shared.SharedPair.LIMIT;
import static io.levee.faults.shared.SharedPair.LOAD;
import static io.levee.faults.shared.SharedPair.PROOF;

import io.levee.faults.embedded.child.Settings;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.faults.shared.SharedPair.ExportWatcher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** One round: a standby takes the store over from the active owner, after a {@link HostFault}. */
final class Takeover {
  static final Duration TICK = Duration.ofMillis(500);

  /** How long a returned owner gets to act before the takeover goes on. It decides no verdict. */
  private static final Duration HEAD_START = Duration.ofSeconds(60);

  /** Longer than the owners' housekeeping interval. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  private final HostFault fault;
  private final Run run;
  private final SharedPair pair;
  private final LabShell shell;
  private final SplittableRandom random;
  private final Owner former;
  private final Owner standby;
  private final List<String> notes = new ArrayList<>();

  Takeover(HostFault fault, Round<? extends SharedPair> round) throws IOException {
    this.fault = fault;
    run = round.run();
    pair = round.topology();
    random = round.random();
    shell = pair.shell;
    former = pair.active;
    standby = pair.launch();
  }

  void run() throws Exception {
    standby.require(
        run.reaches(LIMIT, standby::hasTriedLock) && !standby.hasEnded(),
        "did not wait as a standby");
    Finding.UNFENCED.unless(
        !standby.hasOpened(), standby + " opened the store while " + former + " had the lock");
    try (ExportWatcher watcher = pair.watchExport()) {
      pair.work(former, LOAD + random.nextInt(LOAD));
      trace("load", watcher);
    }
    inject();
    awaitEndOfFormerOwner();
    pair.succeed(standby);
    pair.work(standby, PROOF);
    standby.pace(IDLE_MILLIS);
    run.print(Fault.label(fault) + ": " + former + " to " + standby + String.join("", notes));
  }

  /** Returns when the standby has opened the store and the former owner's host is connected. */
  private void inject() throws Exception {
    switch (fault) {
      case KILL -> {
        former.close();
        try (ExportWatcher watcher = pair.watchExport()) {
          pair.openingChanges = pair.watchOpening(watcher, standby, Integer.MAX_VALUE).size();
        }
      }
      case RESTART -> {
        shell.restartServer();
        compete();
      }
      case PAUSE_BEFORE, CUT_BEFORE -> {
        shell.suspend(standby);
        isolate();
        Thread.sleep(Lab.LEASE.toMillis());
        shell.expire(pair.activeHost);
        bringBack();
        awaitFormerOwnerActs();
        shell.resume(standby);
        compete();
      }
      case PAUSE_AFTER, CUT_AFTER -> {
        isolate();
        try (ExportWatcher watcher = watchLeaseEnd()) {
          pair.openingChanges = pair.watchOpening(watcher, standby, Integer.MAX_VALUE).size();
        }
        pair.work(standby, PROOF);
        bringBack();
      }
      case PAUSE_IDLE -> resumeWithOpenFiles();
      default -> returnDuringOpening();
    }
    run.reaches(LIMIT, () -> standby.hasOpened() || standby.hasEnded());
    standby.require(standby.hasOpened(), "did not open the store");
  }

  /** The host returns before the files are moved, because its client reopens them by name. */
  private void resumeWithOpenFiles() throws Exception {
    quiesce();
    isolate();
    try (ExportWatcher watcher = watchLeaseEnd()) {
      pair.watchOpening(watcher, standby, 1);
      shell.reconnect(pair.activeHost);
      pair.contactServer();
      shell.resume(standby);
      pair.openingChanges = 1 + pair.watchOpening(watcher, standby, Integer.MAX_VALUE).size();
    }
    pair.work(standby, PROOF);
    former.pace(BUSY_MILLIS);
    shell.resume(former);
  }

  /** Stops the former owner's writers, and waits until its background work has ended too. */
  private void quiesce() throws Exception {
    former.stopWriters();
    former.require(run.reaches(LIMIT, this::isExportQuiet), "writes without work");
  }

  /** Uses a new watcher, because each reports only the first write to a file. */
  private boolean isExportQuiet() throws IOException, InterruptedException {
    try (ExportWatcher watcher = pair.watchExport()) {
      return watcher.poll(QUIET).isEmpty();
    }
  }

  private void returnDuringOpening() throws Exception {
    int step = fault.step(pair.openingChanges, random);
    isolate();
    try (ExportWatcher watcher = watchLeaseEnd()) {
      List<String> changes = pair.watchOpening(watcher, standby, step);
      Thread.sleep(TICK.toMillis()); // lets the server finish the request in flight
      changes.addAll(trace("until the stop", watcher));
      note(
          "held %s change %d (aimed at %d of %d), %s"
              .formatted(
                  standby.hasOpened() ? "when open, after" : "after",
                  changes.size(),
                  step,
                  pair.openingChanges,
                  changes.isEmpty() ? "none" : changes.getLast()));
      bringBack();
      awaitFormerOwnerActs();
      trace("former owner", watcher);
      shell.resume(standby);
      pair.openingChanges =
          changes.size() + pair.watchOpening(watcher, standby, Integer.MAX_VALUE).size();
    }
  }

  private void isolate() throws IOException, InterruptedException {
    if (fault.pauses()) {
      shell.suspend(former);
    }
    shell.cutOff(pair.activeHost, random.nextBoolean());
    run.history().note("cut off");
  }

  /** An NFS lease ends by itself. Samba would wait for TCP's keepalive, which takes hours. */
  private ExportWatcher watchLeaseEnd() throws IOException, InterruptedException {
    boolean smb = run.options().text(Lab.PROTOCOL).equals("smb");
    Thread.sleep((smb ? Lab.LEASE : TICK).toMillis());
    ExportWatcher watcher = pair.watchExport();
    if (smb) {
      shell.expire(pair.activeHost);
    }
    return watcher;
  }

  private void bringBack() throws IOException, InterruptedException {
    shell.reconnect(pair.activeHost);
    shell.resume(former);
    run.history().note("returned");
  }

  private void awaitFormerOwnerActs() throws Exception {
    long before = former.commits();
    run.reaches(HEAD_START, () -> former.hasEnded() || former.commits() >= before + PROOF);
    note("%s confirmed %d commits meanwhile".formatted(former, former.commits() - before));
  }

  /** The former owner may have kept its lock, or got it back. Then it must work, and is killed. */
  private void compete() throws Exception {
    long before = former.commits();
    former.require(
        run.reaches(
            LIMIT,
            () -> standby.hasOpened() || former.hasEnded() || former.commits() >= before + PROOF),
        "neither works nor gives way");
    former.pace(IDLE_MILLIS);
    Duration twoTries = Duration.ofSeconds(pair.settings.is(Settings.Setting.BROKER) ? 25 : 5);
    if (run.reaches(twoTries, () -> standby.hasOpened() || former.hasEnded())) {
      note(former + (former.hasEnded() ? " stopped first" : " ran during the takeover"));
      former.pace(BUSY_MILLIS);
    } else {
      note(former + " kept working and was killed");
      former.close();
    }
  }

  /** Both owners try to work, until the former one stops or has shown that it will not. */
  private void awaitEndOfFormerOwner() throws Exception {
    long before = former.commits();
    pair.work(standby, PROOF);
    standby.pace(IDLE_MILLIS);
    run.reaches(LIMIT, () -> former.hasEnded() || former.commits() >= before + LOAD);
    if (!former.hasEnded() && !former.hasCrashed()) {
      run.history()
          .report(
              Finding.UNFENCED,
              "%s keeps running, and confirmed %d commits beside %s"
                  .formatted(former, former.commits() - before, standby));
    }
    former.close();
    if (former.hasCrashed()) {
      note(former + " crashed");
      run.count("former owners", "jvm-crashes");
      // LevelDB writes through memory maps, so a revoked file ends its process with SIGBUS.
      if (pair.settings.is(Settings.Setting.ROCKSDB) || pair.settings.is(Settings.Setting.KAHADB)) {
        run.history()
            .report(Finding.CRASHED, "The JVM of a former owner crashed. See " + former + ".log");
      }
    }
  }

  private List<String> trace(String title, ExportWatcher watcher)
      throws IOException, InterruptedException {
    List<String> changes = watcher.poll(Duration.ZERO);
    run.history().note(title + ": " + String.join(" ", changes));
    return changes;
  }

  private void note(String text) {
    run.history().note(text);
    notes.add("; " + text);
  }
}
