package io.levee.faults.embedded;

import io.levee.faults.check.Prefix;
import io.levee.faults.check.Prefix.Bound;
import io.levee.faults.embedded.child.Names;
import io.levee.faults.embedded.child.Settings;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.embedded.child.StoreChild.Reply;
import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Child;
import io.levee.faults.system.Directories;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.faults.system.SlowDisk;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * One store in a child JVM, embedded or below a broker. It runs only while a step needs it, and
 * {@link Prefix} checks its content at each start.
 */
public class Embedded implements Topology {

  private static final Option FRONT_END =
      Option.choice("--front-end", "how clients use the store", "any", "embedded", "broker");
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
  private static final Duration PROMPT_LIMIT = Duration.ofSeconds(35);
  private static final long RESERVE_BYTES = 16 << 20;

  final Run run;
  final ChildPool pool;
  final Prefix prefix;
  final SplittableRandom random;

  /** Whether the store has one round of several faults, instead of many rounds of one. */
  final boolean combined;

  /** The faults of the store that have not ended yet. */
  final Deque<StoreFault> upcoming = new ArrayDeque<>();

  Settings settings;
  Path home;
  String archive = "";

  /** What the next read must find. */
  Bound bound = Bound.CONFIRMED;

  // Each of these is null if there is none.
  ScratchFileSystem disk;
  DamagedStore damaged;
  DamagedCopies copies;
  private StoreChild running;
  private SlowDisk slowDisk;

  private final Path directory;
  private final List<StoreChild> children = new ArrayList<>();
  private final Set<StoreChild> pooled = new HashSet<>();
  private final String readPrefix;
  private Path stores;
  private int reads;
  private int paths;
  private boolean verified = true;

  Embedded(Run run, boolean combined, Stream<StoreFault> faults) throws Exception {
    this.run = run;
    this.combined = combined;
    pool = run.shared(ChildPool.class, shared -> new ChildPool(run.build(), shared));
    prefix = new Prefix(run.history());
    random = run.random();
    readPrefix = "r";
    faults.forEach(upcoming::add);
    boolean copied = upcoming.contains(StoreFault.DAMAGED_COPY);
    directory = combined || copied ? run.newMemoryDirectory() : run.directory();
    String frontEnd = run.options().text(FRONT_END);
    boolean broker =
        frontEnd.equals("any") ? random.nextInt(10) == 0 && !copied : frontEnd.equals("broker");
    boolean rocksDb = random.nextInt(5) == 0 || !Platform.hasLevelDb();
    settings =
        Settings.random(random, broker)
            .with(
                Setting.ROCKSDB,
                run.options().optional(Options.INDEX).map("rocksdb"::equals).orElse(rocksDb))
            .with(
                Setting.RESERVE_BYTES, upcoming.contains(StoreFault.DISK_FULL) ? RESERVE_BYTES : 0);
    if (combined) {
      settings =
          settings
              .with(Setting.WRITERS, 1 << random.nextInt(3))
              .with(
                  Setting.BUFFERED_PERCENT, broker ? 0 : List.of(0, 40, 90).get(random.nextInt(3)));
    } else if (copied && run.number() % 3 == 2) {
      settings = settings.with(Setting.RESERVE_BYTES, 1 << 20); // a reserve adds the ballast file
    }
  }

  /** Another store of the same series, with reads of its own. */
  Embedded(Embedded main, Settings settings, String readPrefix) {
    run = main.run;
    combined = false;
    pool = main.pool;
    prefix = new Prefix(run.history());
    random = main.random.split();
    directory = main.directory;
    stores = main.newPath(readPrefix);
    home = newPath("store");
    this.settings = settings;
    this.readPrefix = readPrefix;
  }

  /** Returns a row whose rounds have one fault each, and share a store. */
  public static Campaign<Embedded> series(String name, int rounds, String summary) {
    return aged(name, rounds, summary, run -> new Embedded(run, false, faultsOf(run)));
  }

  /** Returns a row of this topology, with its workload. */
  public static <T extends Embedded> Campaign<T> aged(
      String name, int rounds, String summary, Campaign.TopologyFactory<T> topology) {
    return new Campaign<>(name, rounds, summary, topology)
        .workload((run, store) -> new Transactions(store))
        .options(FRONT_END);
  }

  /** Creates a store that ages before its one round. */
  public static Embedded combined(Run run) throws Exception {
    return new Embedded(run, true, faultsOf(run));
  }

  private static Stream<StoreFault> faultsOf(Run run) {
    return run.faults().stream().filter(StoreFault.class::isInstance).map(StoreFault.class::cast);
  }

