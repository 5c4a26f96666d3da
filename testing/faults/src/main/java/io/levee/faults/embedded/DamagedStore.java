package io.levee.faults.embedded;

import io.levee.faults.check.Prefix;
import io.levee.faults.check.Prefix.Cell;
import io.levee.faults.embedded.RawFiles.Kind;
import io.levee.faults.embedded.child.Names;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.embedded.child.StoreChild.Reply;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Damage;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A store with one damaged place. It is repaired into another directory at once. That repair is
 * judged, and is the reference for what every later repair of the same store must still save.
 */
final class DamagedStore {

  private static final String ORIGINALS = "levee.damaged.";
  private static final String SKIPPED_JOB = "A delayed message stays in the store";

  private final Embedded store;
  private final Run run;
  private final SplittableRandom random;
  private final Path home;
  private final Path directory;
  private final Path repaired;
  private final RepairOracle oracle;
  private final String saved;
  private final boolean lossless;
  private Map<String, byte[]> files;

  /** Only the start that passes over a damaged delayed job warns of it. */
  private boolean skippedJob;

  /** Damages the stopped store, and keeps copies of it as evidence. */
  DamagedStore(Embedded store, boolean afterCrash, SplittableRandom random)
      throws IOException, InterruptedException {
    this.store = store;
    this.random = random;
    run = store.run;
    home = store.home;
    directory = store.settings.store(home);
    repaired = store.newPath("repaired");
    Directories.copy(directory, store.scratch("before-damage"));
    oracle = damage(afterCrash);
    Directories.copy(directory, store.scratch("after-damage"));
    files = RawFiles.read(directory);

    List<String> words = store.repair(directory, repaired).require("repair").words();
    Finding.DESTROYED_EVIDENCE.unless(!hasChanged(), "The repair has changed its source");
    RepairOracle.Report report =
        new RepairOracle.Report(
            Boolean.parseBoolean(words.get(0)),
            Long.parseLong(words.get(1)),
            Boolean.parseBoolean(words.get(2)),
            Long.parseLong(words.get(3)),
            LostList.read(store.settings.store(repaired)));
    lossless = report.lossless();
    saved = store.inspect(repaired);
    run.count("repair", lossless ? "lossless" : report.lost() > 0 ? "loss" : "doubt");
    List<String> dropped = oracle.checkRepair(store.prefix.content(saved), report);
    if (!dropped.isEmpty()) {
      blameSpares(dropped);
    }
  }

  private RepairOracle damage(boolean afterCrash) throws IOException {
    RawFiles raw = RawFiles.parse(directory);
    Census census = new Census(raw);
    Prefix.Expected expected = store.prefix.expected(store.bound);
    List<String> stored = expected.certain().keySet().stream().sorted().toList();
    run.history()
        .report(
            Finding.LOST,
            "the files before the damage lack",
            stored.stream()
                .filter(name ->
                    Names.isPlainMessage(name)
                        ? !census.isComplete(name, copy -> true)
                        : census.copiesOf(name).isEmpty())
                .toList());
    // An item has many dead versions.
    List<Copy> targets =
        stored.stream()
            .filter(name -> !name.contains(".i"))
            .flatMap(name -> census.copiesOf(name).stream())
            .toList();
    Damage damage = choose(raw, targets, afterCrash && random.nextInt(3) == 0);
    damage.applyTo(directory);
    run.history().note(damage.toString());
    for (String name : stored) {
      List<Copy> hit = census.copiesOf(name).stream().filter(copy -> copy.isHitBy(damage)).toList();
      if (!hit.isEmpty()) {
        run.history().note("touches " + name + " " + hit);
      }
    }
    // A commit that may be torn is rolled back whole, and that must be reported.
    Optional<Integer> torn = raw.tornEnd(damage).map(first -> Math.min(first, damage.offset()));
    torn.ifPresent(start -> run.count("last commit", "rolled-back"));
    Damage exposed =
        torn.map(start -> Damage.truncation(damage.file(), start, Integer.MAX_VALUE))
            .orElse(damage);
    RepairOracle result = new RepairOracle(run.history(), store.prefix, expected, census, exposed);
    run.count("damaged file", Damage.kind(damage.file()));
    run.count(
        "damage",
        stored.stream().filter(Names::isPlainMessage).allMatch(result::isIntact)
            ? "no-only-copy"
            : "only-copy");
    return result;
  }

