package io.levee.faults.embedded;

import io.levee.faults.check.Prefix.Cell;
import io.levee.faults.embedded.RawFiles.Kind;
import io.levee.faults.embedded.child.Names;
import io.levee.faults.embedded.child.Settings;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Ages the store before its faults and drains it afterwards. The writers themselves run in the
 * store's process, whenever a fault asks for load.
 */
public final class Transactions implements Workload {

  private static final int MAX_AGEING_STEPS = 20;
  private static final Duration SPACE_LIMIT = Duration.ofSeconds(60);

  /** The promised 64 MB beyond twice the live bytes, scaled down like the write buffer. */
  private static final long ALLOWANCE_BYTES = 3 << 20;

  private static final int BACKLOG_MESSAGES = 24;
  private static final int MESSAGE_BYTES = 240_000;

  private final Embedded store;
  private final Run run;

  Transactions(Embedded store) {
    this.store = store;
    this.run = store.run;
  }

  @Override
  public void start() throws Exception {
    if (!store.combined) {
      return; // its first fault may hit its creation
    }
    for (int left = store.random.nextInt(3); left > 0; left--) {
      store.startIn(store.take(false));
      store.work(20);
      store.stop();
      run.count("age", "restarts");
    }
    Ageing ageing = new Ageing(store.settings);
    for (int left = store.random.nextInt(8) > 0 ? MAX_AGEING_STEPS : 1;
        left > 0 && !ageing.isComplete();
        left--) {
      store.work(20);
      store.afterAgeing();
      ageing.observe(store.settings.store(store.home));
    }
    ageing.signs().forEach(sign -> run.count("age", Fault.label(sign)));
    if (ageing.isComplete()) {
      run.count("age", "all-signs");
    }
  }

  @Override
  public void finish() throws Exception {
    if (!store.isRunning()) {
      store.startIn(store.take(false));
    }
    store.work(10);
    drain();
    if (store.combined && store.archive.isEmpty()) {
      if (store.random.nextInt(10) == 0) {
        drainSlowly();
      }
      awaitSpace();
    }
    store.read().require("the last read");
    store.stop();
    store.check(store.home);
    store.requireTimelyAnswers();
    for (Entry entry : run.history().entries(0)) {
      if (entry.event() == Event.WRITE) {
        run.tally().add("transactions", Fault.label(entry.detail().split(" ", 2)[0]), 1);
        run.tally().add("delayed messages", "sent", count(entry, "\\+.*@.*"));
        run.tally().add("delayed messages", "received", count(entry, "-.*@.*"));
      }
    }
  }

  private static long count(Entry write, String pattern) {
    return write.detail().contains("@")
        ? Stream.of(write.detail().split(" ", -1)).filter(word -> word.matches(pattern)).count()
        : 0;
  }

  /**
   * Repeats {@code attempt}, which returns what it has left, until each branch is complete and each
   * message consumed. A delayed one must arrive for that, unless it is due after {@code limit}.
   */
  public static void drain(Run run, Duration limit, Callable<List<Cell>> attempt) throws Exception {
    long horizon = System.currentTimeMillis() + limit.toMillis();
    List<Cell> left = new ArrayList<>();
    run.reaches(
        limit,
        () -> {
          long due = left.stream().mapToLong(cell -> Names.dueMillis(cell.name())).max().orElse(0);
          Thread.sleep(Math.max(0, due - System.currentTimeMillis()));
          left.clear();
          left.addAll(attempt.call());
          left.removeIf(cell -> Names.isItem(cell) || Names.dueMillis(cell.name()) >= horizon);
          return left.isEmpty() || !run.history().findings().isEmpty();
        });
    Finding finding = left.stream().anyMatch(Names::isBranch) ? Finding.IN_DOUBT : Finding.STALLED;
    run.history().report(finding, "left after the drain", left);
  }

  void drain() throws Exception {
    drain(run, Run.LIMIT, this::drainOnce);
  }

  private List<Cell> drainOnce() throws IOException, InterruptedException {
    store.running().call("drain").require("a drain");
    store.read().require("a read after a drain");
    return content();
  }

  private List<Cell> content() {
    return store.prefix.content(store.prefix.current());
  }