  @Override
  public void start() throws Exception {
    boolean fills = upcoming.contains(StoreFault.DISK_FULL);
    boolean second = combined ? random.nextInt(4) == 0 : run.number() % 2 == 1;
    if (fills) {
      boolean ext4 = combined ? upcoming.contains(StoreFault.POWER_CUT) : second;
      mount(ext4 ? "ext4" : "tmpfs", combined ? 96 : 64);
    } else if (upcoming.stream().anyMatch(fault -> fault.needs().contains(Need.DISKS))
        || run.faults().stream().anyMatch(AimedCut.class::isInstance)) {
      mount(second ? "xfs" : "ext4", !combined ? 512 : second ? 320 : 96);
    }
    stores =
        Files.createDirectory(disk == null ? directory.resolve("stores") : disk.resolve("stores"));
    home = newPath("store");
    run.history().note(settings.toString());
    run.count("index", settings.index());
    run.count("front end", settings.is(Setting.BROKER) ? "broker" : "embedded");
  }

  private void mount(String type, long mebibytes) throws IOException {
    disk = ScratchFileSystem.create(type, mebibytes << 20, directory);
    run.count("file system", type);
  }

  /** Returns whether the command line lets a fault bring a broker of its own. */
  final boolean allowsBroker() {
    return !run.options().text(FRONT_END).equals("embedded");
  }

  /** Is called after each step in which the store ages. */
  void afterAgeing() throws Exception {}

  /** Checks a copy of a stopped store, so that the next start still has to recover the original. */
  @Override
  public void recover() throws Exception {
    if (!verified && running == null && damaged == null && Files.exists(home)) {
      Path copy = run.newMemoryDirectory();
      Directories.copy(home, copy);
      prefix.report("a copy", prefix.compare(prefix.current(), inspect(copy), bound));
      Directories.delete(copy);
      verified = true;
    }
    requireTimelyAnswers();
  }

  final void requireTimelyAnswers() {
    Duration slowest = prefix.slowestAnswer();
    run.tally().max("slowest answer", "ms", slowest.toMillis());
    Finding.STALLED.unless(
        slowest.compareTo(ANSWER_LIMIT) <= 0, "A commit was answered after " + slowest);
  }

  /** Returns a path on the store's disk that does not exist yet. */
  final Path newPath(String purpose) {
    return stores.resolve(++paths + "-" + purpose);
  }

  /** Returns a path beside the store's disk. */
  final Path scratch(String name) {
    return directory.resolve(name);
  }

  final String newRead() {
    return readPrefix + ++reads;
  }

  final SlowDisk slowDisk() throws IOException {
    slowDisk = slowDisk == null ? new SlowDisk(run.directory()) : slowDisk;
    return slowDisk;
  }

  /** Returns a pooled child. It ends with the series, unless it is released. */
  final StoreChild take(boolean victim) throws IOException {
    Optional<StoreChild> idle = pool.take(settings.is(Setting.BROKER), victim);
    idle.ifPresent(child -> child.assign(run.history(), run.directory().resolve("store.log")));
    idle.ifPresent(children::add);
    StoreChild child = idle.isPresent() ? idle.get() : launch(pool.launcher(false, false));
    pooled.add(child);
    return child;
  }

  /** Starts a child that is not reused. RocksDB's library would dominate every copy of a store. */
  final StoreChild launch(List<String> wrapper, boolean writev) throws IOException {
    return launch(
        pool.launcher(!combined && !settings.is(Setting.ROCKSDB), writev).wrapper(wrapper));
  }

  final StoreChild launch(Launcher launcher) throws IOException {
    StoreChild child =
        new StoreChild(launcher, run.history(), run.directory().resolve("store.log"));
    child.setPromptLimit(combined ? Run.LIMIT : PROMPT_LIMIT);
    children.add(child);
    return child;
  }

  /** Returns a child without an open store to the pool, or ends it. */
  final void release(StoreChild child) {
    children.remove(child);
    if (pooled.remove(child)) {
      pool.release(settings.is(Setting.BROKER), child);
    } else {
      child.close();
    }
  }

  /** Runs a command that leaves no store open. */
  final Reply tool(Object... words) throws IOException, InterruptedException {
    StoreChild child = take(false);
    Reply reply = child.call(words).requireAlive(words[0].toString());
    release(child);
    return reply;
  }

  final Reply repair(Path store, Path targetHome) throws IOException, InterruptedException {
    Files.createDirectories(targetHome);
    return tool("repair", store, settings.store(targetHome), settings);
  }

  /** Opens, reads and checks another store that must be sound. Returns the name of the read. */
  final String inspect(Path other) throws IOException, InterruptedException {
    String read = newRead();
    StoreChild child = take(false);
    // A copy of an archived store does not start without an archive, and must not share one.
    String ownArchive = archive.isEmpty() ? "" : scratch(read + "-archive").toString();
    child
        .call("open", other, settings.with(Setting.SKIP_DAMAGED, false), ownArchive)
        .require("opening " + other);
    child.call("read", read).require("reading " + other);
    child.call("close").require("closing " + other);
    release(child);
    check(other);
    return read;
  }

