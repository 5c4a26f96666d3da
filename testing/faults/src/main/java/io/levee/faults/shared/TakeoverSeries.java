package io.levee.faults.shared;

import io.levee.faults.CommandLine;
import io.levee.faults.shared.Finding.Kind;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Runs inside a lab, and passes one store from host to host, with a fault for each takeover. */
final class TakeoverSeries {

  /** Above the owners' priority, so that a new owner gets little further than the chosen step. */
  static final int PRIORITY = 15;

  private static final Path EXPORT = Path.of(Lab.MOUNTS, "export");
  private static final Duration LEASE = Duration.ofSeconds(Settings.LEASE_SECONDS);
  private static final Duration TICK = Duration.ofMillis(500);
  private static final long BUSY_MILLIS = 0;
  private static final long IDLE_MILLIS = 500;

  /** Sends that fill several segments. */
  private static final int LOAD = 120;

  /** Sends that show that an owner works. */
  private static final int PROOF = 30;

  /** How long a returned owner gets to act before the takeover goes on. It decides no verdict. */
  private static final Duration HEAD_START = Duration.ofSeconds(60);

  /** The rightful owner does not work. */
  private static final class NoService extends Exception {
    private static final long serialVersionUID = 1L;

    NoService(OwnerProcess owner, String what) {
      super("%s %s and %s".formatted(owner, what, owner.hasEnded() ? "has ended" : "still runs"));
    }
  }

  private final Path directory = Path.of("").toAbsolutePath();
  private final Settings settings;
  private final Product product;
  private final Random seeds;
  private final LabShell shell;
  private final PrintWriter log;
  private final Tally tally = new Tally();
  private final List<String> notes = new ArrayList<>();

  private int owners;
  private OwnerProcess active;
  private String activeHost = "a";
  private int openingChanges;

  private TakeoverSeries(CommandLine line) throws IOException {
    settings = Settings.parse(line);
    product = new Product(Path.of(line.value("--product").orElseThrow()));
    seeds = new Random(line.seed());
    shell = new LabShell(directory, settings.protocol());
    log = new PrintWriter(Files.newBufferedWriter(directory.resolve("series.log")), true);
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    CommandLine line = new CommandLine(List.of(arguments), Set.of());
    new TakeoverSeries(line).run(line.operands().stream().map(Fault::valueOf).toList());
  }

  private void run(List<Fault> faults) throws IOException, InterruptedException {
    try (shell;
        log) {
      try {
        reopen();
        for (int round = 0; round < faults.size(); round++) {
          round(round + 1, faults.get(round));
        }
        // Only a fresh open shows what the last former owner did to the files.
        active.close();
        reopen();
        if (!active.closeStore()) {
          throw new NoService(active, "did not close its store cleanly");
        }
      } catch (NoService e) {
        report(new Finding(Kind.NO_SERVICE, 1, e.getMessage() + "; the series ends"));
      }
      if (active != null) {
        active.close();
      }
      tally.write(directory);
    }
  }

  private void round(int number, Fault fault) throws IOException, InterruptedException, NoService {
    long start = System.nanoTime();
    Random random = new Random(seeds.nextLong());
    notes.clear();
    trace("takeover " + number + ": " + fault);
    OwnerProcess standby = start(otherHost());
    try {
      if (!OwnerProcess.await(OwnerProcess.LIMIT, () -> hasTriedLock(standby))
          || standby.hasEnded()
          || standby.hasOpened()) {
        throw new NoService(standby, "did not wait as a standby");
      }
      load(LOAD + random.nextInt(LOAD));
      inject(fault, standby, random);
      awaitEndOfFormerOwner(standby);
      work(standby, PROOF);
      requireNoRefusal(standby);
      standby.pace(IDLE_MILLIS);
      tally.add("takeovers", 1);
      tally.add("takeovers after " + fault, 1);
      succeed(standby);
      activeHost = otherHost();
    } catch (NoService e) {
      report(new Finding(Kind.NO_SERVICE, 1, e.getMessage()));
      shell.reconnect(activeHost);
      active.close();
      standby.close();
      if (standby.hasOpened()) {
        succeed(standby);
      }
      reopen();
    }
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
    notes.add(0, "takeover %d, %s, %d s".formatted(number, fault, seconds));
    print(String.join("; ", notes));
  }

  private static boolean hasTriedLock(OwnerProcess owner) {
    return owner.history().count(Report.WAITING) > 0 || owner.hasOpened() || owner.hasEnded();
  }