  /**
   * Half of the damage is aimed at one of {@code targets}, because most stored bytes are dead.
   *
   * @param newest aims at the newest writes of the index, which a start may take for a torn write
   */
  private Damage choose(RawFiles raw, List<Copy> targets, boolean newest) {
    List<String> logs = raw.files(Kind.INDEX_LOG);
    int used = newest ? Damage.usedBytes(raw.content(logs.getLast())) : 0;
    if (used > 0) {
      return at(raw, logs.getLast(), used - 1 - random.nextInt(Math.min(used, 1024)));
    }
    List<Kind> kinds =
        Stream.of(Kind.values())
            .flatMap(kind -> Collections.nCopies(kind.weight, kind).stream())
            .toList();
    while (true) {
      Kind kind = oneOf(kinds);
      List<Copy> inKind = targets.stream().filter(copy -> kind.matches(copy.file())).toList();
      if (!inKind.isEmpty() && random.nextBoolean()) {
        Copy target = oneOf(inKind);
        return at(raw, target.file(), random.nextInt(target.start(), target.end()));
      }
      List<String> names =
          raw.files(kind).stream().filter(file -> Damage.usedBytes(raw.content(file)) > 0).toList();
      if (!names.isEmpty()) {
        String file = oneOf(names);
        return at(raw, file, Damage.aim(raw.content(file), random));
      }
    }
  }

  private Damage at(RawFiles raw, String file, int offset) {
    return Damage.at(Path.of(file), raw.content(file).length, offset, random);
  }

  private <T> T oneOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  /** Tells a repair that a spare segment misleads from one that fails for another reason. */
  private void blameSpares(List<String> dropped) throws IOException, InterruptedException {
    Path copy = store.newPath("without-spares");
    Directories.copy(store.scratch("after-damage"), copy);
    for (String name : RawFiles.names(copy)) {
      if (Kind.SPARE.matches(name)) {
        Files.delete(copy.resolve(name));
      }
    }
    List<String> found = salvage(copy).stream().map(Cell::name).filter(dropped::contains).toList();
    oracle.report(Finding.LOST, "repair", "saves only without the spare segments", found);
  }

  /** Returns the home of the reference repair, and makes the check follow that store. */
  Path replaceByRepair() throws IOException, InterruptedException {
    if (lossless
        && store.prefix.content(saved).stream()
            .noneMatch(cell -> cell.value().startsWith(Names.LOST_AND_FOUND))) {
      store.prefix.accept(saved, store.bound);
    } else {
      store
          .tool("discard", store.settings.store(repaired), store.settings)
          .require("a clean-up after a repair");
      String read = store.inspect(repaired);
      oracle.checkCleanUp(store.prefix.content(saved), store.prefix.content(read));
      store.prefix.adopt(read);
    }
    return repaired;
  }

  /** Kills a start with skipDamagedMessages, which may be repairing the store in place. */
  void interruptStart() throws IOException, InterruptedException {
    run.count("crash", "in-skip-start");
    StoreChild child = store.take(true);
    child.submit("open", home, store.settings.with(Setting.SKIP_DAMAGED, true));
    // A new JVM takes a while to reach the store.
    for (int left = 300; left > 0 && !hasNewNames(); left--) {
      Thread.sleep(10);
    }
    Thread.sleep(random.nextInt(1 << random.nextInt(10)));
    store.end(child);
    skippedJob |= child.hasLogged(SKIPPED_JOB);
  }

  private boolean hasNewNames() throws IOException {
    return RawFiles.names(directory).stream()
        .anyMatch(name ->
            name.startsWith("levee.repair")
                || (Kind.SEGMENT.matches(name) && !files.containsKey(name)));
  }

