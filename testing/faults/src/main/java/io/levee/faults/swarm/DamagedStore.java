package io.levee.faults.swarm;

import io.levee.faults.swarm.Child.Reply;
import io.levee.faults.swarm.Findings.Kind;
import io.levee.faults.swarm.Oracle.Exposure;
import io.levee.faults.swarm.Seed.Aborted;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;

/**
 * A store with one damaged place. It is repaired into another directory at once. That repair is
 * judged, and is the reference for what every later repair of the same store must still save.
 */
final class DamagedStore {

  /** Takes the traffic of a start on the damaged store. The oracle does not follow it. */
  private static final String CHURN = "churn";

  private static final int FIRST_CHURN_ID = 1_000_000;
  private static final String ORIGINALS = "levee.damaged.";

  private final Seed seed;
  private final SplittableRandom random;
  private final Path home;
  private final Path store;
  private final Path repaired;
  private final Exposure exposure;
  private final List<Seen> saved;
  private Map<String, byte[]> files;

  /** Damages the stopped store in {@code home}. Copies of it go into {@code evidence}. */
  DamagedStore(Seed seed, Path home, Path evidence, boolean afterCrash, SplittableRandom random)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    this.seed = seed;
    this.random = random;
    this.home = home;
    this.store = seed.store(home);
    this.repaired = seed.newPath("repaired");
    Directories.copy(store, evidence.resolve("before-damage"));
    this.exposure = damage(afterCrash);
    Path damaged = evidence.resolve("after-damage");
    Directories.copy(store, damaged);
    this.files = RawFiles.read(store);