  /** Loads the active owner, and leaves it busy. */
  private void load(int sends) throws IOException, InterruptedException, NoService {
    try (ExportWatcher watcher = new ExportWatcher(EXPORT)) {
      work(active, sends);
      requireNoRefusal(active);
      trace("load: " + String.join(" ", watcher.poll(Duration.ZERO)));
    }
  }

  /** Returns when the standby has opened the store and the former owner's host is connected. */
  private void inject(Fault fault, OwnerProcess standby, Random random)
      throws IOException, InterruptedException, NoService {
    switch (fault) {
      case KILL -> {
        active.close();
        awaitOpening(standby);
      }
      case RESTART -> {
        shell.restartServer();
        compete(standby);
      }
      case PAUSE_BEFORE, CUT_BEFORE -> {
        shell.suspend(standby);
        isolate(fault, random);
        Thread.sleep(LEASE.toMillis());
        shell.expire(activeHost);
        bringBack();
        awaitFormerOwnerActs();
        shell.resume(standby);
        compete(standby);
      }
      case PAUSE_AFTER, CUT_AFTER -> {
        isolate(fault, random);
        try (ExportWatcher watcher = watchLeaseEnd()) {
          openingChanges = watchOpening(watcher, standby, Integer.MAX_VALUE).size();
        }
        work(standby, PROOF);
        bringBack();
      }
      default -> returnDuringOpening(fault, standby, random);
    }
  }

  private void returnDuringOpening(Fault fault, OwnerProcess standby, Random random)
      throws IOException, InterruptedException, NoService {
    int step = fault.step(openingChanges, random);
    isolate(fault, random);
    try (ExportWatcher watcher = watchLeaseEnd()) {
      List<String> changes = watchOpening(watcher, standby, step);
      Thread.sleep(TICK.toMillis()); // lets the server finish the request in flight
      List<String> overrun = watcher.poll(Duration.ZERO);
      trace("until the stop: " + String.join(" ", overrun));
      changes.addAll(overrun);
      notes.add(
          "held %s change %d (aimed at %d of %d), %s"
              .formatted(
                  standby.hasOpened() ? "when open, after" : "after",
                  changes.size(),
                  step,
                  openingChanges,
                  changes.isEmpty() ? "none" : changes.get(changes.size() - 1)));
      bringBack();
      awaitFormerOwnerActs();
      trace("former owner: " + String.join(" ", watcher.poll(Duration.ZERO)));
      shell.resume(standby);
      openingChanges = changes.size() + watchOpening(watcher, standby, Integer.MAX_VALUE).size();
    }
  }

  private void isolate(Fault fault, Random random) throws IOException, InterruptedException {
    if (fault.pauses()) {
      shell.suspend(active);
    }
    shell.cutOff(activeHost, random.nextBoolean());
    trace("cut off");
  }

  /** An NFS lease ends by itself. Samba would wait for TCP's keepalive, which takes hours. */
  private ExportWatcher watchLeaseEnd() throws IOException, InterruptedException {
    boolean smb = settings.protocol().equals("smb");
    Thread.sleep((smb ? LEASE : TICK).toMillis());
    ExportWatcher watcher = new ExportWatcher(EXPORT);
    if (smb) {
      shell.expire(activeHost);
    }
    return watcher;
  }

  private void bringBack() throws IOException, InterruptedException {
    shell.reconnect(activeHost);
    shell.resume(active);
    trace("returned");
  }

  private void awaitFormerOwnerActs() throws InterruptedException {
    int before = active.sent();
    OwnerProcess.await(HEAD_START, () -> active.hasEnded() || active.sent() >= before + PROOF);
    notes.add("%s confirmed %d sends meanwhile".formatted(active, active.sent() - before));
  }

  /** The active owner may have kept its lock, or got it back. Then it must work, and is killed. */
  private void compete(OwnerProcess standby) throws IOException, InterruptedException, NoService {
    int before = active.sent();
    if (!OwnerProcess.await(
        OwnerProcess.LIMIT,
        () -> standby.hasOpened() || active.hasEnded() || active.sent() >= before + PROOF)) {
      throw new NoService(active, "neither works nor gives way");
    }
    active.pace(IDLE_MILLIS);
    Duration twoTries = Duration.ofSeconds(settings.isEmbedded() ? 5 : 25);
    if (!OwnerProcess.await(twoTries, () -> standby.hasOpened() || active.hasEnded())) {
      notes.add(active + " kept working and was killed");
      active.close();
    } else {
      notes.add(active + (active.hasEnded() ? " stopped first" : " ran during the takeover"));
    }
    active.pace(BUSY_MILLIS);
    awaitOpening(standby);
  }