  /** Starts on the damaged store, which may be refused, and uses it for a while. */
  void start(boolean skipDamaged) throws IOException, InterruptedException {
    String action = skipDamaged ? "skip-start" : "start";
    String name = store.newRead();
    StoreChild child = store.take(false);
    Reply opened = child.call("open", home, store.settings.with(Setting.SKIP_DAMAGED, skipDamaged));
    Reply read = opened.isDone() ? child.call("read", name) : opened;
    List<Cell> content = store.prefix.content(name);
    if (read.isDone()) {
      boolean warned =
          !opened.warnings().isEmpty() || !read.warnings().isEmpty() || !originals().isEmpty();
      oracle.checkDamagedStart(action, content, warned || skippedJob);
    } else {
      oracle.checkBodies(action, content);
      requireRefusal(action, read);
      // A compaction that meets the damage stops the engine, which then can look up no name.
      String named = ".*(queue://|collection|cannot be compacted).*";
      if (opened.isDone() && !read.text().matches(named)) {
        oracle.report(Finding.UNREPORTED, action, "names no queue", List.of(read.text()));
      }
    }
    run.count(action, read.isDone() ? "read" : opened.isDone() ? "read-refused" : "refused");
    if (opened.isDone()) {
      // Causes checkpoints, collection and compactions, until they meet the damage.
      boolean churns = read.isDone() && random.nextBoolean();
      for (int i = 0; i < 20 && churns; i++) {
        churns = child.call("commit", i == 0 ? "+churn=20000" : "+churn=20000 -churn=1").isDone();
      }
      child.call("close").requireAlive(action); // a store that met the damage may fail here
    }
    skippedJob |= child.hasLogged(SKIPPED_JOB);
    store.release(child);
    checkEvidence(action);
  }

  /** A backup of a damaged store must fail, or be as good as a start. */
  void backUp() throws IOException, InterruptedException {
    Path backup = store.newPath("backup");
    Reply reply = store.tool("backup", home, backup);
    run.count("backup", reply.isDone() ? "of-damaged" : "of-damaged-refused");
    if (reply.isDone()) {
      Path restored = store.newPath("restored");
      store.tool("restore", backup, restored, store.settings).require("restore");
      List<Cell> content = store.prefix.content(store.inspect(restored));
      if (originals().isEmpty()) { // otherwise it is a backup of the repair at startup
        oracle.checkDamagedStart("backup", content, !reply.warnings().isEmpty());
      }
    } else {
      requireRefusal("backup", reply);
    }
    checkEvidence("backup");
  }

  private void requireRefusal(String action, Reply reply) {
    if (reply.requireAlive(action).isForeignFailure() && !reply.text().contains("CORRUPT")) {
      oracle.report(Finding.FAILED, action, "fails", List.of(reply.text()));
    }
  }

  /** Repairs the store again, and the originals that a start has kept. */
  private void checkEvidence(String action) throws IOException, InterruptedException {
    if (!hasChanged()) {
      return;
    }
    files = RawFiles.read(directory);
    List<Cell> earlier = store.prefix.content(saved);
    List<Cell> later = new ArrayList<>(salvage(directory));
    for (Path original : originals()) {
      if (!oracle.destroyed(earlier, later).isEmpty()) {
        later.addAll(salvage(original));
      }
    }
    run.count("repair", "repeated");
    oracle.report(
        Finding.DESTROYED_EVIDENCE,
        action,
        "leaves a repair without",
        oracle.destroyed(earlier, later));
  }

  private List<Path> originals() throws IOException {
    return RawFiles.names(directory).stream()
        .filter(name -> name.startsWith(ORIGINALS))
        .map(directory::resolve)
        .toList();
  }

  /** Returns what a repair saves, which is nothing if it is refused. */
  private List<Cell> salvage(Path source) throws IOException, InterruptedException {
    Path target = store.newPath("repaired-again");
    if (!store.repair(source, target).isDone()) {
      return List.of();
    }
    List<Cell> content = store.prefix.content(store.inspect(target));
    oracle.checkBodies("a later repair", content);
    return content;
  }

  private boolean hasChanged() throws IOException {
    Map<String, byte[]> now = RawFiles.read(directory);
    return !now.keySet().equals(files.keySet())
        || now.keySet().stream().anyMatch(name -> !Arrays.equals(now.get(name), files.get(name)));
  }
}
