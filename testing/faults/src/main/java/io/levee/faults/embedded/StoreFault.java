package io.levee.faults.embedded;

import io.levee.faults.check.Prefix.Bound;
import io.levee.faults.embedded.child.Names;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.embedded.child.StoreChild.Reply;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Round;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Child;
import io.levee.faults.system.Directories;
import io.levee.faults.system.IoFault;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.faults.system.SlowDisk;
import io.levee.testkit.process.Platform;
import java.io.Closeable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/** What happens to an {@link Embedded} store. The order is that of an incident. */
public enum StoreFault implements Fault<Embedded> {
  /** SIGKILL during commits, or during the maintenance after them. */
  KILL(5),
  /** SIGKILL while the store is created or recovers. */
  KILL_IN_OPEN(3),
  /** SIGKILL while another store is migrated from format 1. */
  KILL_IN_MIGRATION(4),
  /**
   * Another broker, with many delayed sends, dies just before it stores one, and then at random.
   */
  KILL_IN_DELIVERY(0),
  /** Discards all that was not synced. This cannot simulate a disk that ignores a flush. */
  POWER_CUT(2, Need.DISKS),
  /** The same while syncs take long enough to overlap. */
  POWER_CUT_SLOW_DISK(2, Need.DISKS, Need.C_COMPILER),
  POWER_CUT_IN_OPEN(1, Need.DISKS),
  /** System calls fail, once or from then on. */
  IO_ERROR(2, Need.STRACE),
  /** The disk loses the writes of one sync while other syncs run. */
  WRITEBACK_ERROR(1, Need.C_COMPILER),
  /** Another process fills the disk while the store commits, and then frees the space. */
  DISK_FULL(1, Need.DISKS),
  /** One place of the stopped store is damaged. See {@link DamagedStore}. */
  DAMAGE(0),
  /** See {@link DamagedCopies}. */
  DAMAGED_COPY(0),
  /** A start with {@code skipDamagedMessages}. */
  SKIP_START(3),
  /** A backup by another process. The store may be replaced by its restore. */
  BACKUP(2),
  /** A backup under load into the same directory as before, by the store's process or another. */
  BACKUP_UNDER_LOAD(0),
  /** The store is replaced by its repair. Without damage, a repair must change nothing. */
  REPAIR(3),
  RESTART(0);

  private interface Load {
    Reply run(StoreChild child) throws Exception;
  }

  private static final int MAX_IO_ATTEMPTS = 5;
  private static final int TRANSACTIONS_PER_WRITER = 80;

  /** How often a plan draws it. */
  private final int weight;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
  private final Set<Need> needs;

  StoreFault(int weight, Need... needs) {
    this.weight = weight;
    this.needs = Set.of(needs);
  }

  /** Returns the faults that {@link #drawSeveral} can combine. */
  public static StoreFault[] combinable() {
    return new StoreFault[] {
      KILL, POWER_CUT, IO_ERROR, DISK_FULL, DAMAGE, SKIP_START, BACKUP, REPAIR
    };
  }

  /** Plans one fault by the weights, or none if no fault has a weight. */
  public static List<StoreFault> drawOne(
      int round, List<Fault<? super Embedded>> faults, SplittableRandom random) {
    List<StoreFault> weighted = weighted(faults);
    return weighted.isEmpty() ? weighted : List.of(weighted.get(random.nextInt(weighted.size())));
  }

  /** The same, and a kill in a delivery in the first of each ten rounds. */
  public static List<StoreFault> drawKills(
      int round, List<Fault<? super Embedded>> faults, SplittableRandom random) {
    List<StoreFault> plan = new ArrayList<>(drawOne(round, faults, random));
    if (faults.contains(KILL_IN_DELIVERY) && (round % 10 == 0 || plan.isEmpty())) {
      plan.add(KILL_IN_DELIVERY);
    }
    return plan;
  }

  /** Plans two or three different faults. Two plans in three have damage. */
  public static List<StoreFault> drawSeveral(
      int round, List<Fault<? super Embedded>> faults, SplittableRandom random) {
    List<StoreFault> weighted = weighted(faults);
    boolean damage = faults.contains(DAMAGE) && (weighted.isEmpty() || random.nextInt(3) > 0);
    List<StoreFault> plan = new ArrayList<>();
    for (int left = (random.nextInt(3) == 0 ? 2 : 3) - (damage ? 1 : 0);
        left > 0 && !weighted.isEmpty();
        left--) {
      plan.add(weighted.get(random.nextInt(weighted.size())));
      weighted.removeAll(plan);
    }
    if (damage) {
      plan.add(random.nextInt(plan.size() + 1), DAMAGE);
      if (random.nextInt(4) > 0) {
        plan.sort(null); // a crash, damage, and then the operator's steps
      }
    }
    return plan;
  }

