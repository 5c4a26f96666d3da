package io.levee.faults.swarm;

import io.levee.faults.history.Finding;
import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.swarm.Child.Reply;
import io.levee.faults.swarm.Plan.Fault;
import io.levee.faults.swarm.Seed.Aborted;
import io.levee.faults.system.Directories;
import io.levee.faults.system.IoFault;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.testkit.process.Signals;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;

/** Runs the plan of one seed: ages a store, injects the faults, and drains it. */
final class SeedRun implements Campaign.Series {

  /** A part of a seed. */
  interface Steps {
    void run()
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException;
  }

  private static final int BATCH = 10;
  private static final int CHURN_MESSAGES = 4;
  private static final int CHURN_BYTES = 100_000;
  private static final int MAX_AGEING_ROUNDS = 20;
  private static final long DISK_BYTES = 96 << 20;
  private static final long XFS_BYTES = 320 << 20;
  private static final Set<Fault> CRASHES = Set.of(Fault.KILL, Fault.POWER_CUT, Fault.DISK_FULL);

  private final ChildPool pool;
  private final Tally tally;
  private final Set<Fault> unavailable;
  private final Path directory;

  private Plan plan;
  private Seed seed;
  private SplittableRandom random;
  private Workload workload;
  private Path stores;
  private Path home;
  private boolean skipDamaged;

  /** The number of the fault that is running, or that comes next. */
  private int step;

  private boolean victim;

  // Each of these is null if there is none.
  private ScratchFileSystem disk;
  private RunningStore running;
  private DamagedStore damaged;

  SeedRun(ChildPool pool, Tally tally, Set<Fault> unavailable, Path directory) {
    this.pool = pool;
    this.tally = tally;
    this.unavailable = unavailable;
    this.directory = directory;
  }

  @Override
  public String run(SplittableRandom seedRandom)
      throws IOException, InterruptedException, BadRoundException {
    prepare(Plan.choose(seedRandom, unavailable), new Workload(seedRandom.split(), 0), seedRandom);
    return judge(
        plan.toString(),
        () -> {
          age(isNext(0, CRASHES), () -> {});
          while (step < plan.faults().size()) {
            injectNext(() -> {});
          }
          drain();
        });
  }

  Seed seed() {
    return seed;
  }

  Path directory() {
    return directory;
  }

  Set<Fault> unavailable() {
    return unavailable;
  }

  void prepare(Plan chosen, Workload work, SplittableRandom seedRandom) throws IOException {
    plan = chosen;
    workload = work;
    random = seedRandom;
    stores = Files.createDirectory(mountDisk().resolve("stores"));
    seed = new Seed(plan.settings(), pool, tally, stores);
    home = seed.newPath("store");
    plan.leftOut().forEach(fault -> seed.count("left out", fault));
    seed.count("index", plan.settings().index());
    seed.count("front end", plan.settings().frontEnd());
  }

  /** Runs the whole seed, and returns its good outcome. */
  String judge(String title, Steps steps)
      throws IOException, InterruptedException, BadRoundException {
    seed.transcript().add("== " + title);
    try {
      steps.run();
    } catch (BadRoundException e) {
      seed.findings().requireNone(title); // an earlier finding may be the cause
      throw new BadRoundException(title + ": ", e);
    } catch (Finding.Failure e) {
      throw new BadRoundException(e.finding().name(), title + ": " + e.getMessage());
    } catch (Aborted e) {
      seed.findings().add(Findings.Kind.FAILED, e.getMessage());
    } catch (TimeoutException e) {
      seed.findings().add(Findings.Kind.HANG, e.getMessage());
    } finally {
      seed.endChildren();
    }
    seed.findings().kinds().forEach(kind -> seed.count("seeds with the finding", kind));
    seed.findings().requireNone(title);
    return "good";
  }