  private void awaitOpening(OwnerProcess owner) throws InterruptedException, NoService {
    if (!owner.await(Report.ACTIVE, 1)) {
      throw new NoService(owner, "did not open the store");
    }
  }

  /** Returns the changes until {@code owner} is open, or suspends it after {@code step} of them. */
  private List<String> watchOpening(ExportWatcher watcher, OwnerProcess owner, int step)
      throws IOException, InterruptedException, NoService {
    List<String> changes = new ArrayList<>();
    long start = System.nanoTime();
    while (changes.size() < step && !owner.hasOpened()) {
      if (owner.hasEnded() || System.nanoTime() - start > OwnerProcess.LIMIT.toNanos()) {
        trace("opening: " + String.join(" ", changes));
        throw new NoService(owner, "did not open the store");
      }
      changes.addAll(watcher.poll(TICK));
    }
    if (step < Integer.MAX_VALUE) {
      shell.suspend(owner);
    }
    trace("opening: " + String.join(" ", changes));
    return changes;
  }

  /** Both owners try to work, until the former one stops or has shown that it will not. */
  private void awaitEndOfFormerOwner(OwnerProcess successor)
      throws IOException, InterruptedException, NoService {
    int before = active.sent();
    work(successor, PROOF);
    successor.pace(IDLE_MILLIS);
    OwnerProcess.await(
        OwnerProcess.LIMIT, () -> active.hasEnded() || active.sent() >= before + LOAD);
    if (!active.hasEnded() && !active.hasCrashed()) {
      String detail = "%s confirmed %d sends beside %s";
      report(
          new Finding(
              Kind.FORMER_OWNER_RUNS,
              1,
              detail.formatted(active, active.sent() - before, successor)));
    }
    active.close();
    if (active.hasCrashed()) {
      notes.add(active + " crashed");
      tally.add("JVM crashes of former owners", 1);
      if (!settings.toleratesCrashOfFormerOwner()) {
        report(new Finding(Kind.FORMER_OWNER_CRASHED, 1, "see " + active + ".log"));
      }
    }
  }

  private void work(OwnerProcess owner, int sends)
      throws IOException, InterruptedException, NoService {
    int goal = owner.sent() + sends;
    owner.pace(BUSY_MILLIS);
    if (!owner.await(Report.SENT, goal)) {
      throw new NoService(owner, "confirms no more sends");
    }
  }

  private static void requireNoRefusal(OwnerProcess owner) throws NoService {
    List<String> refusals = owner.history().all(Report.REFUSED);
    if (!refusals.isEmpty()) {
      throw new NoService(owner, "refused work (" + refusals.get(0) + ")");
    }
  }

  /** Starts an owner while no other one runs. */
  private void reopen() throws IOException, InterruptedException, NoService {
    activeHost = otherHost();
    try (ExportWatcher watcher = new ExportWatcher(EXPORT)) {
      OwnerProcess owner = start(activeHost);
      try {
        openingChanges = watchOpening(watcher, owner, Integer.MAX_VALUE).size();
      } catch (NoService e) {
        owner.close();
        throw e;
      }
      succeed(owner);
    }
  }

  /** Compares the active owner, which has ended, with its successor. */
  private void succeed(OwnerProcess successor) {
    if (active != null) {
      tally.add("confirmed sends", active.sent());
      tally.add("confirmed acknowledgements", active.history().count(Report.ACKNOWLEDGED));
      Oracle.compare(active.history(), successor.history()).forEach(this::report);
    } else if (successor.history().count(Report.FOUND) == 0) {
      report(new Finding(Kind.LOST, 1, "the aged store opened empty"));
    }
    active = successor;
  }

  private OwnerProcess start(String host) throws IOException {
    return new OwnerProcess(
        product.owner().wrapper(List.of("nice", "-n", String.valueOf(PRIORITY))),
        settings,
        String.valueOf(++owners),
        Path.of(Lab.MOUNTS, host, "store"),
        directory);
  }

  private String otherHost() {
    return activeHost.equals("a") ? "b" : "a";
  }

  private void report(Finding finding) {
    tally.add(finding);
    print(finding.toString());
  }

  private void print(String line) {
    trace(line);
    System.out.println(Lab.OUTPUT + line);
  }

  private void trace(String line) {
    log.println(System.currentTimeMillis() + " " + line);
  }
}