  /** Builds a backlog above the allowance that outlives its neighbours, and drains it slowly. */
  private void drainSlowly() throws Exception {
    run.count("space", "slow-drain");
    int queues = store.random.nextInt(8) == 0 ? 12 : store.random.nextInt(1, 4);
    for (int i = 0; i < BACKLOG_MESSAGES; i++) {
      store.commit(
          "+backlog-" + i % queues + "=" + MESSAGE_BYTES + (" +churn=" + MESSAGE_BYTES).repeat(4));
      store.commit("-churn=4");
    }
    store.running().call("limit", ALLOWANCE_BYTES).require("a limit");
    // The long pause leaves a housekeeping round without deletions between two messages.
    long interval = store.settings.get(Setting.HOUSEKEEPING_MILLIS);
    long pause = store.random.nextInt(4) == 0 ? interval / 4 : 2 * interval + 400;
    Thread.sleep(3_000); // or the compactions that are still due would reclaim the backlog too
    for (int i = 0; i < BACKLOG_MESSAGES; i++) {
      Thread.sleep(pause);
      store.commit("-backlog-" + i % queues + "=1");
    }
  }

  /** Waits until disk use is within its bound without a restart, and a send is accepted. */
  private void awaitSpace() throws Exception {
    long bound = 2 * content().stream().mapToLong(Names::size).sum() + ALLOWANCE_BYTES;
    run.count("space", diskBytes() > bound ? "waited-for" : "within-bound-at-once");
    if (!run.reaches(SPACE_LIMIT, () -> diskBytes() <= bound && acceptsSend())) {
      throw Finding.SPACE_NOT_FREED.failure(
          "%s s after the drain the store takes %s bytes of %s allowed, and %s sends"
              .formatted(
                  SPACE_LIMIT.toSeconds(),
                  diskBytes(),
                  bound,
                  acceptsSend() ? "accepts" : "refuses"));
    }
  }

  private boolean acceptsSend() throws IOException, InterruptedException {
    return store.running().call("commit", "+backlog-0=10").isDone();
  }

  /** Leaves out the ballast, whose size is an option. A file that vanishes has the length 0. */
  private long diskBytes() throws IOException {
    return Directories.children(store.settings.store(store.home)).stream()
        .filter(file -> !file.endsWith("levee.ballast"))
        .mapToLong(file -> file.toFile().length())
        .sum();
  }

  /** Watches the files of a running store for signs of age. */
  private static final class Ageing {

    enum Sign {
      /** The index holds a value that was written to stay in the commit log. */
      VALUES_MOVED,
      SEGMENTS_FREED,
      SEGMENTS_REUSED,
      TABLES_COMPACTED
    }

    private final Settings settings;
    private final Set<Sign> signs = EnumSet.noneOf(Sign.class);
    private final Set<String> tables = new HashSet<>();

    Ageing(Settings settings) {
      this.settings = settings;
    }

    void observe(Path store) throws IOException {
      RawFiles raw = RawFiles.parse(store);
      note(Sign.VALUES_MOVED, raw.copies().stream().anyMatch(this::isMoved));
      note(Sign.SEGMENTS_REUSED, raw.hasReusedSegment());
      note(Sign.TABLES_COMPACTED, !raw.files(Kind.TABLE).containsAll(tables));
      tables.addAll(raw.files(Kind.TABLE));
      int newest =
          raw.files(Kind.SEGMENT).stream()
              .mapToInt(name -> Integer.parseInt(name.replace("segment-", "")))
              .max()
              .orElse(0);
      note(Sign.SEGMENTS_FREED, raw.files(Kind.SEGMENT).size() < newest);
    }

    private void note(Sign sign, boolean present) {
      if (present) {
        signs.add(sign);
      }
    }

    private boolean isMoved(Copy copy) {
      return copy.key().startsWith("2")
          && copy.value().length >= settings.get(Setting.LOG_VALUE_BYTES)
          && (Kind.TABLE.matches(copy.file()) || Kind.INDEX_LOG.matches(copy.file()));
    }

    Set<Sign> signs() {
      return signs;
    }

    /** Returns whether the store shows every sign that its options allow. */
    boolean isComplete() {
      boolean logsValues = settings.get(Setting.LOG_VALUE_BYTES) != Settings.NO_LOGGED_VALUES;
      return signs.size() == Sign.values().length - (logsValues ? 0 : 1);
    }
  }
}