  private Path mountDisk() throws IOException {
    boolean fills = plan.faults().contains(Fault.DISK_FULL);
    boolean xfs = random.nextInt(4) == 0 && !fills;
    if (plan.faults().contains(Fault.POWER_CUT)) {
      disk =
          ScratchFileSystem.create(xfs ? "xfs" : "ext4", xfs ? XFS_BYTES : DISK_BYTES, directory);
    } else if (fills) {
      disk = ScratchFileSystem.create("tmpfs", DISK_BYTES, directory);
    }
    return disk == null ? directory : disk.resolve("");
  }

  void age(boolean willCrash, Steps afterEachRound)
      throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
    for (int i = 0; i < plan.restarts(); i++) {
      work(start(false), 2);
      stop();
    }
    Ageing ageing = new Ageing(plan.settings());
    int rounds = plan.aged() ? MAX_AGEING_ROUNDS : 1;
    for (int round = 0; round < rounds && !ageing.isComplete(); round++) {
      work(start(willCrash), 2);
      afterEachRound.run();
      ageing.observe(seed.store(home));
    }
    ageing.signs().forEach(sign -> seed.count("age", sign.name().toLowerCase(Locale.ROOT)));
    if (plan.restarts() > 0) {
      seed.count("age", "restarted");
    }
    if (ageing.isComplete()) {
      seed.count("age", "all_signs");
    }
  }

  /**
   * Injects the plan's next fault. A crash closes {@code hang}, which would keep the child alive.
   */
  void injectNext(Closeable hang)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    Fault fault = plan.faults().get(step);
    SplittableRandom choices = random.split();
    seed.count("faults", fault);
    switch (fault) {
      case KILL -> kill(choices, hang);
      case POWER_CUT -> cutPower(choices, hang);
      case IO_ERROR -> failIo(choices);
      case DISK_FULL -> fillDisk(choices);
      case DAMAGE -> damage(choices);
      case SKIP_START -> startSkipping();
      case BACKUP -> backUp(choices);
      case REPAIR -> repair();
      case RESTART -> restart();
    }
    step++;
  }

  static boolean endsProcess(Fault fault) {
    return fault == Fault.KILL || fault == Fault.POWER_CUT;
  }

  private void kill(SplittableRandom choices, Closeable hang)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    if (damaged != null && isNext(step + 1, Set.of(Fault.SKIP_START))) {
      seed.count("crash", "in-skip-start");
      damaged.interruptStart();
    } else {
      RunningStore store = approachCrash(choices);
      store.child().process().handle().destroyForcibly();
      hang.close();
      store.kill();
      running = null;
    }
  }

  private void cutPower(SplittableRandom choices, Closeable hang)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    RunningStore store = approachCrash(choices);
    hang.close();
    Signals.suspend(List.of(store.child().process().handle()));
    disk.cutPower();
    store.kill();
    running = null;
    disk.restorePower();
    seed.history().doubtUnsynced(seed.oracle());
  }

  /** Returns when the store is busy with commits, or with the maintenance after them. */
  private RunningStore approachCrash(SplittableRandom choices)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    RunningStore store = start();
    work(store, choices.nextInt(2));
    if (choices.nextInt(3) == 0) {
      seed.count("crash", "in-pause");
      Thread.sleep(choices.nextInt(choices.nextInt(4) == 0 ? 3_000 : 600));
    } else {
      seed.count("crash", "in-commits");
      store.submit(workload.mixed(2 * BATCH, seed.oracle().backlog()));
      for (int i = choices.nextInt(BATCH); i >= 0; i--) {
        Seed.require("a commit before the crash", store.awaitOne());
      }
    }
    return store;
  }

  private void failIo(SplittableRandom choices)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    stop();
    recover();
    IoFault fault;
    do {
      fault = IoFault.choose(choices, choices.nextBoolean(), 1);
    } while (plan.settings().broker() && fault.calls().equals("write")); // hits the sockets
    seed.transcript().add("== " + fault);
    Path trace = directory.resolve("strace.txt");
    RunningStore store = new RunningStore(seed, seed.own(pool.startWith(fault, trace)));
    boolean opened = store.open(home, skipDamaged).isDone();
    boolean failed = !opened;
    for (int i = 0; i < 8 * BATCH && !failed; i++) {
      failed = store.tryCommit(workload.mixed(1, seed.oracle().backlog())).isPresent();
    }
    Reply closed = opened ? store.child().call("close") : null;
    if (!store.child().process().isAlive() || (opened && closed.status() == Child.Status.DIED)) {
      throw new Aborted("the process crashed after " + fault);
    }
    store.child().process().closeInput();
    store.child().reply(); // strace has written its file once the output ends
    store.kill();
    if (IoFault.wasInjected(trace)) {
      seed.count("io error", !opened ? "open-refused" : failed ? "commit-failed" : "continued");
    } else if (failed) {
      throw new Aborted("the store failed before " + fault + " was injected");
    } else {
      seed.count("io error", "not-injected");
    }
  }

  private void fillDisk(SplittableRandom choices)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    RunningStore store = start();
    Path filler = disk.resolve("filler");
    boolean refused = false;
    for (int round = choices.nextInt(2, 8); round > 0; round--) {
      store.submit(batch());
      fill(filler); // later rounds take what the store has freed
      refused |= store.awaitAll().isPresent();
      Thread.sleep(choices.nextInt(200));
    }
    Files.delete(filler);
    // A store may stop on a full disk, and LevelDB's memory maps may even kill the process.
    Optional<Reply> failure = store.tryCommit(batch());
    for (int attempt = 0; attempt < 10 && failure.isPresent(); attempt++) {
      Thread.sleep(200);
      failure = store.tryCommit(workload.mixed(1, seed.oracle().backlog()));
    }
    if (failure.isEmpty()) {
      seed.count("full disk", refused ? "refused-then-resumed" : "unaffected");
    } else if (failure.get().text().startsWith("DISK_")) {
      throw new Aborted("the disk has room again: " + failure.get().text());
    } else {
      seed.count("full disk", failure.get().status() == Child.Status.DIED ? "died" : "stopped");
      store.kill();
      running = null;
    }
  }

  private static void fill(Path file) throws IOException {
    for (int bytes : List.of(1 << 20, 4 << 10)) {
      byte[] block = new byte[bytes];
      try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
        while (true) {
          out.write(block);
        }
      } catch (IOException e) {
        if (Files.getFileStore(file.getParent()).getUsableSpace() > DISK_BYTES / 8) {
          throw e; // the disk is not the reason
        }
      }
    }
  }

  private void damage(SplittableRandom choices)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    stop();
    boolean afterCrash = step > 0 && CRASHES.contains(plan.faults().get(step - 1));
    damaged = new DamagedStore(seed, home, directory.resolve("evidence"), afterCrash, choices);
    if (choices.nextBoolean()) {
      damaged.start(false); // an operator usually learns of damage from a start
    }
  }

  private void startSkipping() throws IOException, InterruptedException, TimeoutException, Aborted {
    if (damaged != null) {
      damaged.start(true);
    } else {
      stop();
      skipDamaged = true;
      work(start(isNext(step + 1, CRASHES)), 1);
    }
  }

  /** Backs up from another process, and may continue with the restored store. */
  private void backUp(SplittableRandom choices)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    if (damaged != null) {
      damaged.backUp();
      return;
    }
    seed.count("backup", running != null ? "of-running" : "of-stopped");
    Path backup = seed.newPath("backup");
    Path restored = seed.newPath("restored");
    Seed.require("backup", seed.tool("backup", home, backup));
    Seed.require("restore", seed.tool("restore", backup, restored, plan.settings().format()));
    seed.oracle().checkExact("a restored backup", seed.read(restored));
    if (choices.nextBoolean()) {
      stop();
      home = restored;
    }
  }

  /** Continues with a repaired store. Without damage, a repair must change nothing. */
  private void repair() throws IOException, InterruptedException, TimeoutException, Aborted {
    if (damaged == null) {
      stop();
      Path repaired = seed.newPath("repaired");
      Seed.require("repair without damage", seed.repair(seed.store(home), repaired));
      seed.count("repair", "without-damage");
      home = repaired;
    }
    work(start(isNext(step + 1, CRASHES)), 1);
  }

  private void drain() throws IOException, InterruptedException, TimeoutException, Aborted {
    RunningStore store = start();
    work(store, 1);
    SpaceCheck space = new SpaceCheck(seed, store, seed.store(home), workload);
    if (plan.slowDrain()) {
      seed.count("space", "slow-drain");
      space.drainSlowly(random);
    } else {
      space.drainFast();
    }
    space.awaitSpace();
    Reply left = Seed.require("the last read", store.child().call("read"));
    seed.oracle().checkExact("the drained store", left.seen());
    stop();
  }

  private List<Transaction> batch() {
    return workload.mixed(BATCH, seed.oracle().backlog());
  }

  void commitOne() throws IOException, InterruptedException, TimeoutException, Aborted {
    start().commit(workload.mixed(1, seed.oracle().backlog()));
  }

  /** Sends and consumes about {@code bytes} in few commits. */
  void churn(long bytes) throws IOException, InterruptedException, TimeoutException, Aborted {
    for (long sent = 0; sent < bytes; sent += (long) CHURN_MESSAGES * CHURN_BYTES) {
      start().commit(List.of(workload.among(Workload.FAST_QUEUE, CHURN_BYTES, CHURN_MESSAGES - 1)));
      start().commit(List.of(Workload.receive(Workload.FAST_QUEUE, CHURN_MESSAGES)));
    }
  }

  /** Moves the store to a child that may be killed, if the next fault is a crash. */
  RunningStore startForNextFault()
      throws IOException, InterruptedException, TimeoutException, Aborted {
    if (!victim && isNext(step, CRASHES)) {
      stop();
    }
    return start();
  }

  /** Settles the commits that a running store has refused. */
  void reread() throws IOException, InterruptedException, TimeoutException, Aborted {
    Seed.require("a read", start().read("a read"));
  }

  /** Closes and opens the store in the same child. */
  void restart() throws IOException, InterruptedException, TimeoutException, Aborted {
    Seed.require("a close", start().child().call("close"));
    Seed.require("a start without damage", running.open(home, skipDamaged));
  }

  void work(RunningStore store, int batches)
      throws InterruptedException, TimeoutException, Aborted {
    for (int i = 0; i < batches; i++) {
      store.commit(batch());
    }
  }

  private boolean isNext(int number, Set<Fault> faults) {
    return number < plan.faults().size() && faults.contains(plan.faults().get(number));
  }

  RunningStore start() throws IOException, InterruptedException, TimeoutException, Aborted {
    return start(isNext(step, CRASHES));
  }

  /** Returns the running store. If there is none, it starts one and checks its content. */
  private RunningStore start(boolean willCrash)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    if (running == null) {
      recover();
      victim = willCrash;
      running = new RunningStore(seed, seed.take(victim));
      Seed.require("a start without damage", running.open(home, skipDamaged));
    }
    return running;
  }

  /** Replaces a damaged store by its repair, as an operator does in the end. */
  private void recover() {
    if (damaged != null) {
      home = damaged.replaceByRepair();
      damaged = null;
    }
  }

  void stop() throws InterruptedException, TimeoutException, Aborted {
    if (running != null) {
      Seed.require("a close without a fault", running.child().call("close"));
      seed.release(running.child(), victim);
      running = null;
    }
  }

  @Override
  public void keep(Path target) throws IOException {
    Files.write(target.resolve("transcript.txt"), seed.transcript());
    Directories.copy(stores, target.resolve("stores"));
    Directories.copy(directory.resolve("evidence"), target.resolve("evidence"));
    if (Files.exists(directory.resolve("strace.txt"))) {
      Files.copy(directory.resolve("strace.txt"), target.resolve("strace.txt"));
    }
  }

  @Override
  public void close() throws IOException {
    if (disk != null) {
      disk.unmount();
    }
    Directories.delete(directory);
  }
}
