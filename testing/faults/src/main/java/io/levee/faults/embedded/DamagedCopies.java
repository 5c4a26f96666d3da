package io.levee.faults.embedded;

import io.levee.engine.EngineException;
import io.levee.faults.check.Prefix;
import io.levee.faults.check.Prefix.Bound;
import io.levee.faults.check.Prefix.Violation;
import io.levee.faults.embedded.child.Settings;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.embedded.child.StoreChild.Reply;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Damage;
import io.levee.faults.system.Directories;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Damages any file in a copy of a closed or killed store, and then opens, reads and uses the copy.
 * The store must report the damage, or be unaffected.
 */
final class DamagedCopies {

  /** What a refused open may change: the lock file and the name of the epoch directory. */
  private static final Pattern MAY_CHANGE = Pattern.compile("levee\\.lock|levee\\.epoch\\.\\d+");

  /**
   * What a store did after it had opened.
   *
   * @param refused whether it has refused an operation because of damage
   * @param faults its other failures, and what {@code StoreCheck} has found
   */
  record Trial(
      List<Violation> violations, Set<String> warnings, boolean refused, List<String> faults) {

    /** Returns the outcome. {@code usual} are the warnings of the undamaged store. */
    String judge(Prefix prefix, Set<String> usual, String context) {
      List<Violation> altered =
          violations.stream()
              .filter(each ->
                  each.finding() == Finding.ALTERED && RepairOracle.isAltered(prefix, each.cell()))
              .toList();
      Finding.ALTERED.unless(altered.isEmpty(), context + ": " + altered);
      if (refused || !usual.containsAll(warnings)) {
        return violations.isEmpty() ? "reported-intact" : "reported-loss";
      }
      Finding.UNREPORTED.unless(
          violations.isEmpty() && faults.isEmpty(),
          context + " is not reported: " + faults + " " + violations.stream().limit(5).toList());
      return "right";
    }
  }

  private final Embedded store;
  private final Path copy;
  private final Set<String> usualWarnings = new HashSet<>();

  /** Writes the store that all trials copy. */
  DamagedCopies(Embedded store) throws Exception {
    this.store = store;
    copy = store.scratch("copy");
    store.work(240);
    store.stop(); // the second open turns LevelDB's log into a table
    store.work(store.random.nextInt(120, 1_000));
    store.commit("+churn=100"); // the log's last record is a synced commit that ran alone
    if (store.run.number() % 2 == 1) {
      store.stop();
    } else {
      store.kill();
    }
    for (boolean skip : List.of(false, true)) {
      Directories.copy(store.home, copy);
      StoreChild child = store.take(false);
      Settings settings = store.settings.with(Setting.SKIP_DAMAGED, skip);
      Trial trial =
          use(
              child,
              child.call("open", copy, settings).require("a start without damage"),
              settings,
              true);
      store.release(child);
      store.prefix.report("an undamaged copy", trial.violations());
      Finding.FAILED.unless(
          !trial.refused() && trial.faults().isEmpty(), "an undamaged copy: " + trial);
      usualWarnings.addAll(trial.warnings());
    }
  }

  void runTrial(SplittableRandom random) throws Exception {
    Settings settings = store.settings.with(Setting.SKIP_DAMAGED, random.nextBoolean());
    Damage damage = Damage.choose(settings.store(store.home), random);
    String context = damage + " with skipDamagedMessages=" + settings.is(Setting.SKIP_DAMAGED);
    store.run.history().note(context);
    Directories.copy(store.home, copy);
    damage.applyTo(settings.store(copy));
    Map<String, String> before = Directories.fingerprints(settings.store(copy));
    // Only a new JVM loads the native library.
    StoreChild child =
        damage.hitsNativeLibrary() ? store.launch(List.of(), false) : store.take(false);
    Reply opened = child.call("open", copy, settings).requireAlive(context);
    String outcome = "reported-refused";
    if (opened.isDone()) {
      outcome =
          use(child, opened, settings, random.nextInt(10) == 0)
              .judge(store.prefix, usualWarnings, context);
    } else {
      Finding.FAILED.unless(!opened.isForeignFailure(), context + ": " + opened.text());
      requireUnchanged(before, Directories.fingerprints(settings.store(copy)), context);
    }
    store.release(child);
    store.run.count("damage", outcome);
    store.run.count("damaged file", Damage.kind(damage.file().getName(0)));
  }

  /** Reads, commits and reads again. Then it may compact all tables, reopen and read again. */
  private Trial use(StoreChild child, Reply opened, Settings settings, boolean compact)
      throws InterruptedException {
    List<String> reads = new ArrayList<>(List.of(store.prefix.current()));
    List<Reply> refusable = new ArrayList<>(List.of(opened, read(child, reads)));
    Reply work = child.call("work", 12);
    refusable.add(read(child, reads));
    List<Reply> all = new ArrayList<>(List.of(work, child.call("close")));
    List<String> faults = new ArrayList<>(work.isDone() ? List.of() : List.of(work.text()));
    if (compact) {
      Reply checked = child.call("compact", settings.store(copy), settings);
      faults.addAll(
          checked.isDone() && !checked.text().isEmpty() ? List.of(checked.text()) : List.of());
      // The engine has exceptions of its own.
      boolean byEngine = checked.text().contains(EngineException.class.getName());
      refusable.add(
          byEngine ? new Reply(checked.status(), "CORRUPT", checked.warnings()) : checked);
      Reply reopened = child.call("open", copy, settings);
      refusable.add(reopened);
      if (reopened.isDone()) {
        refusable.add(read(child, reads));
        all.add(child.call("close"));
      }
    }
    all.addAll(refusable);
    Set<String> warnings = new HashSet<>();
    for (Reply reply : all) {
      reply.requireAlive("a damaged store");
      Finding.FAILED.unless(settings.is(Setting.BROKER) || !reply.isForeignFailure(), reply.text());
      warnings.addAll(reply.warnings());
    }
    List<Violation> violations = new ArrayList<>();
    for (int i = 1; i < reads.size(); i++) {
      violations.addAll(store.prefix.compare(reads.get(i - 1), reads.get(i), Bound.CONFIRMED));
    }
    boolean refused =
        work.text().contains("CORRUPT") || !refusable.stream().allMatch(Reply::isDone);
    return new Trial(violations, warnings, refused, faults);
  }

  private Reply read(StoreChild child, List<String> reads) throws InterruptedException {
    reads.add(store.newRead());
    return child.call("read", reads.getLast()).requireDoneOrDamaged();
  }

  /** Judges a refused open by the fingerprints of the files before and after it. */
  static void requireUnchanged(
      Map<String, String> before, Map<String, String> after, String context) {
    Set<String> changed = new TreeSet<>(before.keySet());
    changed.addAll(after.keySet());
    changed.removeIf(name ->
        MAY_CHANGE.matcher(name).matches() || Objects.equals(before.get(name), after.get(name)));
    Finding.DESTROYED_EVIDENCE.unless(
        changed.isEmpty(), context + ": the refused open changed " + changed);
  }
}