  private static List<StoreFault> weighted(List<?> faults) {
    List<StoreFault> weighted = new ArrayList<>();
    for (StoreFault fault : values()) {
      weighted.addAll(Collections.nCopies(faults.contains(fault) ? fault.weight : 0, fault));
    }
    return weighted;
  }

  @Override
  public Set<Need> needs() {
    return needs;
  }

  /** A format 1 store has a LevelDB index. */
  @Override
  public boolean appliesTo(Embedded store) {
    return (this != KILL_IN_MIGRATION || Platform.hasLevelDb())
        && (this != KILL_IN_DELIVERY || store.allowsBroker());
  }

  boolean mayEndProcess() {
    return this == KILL || this == POWER_CUT || this == DISK_FULL;
  }

  @Override
  public Heal inject(Round<? extends Embedded> round) throws Exception {
    strike(round.topology(), round.number(), round.random(), () -> {});
    return Heal.NONE;
  }

  /** A crash closes {@code hang}, which would keep the process alive. */
  void strike(Embedded store, int round, SplittableRandom random, Closeable hang) throws Exception {
    switch (this) {
      case KILL -> {
        if (store.damaged != null
            && store.upcoming.stream().skip(1).limit(1).anyMatch(SKIP_START::equals)) {
          store.damaged.interruptStart();
        } else {
          kill(store, random, hang);
        }
      }
      case KILL_IN_OPEN -> {
        String moment = Files.exists(store.home) ? "in-recovery" : "in-creation";
        boolean inside = OpenWatcher.RECOVERIES.interrupt(store, random, child -> store.kill());
        store.run.count("crash", inside ? moment : "after-open");
      }
      case KILL_IN_MIGRATION -> Migration.interrupt(store, round, random);
      case KILL_IN_DELIVERY -> killInDelivery(store, round, random);
      case POWER_CUT -> {
        StoreChild child = approachCrash(store, random);
        hang.close();
        cutPower(store, child);
      }
      case POWER_CUT_SLOW_DISK -> {
        store.stop();
        store.startIn(store.launch(store.slowDisk().wrapper(SlowDisk.NO_FAILURE), false));
        cutPower(store, store.load(commitsBeforeCrash(store, random)));
        store.run.count("syncs", store.slowDisk().label());
      }
      case POWER_CUT_IN_OPEN -> {
        boolean inside =
            OpenWatcher.RECOVERIES.interrupt(store, random, child -> cutPower(store, child));
        store.run.count("crash", inside ? "in-open" : "after-open");
      }
      case IO_ERROR -> failCalls(store, random);
      case WRITEBACK_ERROR -> loseWrites(store, random);
      case DISK_FULL -> fillDisk(store, random);
      case DAMAGE -> {
        boolean afterCrash = !store.isRunning();
        store.stop();
        store.damaged = new DamagedStore(store, afterCrash, random);
        if (random.nextBoolean()) {
          store.damaged.start(false); // an operator usually learns of damage from a start
        }
      }
      case DAMAGED_COPY -> {
        store.copies = store.copies == null ? new DamagedCopies(store) : store.copies;
        store.copies.runTrial(random);
      }
      case SKIP_START -> {
        if (store.damaged != null) {
          store.damaged.start(true);
        } else {
          store.stop();
          store.settings = store.settings.with(Setting.SKIP_DAMAGED, true);
          store.work(10);
        }
      }
      case BACKUP -> backUp(store, random);
      case BACKUP_UNDER_LOAD -> backUpUnderLoad(store, round % 3 == 1, random);
      case REPAIR -> {
        if (store.damaged == null) {
          store.stop();
          Path repaired = store.newPath("repaired");
          store.repair(store.settings.store(store.home), repaired).require("repair without damage");
          store.run.count("repair", "without-damage");
          store.home = repaired;
        }
        store.work(10);
      }
      case RESTART -> store.restart();
    }
    store.upcoming.removeFirstOccurrence(this);
  }

  static void kill(Embedded store, SplittableRandom random, Closeable hang) throws Exception {
    StoreChild child = approachCrash(store, random);
    child.process().requireAlive();
    child.process().handle().destroyForcibly();
    hang.close();
    store.kill();
    Embedded.requireNoFailure(child);
  }