    Reply reply = Seed.require(context("repair"), seed.repair(store, repaired));
    if (hasChanged()) {
      seed.findings().add(Kind.DESTROYED_EVIDENCE, context("repair") + " changed its source");
    }
    List<String> words = reply.words();
    Oracle.Report report =
        new Oracle.Report(
            Boolean.parseBoolean(words.get(0)),
            Long.parseLong(words.get(1)),
            Boolean.parseBoolean(words.get(2)),
            Long.parseLong(words.get(3)),
            LostList.read(seed.store(repaired)));
    this.saved = seed.read(repaired);
    seed.count("repair", report.lossless() ? "lossless" : report.lost() > 0 ? "loss" : "doubt");
    List<Integer> dropped = seed.oracle().checkRepair(context("repair"), saved, exposure, report);
    if (!dropped.isEmpty()) {
      blameSpares(damaged, dropped);
    }
  }

  private Exposure damage(boolean afterCrash) throws IOException {
    RawFiles raw = RawFiles.parse(store);
    Census census = new Census(raw.copies());
    List<Integer> stored = seed.oracle().stored();
    seed.findings()
        .add(
            Kind.LOST,
            "the files before the damage",
            stored.stream().filter(id -> !census.isComplete(id, copy -> true)).toList());
    List<Copy> targets = stored.stream().flatMap(id -> census.copiesOf(id).stream()).toList();
    FileDamage damage =
        afterCrash && random.nextInt(3) == 0
            ? FileDamage.inNewestIndexWrites(raw, random)
            : FileDamage.choose(raw, targets, random);
    damage.applyTo(store, random);
    seed.transcript().add("== " + damage);
    Exposure result =
        raw.tornEnd(damage)
            .map(end -> exposeTornEnd(census, damage, end))
            .orElseGet(() -> new Exposure(census, damage));
    for (int id : stored) {
      if (census.copiesOf(id).stream().anyMatch(damage::touches)) {
        seed.transcript().add("  touches " + id + " " + census.copiesOf(id));
      }
    }
    seed.count("damaged file", damage.file().replaceAll("\\d+", "N"));
    seed.count("damage", stored.stream().allMatch(result::isIntact) ? "no-only-copy" : "only-copy");
    return result;
  }

  /** A commit that may be torn is rolled back whole, and that must be reported. */
  private Exposure exposeTornEnd(Census census, FileDamage damage, int firstRecord) {
    seed.count("last commit", "rolled-back");
    int start = Math.min(damage.start(), firstRecord);
    return new Exposure(
        census, new FileDamage(damage.operation(), damage.file(), start, Integer.MAX_VALUE));
  }

  /** Tells a repair that a spare segment misleads from one that fails for another reason. */
  private void blameSpares(Path damaged, List<Integer> dropped)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    Path copy = seed.newPath("without-spares");
    Directories.copy(damaged, copy);
    for (String name : RawFiles.names(copy)) {
      if (RawFiles.Kind.SPARE.matches(name)) {
        Files.delete(copy.resolve(name));
      }
    }
    List<Integer> found = salvage(copy).stream().map(Seen::id).filter(dropped::contains).toList();
    seed.findings().add(Kind.MISLED_BY_SPARE, context("repair"), found);
  }

  /** Returns the home of the reference repair, and makes the oracle follow that store. */
  Path replaceByRepair() {
    seed.oracle().adopt(saved);
    return repaired;
  }

  /** Kills a start with skipDamagedMessages, which may be repairing the store in place. */
  void interruptStart() throws IOException, InterruptedException {
    Child child = seed.take(true);
    child.submit("open", home, seed.settings().format(), true);
    // A new JVM takes a while to reach the store.
    for (int left = 300; left > 0 && !hasNewNames(); left--) {
      Thread.sleep(10);
    }
    Thread.sleep(random.nextInt(1 << random.nextInt(10)));
    child.process().close();
  }

  private boolean hasNewNames() throws IOException {
    return RawFiles.names(store).stream()
        .anyMatch(
            name ->
                name.startsWith("levee.repair")
                    || (RawFiles.Kind.SEGMENT.matches(name) && !files.containsKey(name)));
  }

  /** Starts on the damaged store, which may be refused, and uses it for a while. */
  void start(boolean skipDamaged)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    String action = skipDamaged ? "skip-start" : "start";
    Child child = seed.take(false);
    Reply opened = child.call("open", home, seed.settings().format(), skipDamaged);
    Reply read = opened.isDone() ? child.call("read") : opened;
    List<Seen> content = withoutChurn(read.seen());
    if (read.isDone()) {
      boolean warned = opened.warned() || read.warned() || !originals().isEmpty();
      seed.oracle().checkDamagedStart(context(action), content, exposure, warned);
    } else {
      seed.oracle().checkBodies(context(action), content);
      requireRefusal(action, read);
      if (opened.isDone() && !read.text().contains("queue://")) {
        seed.findings().add(Kind.UNNAMED_LOSS, context(action) + " names no queue: " + read.text());
      }
    }
    seed.count(action, read.isDone() ? "read" : opened.isDone() ? "read-refused" : "refused");
    if (opened.isDone()) {
      if (read.isDone() && random.nextBoolean()) {
        churn(child);
      }
      requireAlive(action, child.call("close")); // a store that met the damage may fail here
    }
    seed.release(child, false);
    checkEvidence(action, skipDamaged ? Kind.SKIP_DESTROYED_EVIDENCE : Kind.DESTROYED_EVIDENCE);
  }

  /** Causes checkpoints, collection and compactions, until they meet the damage. */
  private void churn(Child child) throws InterruptedException, TimeoutException {
    for (int i = 0; i < 20; i++) {
      Transaction transaction =
          new Transaction(
              List.of(
                  new Transaction.Send(CHURN, FIRST_CHURN_ID + random.nextInt(1 << 29), 20_000)),
              i == 0 ? List.of() : List.of(new Transaction.Receive(CHURN, 1, 0)));
      if (!child.call("commit", transaction.format()).isDone()) {
        return;
      }
    }
  }

  /** A backup of a damaged store must fail, or be as good as a start. */
  void backUp() throws IOException, InterruptedException, TimeoutException, Aborted {
    Path backup = seed.newPath("backup");
    Reply reply = seed.tool("backup", home, backup);
    seed.count("backup", reply.isDone() ? "of-damaged" : "of-damaged-refused");
    if (reply.isDone()) {
      Path restored = seed.newPath("restored");
      Seed.require("restore", seed.tool("restore", backup, restored, seed.settings().format()));
      List<Seen> content = withoutChurn(seed.read(restored));
      if (originals().isEmpty()) { // otherwise it is a backup of the repair at startup
        seed.oracle().checkDamagedStart(context("backup"), content, exposure, reply.warned());
      }
    } else {
      requireRefusal("backup", reply);
    }
    checkEvidence("backup", Kind.DESTROYED_EVIDENCE);
  }

  private void requireRefusal(String action, Reply reply) throws Aborted {
    requireAlive(action, reply);
    if (reply.text().startsWith("OTHER") && !reply.text().contains("CORRUPT")) {
      seed.findings().add(Kind.FAILED, context(action) + ": " + reply.text());
    }
  }

  private void requireAlive(String action, Reply reply) throws Aborted {
    if (reply.status() == Child.Status.DIED) {
      throw new Aborted(context(action) + " crashed");
    }
  }

  /** Repairs the store again, and the originals that a start has kept. */
  private void checkEvidence(String action, Kind finding)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    if (!hasChanged()) {
      return;
    }
    files = RawFiles.read(store);
    List<Seen> later = new ArrayList<>(salvage(store));
    for (Path directory : originals()) {
      if (!seed.oracle().destroyed(saved, later).isEmpty()) {
        later.addAll(salvage(directory));
      }
    }
    seed.count("repair", "repeated");
    seed.findings().add(finding, context(action), seed.oracle().destroyed(saved, later));
  }

  private List<Path> originals() throws IOException {
    return RawFiles.names(store).stream()
        .filter(name -> name.startsWith(ORIGINALS))
        .map(store::resolve)
        .toList();
  }

  /** Returns what a repair saves, which is nothing if it is refused. */
  private List<Seen> salvage(Path source)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    Path target = seed.newPath("repaired-again");
    if (!seed.repair(source, target).isDone()) {
      return List.of();
    }
    List<Seen> content = withoutChurn(seed.read(target));
    seed.oracle().checkBodies(context("a later repair"), content);
    return content;
  }

  private static List<Seen> withoutChurn(List<Seen> content) {
    return content.stream().filter(seen -> seen.id() < FIRST_CHURN_ID).toList();
  }

  private boolean hasChanged() throws IOException {
    Map<String, byte[]> now = RawFiles.read(store);
    return !now.keySet().equals(files.keySet())
        || now.keySet().stream().anyMatch(name -> !Arrays.equals(now.get(name), files.get(name)));
  }

  private String context(String action) {
    return action + " after " + exposure.damage();
  }
}
