package io.levee.faults.shared;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import io.levee.faults.check.Prefix;
import io.levee.faults.embedded.Transactions;
import io.levee.faults.embedded.child.Names;
import io.levee.faults.embedded.child.Settings;
import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.embedded.child.StoreMain;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The topology of two hosts in a {@link Lab}, which pass one aged store to and fro. Whenever a
 * former owner has confirmed a commit, {@link Prefix} requires that its successor has read it.
 */
public final class SharedPair implements Topology {
  public static final Option OWNER =
      Option.choice(
          "--owner",
          "a broker on Levee, Levee alone, or the control",
          "broker",
          "embedded",
          "kahadb");

  /** For anything that must happen. Generous, because a lab on a busy machine is slow. */
  static final Duration LIMIT = Duration.ofMinutes(5);

  static final long BUSY_MILLIS = 0;
  static final long IDLE_MILLIS = 500;

  /** Commits that fill several segments. */
  static final int LOAD = 30;

  /** Commits that show that an owner works. */
  static final int PROOF = 10;

  private static final int AGEING_COMMITS = 2_500;
  private static final String AGED_READ = "r0";
  private static final String AGED_HISTORY = "aged.txt";
  private static final String CLASS_ARCHIVE = "classes.jsa";
  private static final Path EXPORT = Path.of(Lab.MOUNTS, "export");

  final Run run;
  final Settings settings;
  final LabShell shell;
  Owner active;
  String activeHost = "a";

  /** How many changes the server saw during the last opening. */
  int openingChanges;

  private final Prefix prefix;
  private final List<Owner> owners = new ArrayList<>();
  private int reads;

  public SharedPair(Run run) throws IOException {
    this.run = run;
    settings = settings(run);
    prefix = new Prefix(run.history());
    shell = new LabShell(run.options().text(Lab.PROTOCOL));
  }

  /** Returns the same inside and outside the lab. A cut host would lose buffered commits. */
  private static Settings settings(Run run) {
    String owner = run.options().text(OWNER);
    Settings settings =
        Settings.random(run.random(), !owner.equals("embedded"))
            .with(Settings.Setting.ROCKSDB, run.options().text(Options.INDEX).equals("rocksdb"))
            .with(Settings.Setting.STANDBY, true)
            .with(Settings.Setting.WRITERS, 2)
            .with(Settings.Setting.BUFFERED_PERCENT, 0)
            .with(Settings.Setting.HOUSEKEEPING_MILLIS, 1_000)
            // Each round rolls segments, and the collector has to move values to free one.
            .with(Settings.Setting.WRITE_BUFFER_BYTES, 128 << 10)
            .with(Settings.Setting.LOG_VALUE_BYTES, 256);
    return owner.equals("kahadb") ? settings.onKahaDb() : settings;
  }

  /**
   * Runs the load before the lab boots, where it is cheap, and leaves a store that needs recovery.
   * It also archives its classes, because the owners' starts take most of a takeover's CPU time.
   */
  public static void age(Run run) throws Exception {
    Path directory = run.directory();
    Launcher launcher =
        run.build()
            .with(StoreChild.JVM_OPTIONS)
            .launcher(
                List.of("-XX:ArchiveClassesAtExit=" + directory.resolve(CLASS_ARCHIVE)),
                StoreMain.class);
    try (History history = new History(directory.resolve(AGED_HISTORY));
        StoreChild child = new StoreChild(launcher, history, directory.resolve("aged.log"))) {
      child.call("open", directory.resolve("aged"), settings(run)).require("creating the store");
      child.call("read", AGED_READ).require("reading the new store");
      for (int done = 0; done < AGEING_COMMITS; done += 100) {
        child.call("work", 100).require("ageing the store");
      }
      child.process().closeInput();
      child.process().awaitExit(Run.LIMIT);
    }
  }

  @Override
  public void start() throws Exception {
    try (History aged = new History(Lab.home().resolve(AGED_HISTORY))) {
      aged.entries(0).forEach(run.history()::write);
    }
    prefix.adopt(AGED_READ);
    reopen();
  }

  /** Starts an owner on the other host, and returns at once. */
  Owner launch() throws IOException {
    String read = "r" + ++reads;
    List<String> options =
        List.of(
            "-XX:SharedArchiveFile=" + Lab.home().resolve(CLASS_ARCHIVE),
            "-Djava.io.tmpdir=" + Lab.TEMPORARY);
    // A low priority keeps a new owner from getting much further than the step at which it is held.
    Launcher launcher =
        run.build()
            .with(StoreChild.JVM_OPTIONS)
            .launcher(options, StoreMain.class)
            .wrapper(List.of("nice", "-n", "" + Lab.PRIORITY));
    StoreChild child =
        new StoreChild(launcher, run.history(), run.directory().resolve("owner-" + read + ".log"));
    Owner owner = new Owner(child, read, home(otherHost()), settings);
    owners.add(owner);
    return owner;
  }

  private static Path home(String host) {
    return Path.of(Lab.MOUNTS, host, "store");
  }

  private String otherHost() {
    return activeHost.equals("a") ? "b" : "a";
  }

  /** Starts an owner while no other one runs. */
  private void reopen() throws Exception {
    owners.forEach(Owner::close);
    try (ExportWatcher watcher = watchExport()) {
      Owner owner = launch();
      openingChanges = watchOpening(watcher, owner, Integer.MAX_VALUE).size();
      succeed(owner);
    }
  }