  private static void killInDelivery(Embedded main, int round, SplittableRandom random)
      throws Exception {
    var settings =
        main.settings.onBroker().with(Setting.TRIPWIRE, true).with(Setting.DELAYED_PERCENT, 50);
    try (Embedded store = new Embedded(main, settings, "d" + round + "r")) {
      main.run.count("front end", "broker");
      store.startIn(store.take(true));
      store.untilHalt("deliver", random.nextInt(1, 20));
      main.run.count("crash", "in-delivery");
      store.startIn(store.take(true));
      kill(store, random, () -> {});
      store.startIn(store.take(false));
      new Transactions(store).drain();
      store.stop();
    }
  }

  private static void cutPower(Embedded store, StoreChild child) throws Exception {
    child.process().requireAlive();
    store.disk.cutPower(child.process().handle(), store::kill);
    child.process().requireEnd(Child.SIGKILL_STATUS);
    store.bound = Bound.SYNCED;
    Embedded.requireNoFailure(child);
  }

  /** Returns when the store is busy with commits, or with the maintenance after them. */
  private static StoreChild approachCrash(Embedded store, SplittableRandom random)
      throws Exception {
    int commits = commitsBeforeCrash(store, random);
    boolean pause = random.nextInt(store.combined ? 3 : 10) == 0;
    store.run.count("crash", pause ? "in-pause" : "in-commits");
    if (pause) {
      store.work(commits - 1);
      Thread.sleep(random.nextInt(random.nextInt(4) == 0 ? 3_000 : 600));
    } else {
      store.load(commits);
      LockSupport.parkNanos(random.nextInt(2_000_000));
    }
    return store.running();
  }

  /** Mostly few, to save time. A segment fills in a few commits. */
  private static int commitsBeforeCrash(Embedded store, SplittableRandom random) {
    return random.nextInt(1, store.combined ? 20 : random.nextInt(5) == 0 ? 600 : 120);
  }

  private static void failCalls(Embedded store, SplittableRandom random) throws Exception {
    boolean lasting = random.nextBoolean();
    Path trace = store.run.directory().resolve("strace.txt");
    // A run that never reaches the chosen call tests nothing, so try an earlier one.
    for (int attempt = 1; attempt <= MAX_IO_ATTEMPTS; attempt++) {
      IoFault fault;
      do {
        fault = IoFault.choose(random, lasting, attempt);
      } while (store.settings.is(Setting.BROKER)
          && fault.calls().equals("write")); // hits the sockets
      store.run.history().note(fault.toString());
      store.stop();
      String reaction =
          runThrough(
              store,
              store.launch(fault.wrapper(trace), fault.calls().equals("write")),
              child -> child.call("work", transactions(store)));
      if (IoFault.wasInjected(trace)) {
        store.run.count("io error", (lasting ? "lasting-" : "one-off-") + reaction);
        return;
      }
      Finding.FAILED.unless(
          reaction.equals("continued"), reaction + " before " + fault + " was injected");
    }
    store.run.count("io error", "not-injected");
  }

  private static void loseWrites(Embedded store, SplittableRandom random) throws Exception {
    store.stop();
    // Much work after the error would free the segment that has lost writes.
    Load untilError =
        child -> {
          Reply reply = child.call("work", 20);
          for (long left = transactions(store);
              left > 0 && reply.isDone() && !store.slowDisk().hasLostWrites();
              left -= 20) {
            reply = child.call("work", 20);
          }
          return reply;
        };
    runThrough(
        store, store.launch(store.slowDisk().wrapper(random.nextInt(20, 50)), false), untilError);
    store.bound = Bound.SYNCED;
    store.run.count(
        "writeback error",
        store.slowDisk().dropLostWrites() ? store.slowDisk().label() : "not-injected");
  }

  private static long transactions(Embedded store) {
    return TRANSACTIONS_PER_WRITER * store.settings.get(Setting.WRITERS);
  }

  /** Opens, uses and closes the store in a child that meets errors. Returns how it has reacted. */
  private static String runThrough(Embedded store, StoreChild child, Load load) throws Exception {
    store.beginOpen(child);
    List<Reply> replies = new ArrayList<>(List.of(child.promptReply()));
    String reaction = "open-refused";
    if (replies.get(0).isDone()) {
      Reply read = store.read();
      if (!store.settings.is(Setting.BROKER)) {
        read.requireDoneOrDamaged();
      }
      Reply work = load.run(child);
      Finding.FAILED.unless(
          read.isDone() || child.confirmations() == 0, "It commits after " + read.text());
      replies.addAll(List.of(read, work, child.call("close")));
      reaction =
          !read.isDone()
              ? "read-refused"
              : child.hasStoppedWriter() ? "fail-stop" : work.isDone() ? "continued" : "rejected";
    }
    replies.forEach(reply -> requireRefusal(store, reply));
    child.process().closeInput();
    child.process().requireEnd(0); // strace has then written its file
    store.kill();
    return reaction;
  }