  /** Runs {@code StoreCheck} on a closed store. */
  final void check(Path other) throws IOException, InterruptedException {
    String faults =
        tool("check", settings.store(other), settings).require("checking " + other).text();
    Finding.INCONSISTENT.unless(faults.isEmpty(), other + ": " + faults);
  }

  final boolean isRunning() {
    return running != null;
  }

  /** Returns the running store. If there is none, it starts one and checks its content. */
  final StoreChild running() throws IOException, InterruptedException {
    if (running == null) {
      boolean victim = !upcoming.isEmpty() && upcoming.peek().mayEndProcess();
      startIn(combined ? take(victim) : launch(List.of(), false));
    }
    return running;
  }

  final StoreChild startIn(StoreChild child) throws IOException, InterruptedException {
    beginOpen(child);
    child.promptReply().require("a start without damage");
    read().require("a read without damage");
    return child;
  }

  /** Submits the command that opens the store. A damaged store is replaced by its repair first. */
  final void beginOpen(StoreChild child) throws IOException, InterruptedException {
    if (damaged != null) {
      home = damaged.replaceByRepair();
      bound = Bound.CONFIRMED;
      damaged = null;
    }
    verified = false;
    running = child;
    child.submit("open", home, settings, archive);
  }

  /** Checks the running store's content, which settles the transactions with an unknown outcome. */
  final Reply read() throws InterruptedException {
    String read = newRead();
    Reply reply = running.call("read", read);
    if (reply.isDone()) {
      prefix.accept(read, bound);
      bound = Bound.CONFIRMED;
      if (prefix.content(read).stream().anyMatch(Names::isBranch)) {
        run.count("reads", "with-branch-in-doubt");
      }
    }
    return reply;
  }

  /** Commits random transactions, which must all succeed. */
  final void work(int transactions) throws IOException, InterruptedException {
    running().call("work", transactions).require("a commit without a fault");
  }

  /** Commits words such as {@code +QUEUE=SIZE}, which sends, and {@code -QUEUE=COUNT}. */
  final void commit(String words) throws IOException, InterruptedException {
    running().call("commit", words.strip()).require("a commit without a fault");
  }

  /** Lets the writers run, and returns when they have committed some transactions. */
  final StoreChild load(int confirmations) throws Exception {
    StoreChild child = running();
    long wanted = child.confirmations() + confirmations;
    child.call("run", 0).require("a start of the writers");
    long seen = -1;
    long progress = 0;
    while (seen < wanted) { // a slower poll would miss the first commits
      if (child.confirmations() > seen) {
        seen = child.confirmations();
        progress = System.nanoTime();
      }

      child.process().requireAlive();
      requireNoFailure(child);
      Finding.STALLED.unless(
          System.nanoTime() - progress < ANSWER_LIMIT.toNanos(),
          "No commit was confirmed for " + ANSWER_LIMIT.toSeconds() + " s");
      Thread.sleep(1);
    }
    return child;
  }

  static void requireNoFailure(StoreChild child) {
    Finding.FAILED.unless(
        child.failure().isEmpty(), "a commit without a fault: " + child.failure().orElse(""));
  }

  /** Closes and opens the store in the same child. */
  final void restart() throws IOException, InterruptedException {
    running().call("close").require("a close without a fault");
    startIn(running);
  }

  final void stop() throws InterruptedException {
    if (running != null) {
      running.call("close").require("a close without a fault");
      release(running);
      running = null;
    }
  }

  /** Runs a command that ends when the store's process halts itself. */
  final void untilHalt(Object... words) throws InterruptedException {
    Reply reply = running.call(words);
    Finding.FAILED.unless(reply.status() == StoreChild.Status.DIED, words[0] + ": " + reply.text());
    running.process().requireEnd(Child.SIGKILL_STATUS);
    requireNoFailure(running);
    kill();
  }

  /** Sends SIGKILL to the running store. */
  final void kill() {
    end(running);
    running = null;
  }

  /** Sends SIGKILL to a child. */
  final void end(StoreChild child) {
    children.remove(child);
    pool.forget(child);
    child.close();
  }

  /** A scratch disk is gone afterwards, so its stores are copied for a bad series to keep. */
  @Override
  public void close() throws IOException {
    List.copyOf(children).forEach(this::end);
    if (disk != null) {
      try {
        Directories.copy(stores, directory.resolve("stores"));
      } finally {
        disk.unmount();
      }
      Files.deleteIfExists(directory.resolve("image"));
    }
  }
}