  /** Compares the active owner, which has ended, with its successor. */
  void succeed(Owner successor) {
    prefix.accept(successor.read, Prefix.Bound.CONFIRMED);
    List<Prefix.Cell> found = prefix.content(successor.read);
    run.tally().add("taken over", "cells", found.size());
    long delayed = found.stream().map(Prefix.Cell::name).filter(Names::isDelayed).count();
    run.tally().add("taken over", "branches", found.stream().filter(Names::isBranch).count());
    run.tally().add("taken over", "delayed-messages", delayed);
    run.tally().add("commits", "confirmed", active == null ? 0 : active.commits());
    active = successor;
    activeHost = otherHost();
  }

  /** Looks up an uncached name on the active host, so that its client recovers its session. */
  void contactServer() throws IOException {
    Files.deleteIfExists(home(activeHost).resolve("absent-" + reads));
  }

  ExportWatcher watchExport() throws IOException {
    return new ExportWatcher(EXPORT);
  }

  /** Returns the changes until {@code owner} is open, or suspends it after {@code step} of them. */
  List<String> watchOpening(ExportWatcher watcher, Owner owner, int step) throws Exception {
    List<String> changes = new ArrayList<>();
    long start = System.nanoTime();
    try {
      while (changes.size() < step && !owner.hasOpened()) {
        owner.require(
            !owner.hasEnded() && System.nanoTime() - start < LIMIT.toNanos(),
            "did not open the store");
        changes.addAll(watcher.poll(Takeover.TICK));
      }
      if (step < Integer.MAX_VALUE) {
        shell.suspend(owner);
      }
    } finally {
      run.history().note("opening: " + String.join(" ", changes));
    }
    return changes;
  }

  /** Waits until the rightful owner has confirmed more commits, and leaves it busy. */
  void work(Owner owner, int commits) throws Exception {
    long goal = owner.commits() + commits;
    owner.pace(BUSY_MILLIS);
    run.progressesTo(
        LIMIT,
        owner::commits,
        () -> owner.commits() >= goal || owner.hasEnded() || owner.refusal().isPresent());
    owner.require(owner.refusal().isEmpty(), "refused work");
    owner.require(owner.commits() >= goal, "confirms no more commits");
  }

  /** Only a fresh open shows what the last former owner did to the files. */
  public void checkAndDrain() throws Exception {
    reopen();
    if (!settings.is(Settings.Setting.KAHADB)) {
      call("close");
      String faults = call("check", settings.store(home(activeHost)), settings);
      Finding.INCONSISTENT.unless(faults.isEmpty(), "StoreCheck finds " + faults);
      call("open", home(activeHost), settings);
      read();
    }
    Transactions.drain(
        run,
        LIMIT,
        () -> {
          call("drain");
          return read();
        });
    call("close");
  }

  private List<Prefix.Cell> read() throws InterruptedException {
    String read = "r" + ++reads;
    call("read", read);
    prefix.accept(read, Prefix.Bound.CONFIRMED);
    return prefix.content(read);
  }

  private String call(Object... words) throws InterruptedException {
    active.child.submit(words);
    return active.child.reply(LIMIT).require("the last owner's " + words[0]).text();
  }

  /** A process cannot end while it waits for the server. */
  @Override
  public void close() throws IOException {
    try (shell) {
      shell.reconnect(activeHost);
      owners.forEach(Owner::close);
    }
  }

  /**
   * Lists the changes below a directory on the server, without knowing the store's layout. A change
   * is a name that appears ({@code +}) or disappears ({@code -}), or the first write to a file
   * ({@code ~}).
   */
  static final class ExportWatcher implements AutoCloseable {

    private final Path root;
    private final WatchService service;
    private final Map<WatchKey, Path> directories = new HashMap<>();
    private final Set<Path> written = new HashSet<>();

    ExportWatcher(Path root) throws IOException {
      this.root = root;
      service = root.getFileSystem().newWatchService();
      watch(root);
    }

    /** Returns the changes since the last call. If there is no event yet, waits for one. */
    List<String> poll(Duration limit) throws IOException, InterruptedException {
      List<String> changes = new ArrayList<>();
      WatchKey key = service.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
      for (; key != null; key = service.poll()) {
        for (WatchEvent<?> event : key.pollEvents()) {
          if (event.context() instanceof Path name) {
            Path file = directories.get(key).resolve(name);
            if (event.kind().equals(ENTRY_CREATE)) {
              changes.add("+" + root.relativize(file));
              watch(file);
            } else if (event.kind().equals(ENTRY_DELETE)) {
              changes.add("-" + root.relativize(file));
            } else if (written.add(file)) {
              changes.add("~" + root.relativize(file));
            }
          } else {
            changes.add("(overflow)");
          }
        }
        key.reset();
      }
      return changes;
    }

    private void watch(Path directory) throws IOException {
      if (!Files.isDirectory(directory, NOFOLLOW_LINKS)) {
        return;
      }
      try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
        directories.put(
            directory.register(service, ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY), directory);
        for (Path child : children) {
          watch(child);
        }
      } catch (NoSuchFileException | NotDirectoryException e) {
        // An owner has removed or renamed it meanwhile, which its parent reports.
      }
    }

    @Override
    public void close() throws IOException {
      service.close();
    }
  }
}