  /** The embedded store may fail only with its own exception. */
  private static void requireRefusal(Embedded store, Reply reply) {
    reply.requireAlive("a store with a failing disk");
    Finding.FAILED.unless(
        store.settings.is(Setting.BROKER) || !reply.isForeignFailure(), reply.text());
  }

  private static void fillDisk(Embedded store, SplittableRandom random) throws Exception {
    StoreChild child = store.load(random.nextInt(20, store.combined ? 40 : 400));
    Path filler = store.disk.resolve("filler");
    // Small writes give the store time to notice; large ones take the reserve at once.
    ScratchFileSystem.fill(filler, 4096 << (4 * random.nextInt(4)));
    int pause = random.nextBoolean() ? 10 : 100;
    for (int left = random.nextInt(100, 600); left > 0; left -= pause) {
      ScratchFileSystem.fill(filler, 4096); // takes what the store has freed
      Thread.sleep(pause);
    }
    Files.delete(filler);
    boolean refused = !child.call("pause").isDone();
    Reply reply = resume(store, child);
    for (int attempt = 0;
        attempt < 10 && !reply.isDone() && !reply.text().startsWith("STORE_FAILED");
        attempt++) {
      Thread.sleep(200);
      reply = resume(store, child);
    }
    if (reply.text().startsWith("STORE_FAILED")) {
      // The read's flush bypasses a broker, which stops only when its own write fails.
      child.call("work", 50);
      store.run.await(
          "a failed store to stop its owner", () -> !child.call("stopped").text().equals("false"));
    }
    Finding.FAILED.unless(
        reply.isDone()
            || !(reply.text().startsWith("DISK_") || child.call("stopped").text().equals("false")),
        "The disk has room again: " + reply.text());
    if (reply.isDone()) {
      store.run.count("full disk", refused ? "refused-then-resumed" : "unaffected");
      if (!store.combined) {
        store.stop();
      }
      return;
    }
    // A store may stop on a full disk, and LevelDB's memory maps may even kill the process.
    Reply closed = child.call("close");
    store.kill();
    if (!child.hasLogged("SIGBUS")) {
      requireRefusal(store, closed);
    }
    store.run.count("full disk", child.hasLogged("SIGBUS") ? "sigbus" : "fail-stop");
  }

  private static Reply resume(Embedded store, StoreChild child) throws InterruptedException {
    Reply read = store.read();
    return read.isDone() ? child.call("work", 50) : read;
  }

  private static void backUp(Embedded store, SplittableRandom random) throws Exception {
    if (store.damaged != null) {
      store.damaged.backUp();
      return;
    }
    store.run.count("backup", store.isRunning() ? "of-running" : "of-stopped");
    Path backup = store.newPath("backup");
    store.tool("backup", store.home, backup).require("backup");
    Path restored = restore(store, backup, store.bound);
    if (random.nextBoolean()) {
      store.stop();
      store.home = restored;
    }
  }

  private static Path restore(Embedded store, Path backup, Bound bound) throws Exception {
    Path restored = store.newPath("restored");
    store.tool("restore", backup, restored, store.settings).require("restore");
    store.prefix.report(
        "a restored backup",
        store.prefix.compare(store.prefix.current(), store.inspect(restored), bound));
    return restored;
  }

  private static void backUpUnderLoad(Embedded store, boolean ownProcess, SplittableRandom random)
      throws Exception {
    Path backup = store.scratch("backup");
    StoreChild child = store.load(50 + random.nextInt(1_000));
    Bound bound = Bound.confirmedWithin(store.prefix.position());
    (ownProcess ? child.call("backup-own", backup) : store.tool("backup", store.home, backup))
        .require("backup");
    child.call("pause").require("a commit during a backup");
    Path restored = restore(store, backup, bound);

    // The branches that are in doubt there must commit as a whole.
    String before = store.newRead();
    StoreChild resolver = store.take(false);
    resolver.call("open", restored, store.settings).require("opening a restored backup");
    resolver.call("read", before).require("reading a restored backup");
    resolver.call("resolve").require("committing the branches of a restored backup");
    resolver.call("close").require("closing a restored backup");
    store.release(resolver);
    store.prefix.report(
        "a resolved backup",
        store.prefix.compare(before, store.inspect(restored), Bound.CONFIRMED));
    boolean inDoubt = store.prefix.content(before).stream().anyMatch(Names::isBranch);
    store.run.count(
        "backup", (ownProcess ? "own-process" : "other-process") + (inDoubt ? "-in-doubt" : ""));
    Directories.delete(restored);
  }
}
