package io.levee.leveldb.tools.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.repair.Contents.Held;
import io.levee.leveldb.tools.repair.Contents.Owner;
import io.levee.leveldb.tools.repair.Damage.Repaired;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.LostMessage;
import io.levee.store.RepairReport;
import io.levee.store.RepairReport.Entry;
import io.levee.store.RepairReport.Kind;
import io.levee.testkit.Seeds;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Repairs random stores with random damage. {@code -Dlevee.repair.stores=N} makes a longer run, and
 * {@code -Dlevee.seed=N} chooses the seed of the first store.
 */
@Tag("slow")
@Tag("series")
class RandomRepairTest {

  private static final long FIRST_SEED = Long.getLong(Seeds.SEED, 1);
  private static final int STORES = Integer.getInteger("levee.repair.stores", 6);
  private static final int REPAIRS_PER_STORE = 20;

  /** The generator's queue consumers warn of each redelivery. */
  private final Logger consumerLog = Logger.getLogger("io.levee.store");

  private final Level usualLevel = consumerLog.getLevel();

  @BeforeEach
  void silenceConsumers() {
    consumerLog.setLevel(Level.SEVERE);
  }

  @AfterEach
  void restoreLogging() {
    consumerLog.setLevel(usualLevel);
  }

  @Test
  void aRepairKeepsWhatIsIntactAndAccountsForTheRest() {
    repairRandomStores(
        STORES,
        List.of(KeyFamily.values()),
        (store, random) -> {
          store.run(random, 100 + random.nextInt(500));
          store.run(random, random.nextInt(300)); // a reopened store reuses some ids
        });
  }

  @Test
  void aRepairKeepsDelayedJobsAndRetryTimes() {
    repairRandomStores(
        (STORES + 1) / 2,
        List.of(
            KeyFamily.DESTINATION,
            KeyFamily.COUNTERS,
            KeyFamily.ENTRY,
            KeyFamily.CHUNK,
            KeyFamily.IDENTITY,
            KeyFamily.REDELIVERY,
            KeyFamily.DELAYED_ENTRY,
            KeyFamily.DELAYED_ENTRY,
            KeyFamily.PREPARED),
        (store, random) -> store.runJobs(random, 100 + random.nextInt(400)));
  }

  private static void repairRandomStores(
      int stores, List<KeyFamily> damaged, BiConsumer<RandomStore, Random> fill) {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + stores; seed++) {
      Random random = new Random(seed);
      RandomStore store = new RandomStore(Instant.parse("2026-03-01T12:00:00Z"));
      fill.accept(store, random);
      assertThat(store.faults()).as("seed %d", seed).isEmpty();
      Contents before = new Contents(store.records());
      for (int i = 0; i <= REPAIRS_PER_STORE; i++) {
        Damage damage = new Damage(store);
        for (int faults = i == 0 ? 0 : 1 + random.nextInt(8); faults > 0; faults--) {
          damage.addRandom(random, damaged);
        }
        try {
          verify(store, before, damage, random);
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError(
              "-D%s=%d, repair %d: %s".formatted(Seeds.SEED, seed, i, damage.done), e);
        }
      }
    }
  }

  private static void verify(RandomStore store, Contents before, Damage damage, Random random) {
    // Even damage that salvaging did not notice must give a working store.
    boolean noticed = random.nextInt(6) != 0;
    if (!noticed) {
      damage.uncertain.clear();
    }
    Repaired repaired = damage.repair();
    assertThat(repaired.store().faults()).isEmpty();
    String shown = repaired.store().describe();
    assertThat(shown).doesNotContain("NOT LOCATED", "cannot be read");
    if (damage.done.isEmpty()) {
      assertThat(repaired.report().losses()).isEmpty();
      assertThat(repaired.report().notes()).isEmpty();
    }
    if (noticed || damage.done.isEmpty()) {
      if (repaired.report().lossless()) {
        assertThat(shown).isEqualTo(store.describe());
        assertThat(repaired.lost()).isEmpty();
      }
      Contents after = new Contents(repaired.store().records());
      for (Owner owner : before.held.keySet()) {
        assertKeepsIntact(owner, before, damage, after);
        assertAccounts(owner, before, after, repaired.report());
        assertListsLosses(owner, before, after, repaired);
        assertNoPurgedJobIsBack(owner, before, damage, after);
      }
      assertNoRetryIsEarly(before, damage, after);
      assertReusesNoNumber(before, after);
    }
    assertWorks(repaired.store(), random);
  }

  private static void assertKeepsIntact(
      Owner owner, Contents before, Damage damage, Contents after) {
    before
        .of(owner)
        .forEach((place, held) -> {
          boolean intact =
              !held.keys().isEmpty()
                  && held.keys().stream().allMatch(key -> isIntact(key.toArray(), before, damage));
          if (intact) {
            assertThat(after.of(owner).get(place))
                .as("%s of %s", place, owner)
                .isNotNull()
                .extracting(Held::content)
                .isEqualTo(held.content());
          }
        });
  }

  private static boolean isIntact(byte[] key, Contents before, Damage damage) {
    return before.records.get(Bytes.wrap(key)).equals(damage.records.get(Bytes.wrap(key)));
  }

  /** Either of the two records of a wait is enough to keep it. */
  private static void assertNoRetryIsEarly(Contents before, Damage damage, Contents after) {
    before.retryKeys.forEach((position, key) -> {
      if (after.records.containsKey(Bytes.wrap(Keys.entry(position)))
          && (damage.records.containsKey(Bytes.wrap(key))
              || isIntact(Keys.redelivery(position), before, damage))) {
        assertThat(after.retryKeys).containsKey(position);
        assertThat(Keys.dueOf(after.retryKeys.get(position))).isEqualTo(Keys.dueOf(key));
      }
    });
  }

  private static void assertNoPurgedJobIsBack(
      Owner owner, Contents before, Damage damage, Contents after) {
    byte[] counters = Keys.counters((int) owner.id());
    if (owner.kind() == Kind.DELAYED_JOB && isIntact(counters, before, damage)) {
      int generation = before.record(counters, CountersRecord::fromBytes).schedule().generation();
      assertThat(after.of(owner).values())
          .allMatch(
              job -> DelayedEntryKeys.generationOf(job.keys().get(0).toArray()) == generation);
    }
  }

  private static void assertAccounts(
      Owner owner, Contents before, Contents after, RepairReport report) {
    Set<Object> had = before.of(owner).keySet();
    Set<Object> has = after.of(owner).keySet();
    long lost = had.stream().filter(place -> !has.contains(place)).count();
    long returned = has.stream().filter(place -> !had.contains(place)).count();
    Optional<Entry> found =
        report.entries().stream()
            .filter(entry ->
                entry.kind() == owner.kind() && entry.name().equals(after.names.get(owner)))
            .findFirst();
    String context = owner + " is reported as " + found;
    if (found.isEmpty()) {
      assertThat(has).as(context).isEmpty();
      assertThat(lost == 0 || !report.lossless()).as(context).isTrue();
      return;
    }
    Entry entry = found.get();
    assertThat(entry.saved()).as(context).isEqualTo(has.size());
    // A note says so if the record that proves removals is gone; removed ones then count as live.
    boolean knowsRemovals = entry.notes().isEmpty();
    if (entry.exact() && (knowsRemovals || entry.lost() == 0) && owner.kind() != Kind.BRANCH) {
      assertThat(entry.lost()).as(context).isEqualTo(lost);
    } else if (entry.exact()) {
      assertThat(entry.lost()).as(context).isGreaterThanOrEqualTo(lost);
    }
    if (knowsRemovals) {
      assertThat(entry.lost()).as(context).isLessThanOrEqualTo(lost);
      assertThat(entry.mayRedeliver()).as(context).isGreaterThanOrEqualTo(returned);
    }
  }

  /** Every lost message is covered by a line, no saved one is named, and no id is wrong. */
  private static void assertListsLosses(
      Owner owner, Contents before, Contents after, Repaired repaired) {
    if (owner.kind() == Kind.SUBSCRIPTION) {
      return; // its messages are those of its topic
    }
    Optional<String> name = Optional.ofNullable(after.names.get(owner));
    // What was not recreated is listed under a name that this test does not know.
    List<LostMessage> lines =
        repaired.lost().stream()
            .filter(line ->
                line.kind() == owner.kind()
                    || (owner.kind() == Kind.DELAYED
                        && line.kind() == Kind.LOG_TOPIC
                        && line.destination().isEmpty()))
            .filter(line ->
                name.isEmpty()
                    || line.destination().equals(name)
                    || (line.kind() == Kind.DELAYED_JOB && line.destination().isEmpty()))
            .toList();
    before
        .of(owner)
        .forEach((place, held) -> {
          List<LostMessage> covering = lines.stream().filter(line -> covers(line, place)).toList();
          String context = place + " of " + owner + " " + name + " in " + lines;
          if (after.of(owner).containsKey(place)) {
            // An earlier branch with the same number may have left an operation with that
            // ordinal.
            boolean unique = owner.kind() != Kind.BRANCH;
            assertThat(covering)
                .as(context)
                .noneMatch(line -> line.certain() || (unique && line.messageId().isPresent()));
            return;
          }
          assertThat(covering).as(context).isNotEmpty();
          if (name.isPresent() && owner.kind() == Kind.DELAYED_JOB) {
            byte[] key = held.keys().get(0).toArray();
            Optional<String> id = id(before.record(key, DelayedEntryRecord::fromBytes).entry());
            assertThat(covering)
                .as(context)
                .allMatch(line -> line.messageId().isEmpty() || line.messageId().equals(id));
          }
          if (name.isPresent() && owner.kind() == Kind.DESTINATION) {
            byte[] key = held.keys().get(0).toArray();
            Optional<String> id = id(before.record(key, EntryRecord::fromBytes));
            int lane = Keys.positionOf(key).lane();
            assertThat(covering)
                .as(context)
                .anyMatch(line -> line.lane().orElse(lane) == lane)
                .allMatch(line -> line.messageId().isEmpty() || line.messageId().equals(id));
          }
        });
  }

  private static Optional<String> id(EntryRecord entry) {
    return entry
        .identity()
        .map(identity -> identity.producer().toUtf8() + ":" + identity.sequence());
  }

  private static boolean covers(LostMessage line, Object place) {
    long sequence;
    if (place instanceof Bytes key && line.kind() == Kind.COLLECTION) {
      return line.position().map(key.toHex()::equals).orElse(true);
    } else if (place instanceof Bytes key) {
      sequence = Keys.ordinalOfOperation(key.toArray());
    } else {
      sequence = place instanceof Due due ? due.number() : (long) place;
    }
    long first = line.sequence().orElse(Long.MAX_VALUE);
    return first <= sequence
        && sequence <= (line.certain() ? first : line.lastSequence().orElse(Long.MAX_VALUE));
  }

  private static void assertReusesNoNumber(Contents before, Contents after) {
    HeadRecord was = before.record(Keys.store(HeadRecord.NAME), HeadRecord::fromBytes);
    HeadRecord is = after.record(Keys.store(HeadRecord.NAME), HeadRecord::fromBytes);
    assertThat(is.commitNumber()).isGreaterThanOrEqualTo(was.commitNumber());
    assertThat(is.nextDestinationId()).isGreaterThanOrEqualTo(was.nextDestinationId());
    assertThat(is.nextContentId()).isGreaterThanOrEqualTo(was.nextContentId());
    assertThat(is.nextSubscriptionId()).isGreaterThanOrEqualTo(was.nextSubscriptionId());
    for (Owner owner : before.held.keySet()) {
      if (after.held.containsKey(owner)) {
        assertThat(lastNumber(owner, after))
            .as("%s", owner)
            .isGreaterThanOrEqualTo(lastNumber(owner, before));
      }
    }
  }

  private static long lastNumber(Owner owner, Contents contents) {
    int id = (int) owner.id();
    return switch (owner.kind()) {
      case DESTINATION ->
          contents.record(Keys.counters(id), CountersRecord::fromBytes).lastSequence();
      case LOG_TOPIC -> contents.record(Keys.topic(id), TopicRecord::fromBytes).last();
      default -> 0;
    };
  }

  /** Completes every branch, goes on with random steps, and checks the result. */
  private static void assertWorks(RandomStore repaired, Random random) {
    try (LevelDbMessageStore store = repaired.open()) {
      for (BranchInfo branch : store.dtx().list(0, 100).items()) {
        if (branch.state() != BranchInfo.State.PREPARED) {
          store.dtx().forget(branch.id());
        } else if (random.nextBoolean()) {
          store.dtx().commit(branch.id());
        } else {
          store.dtx().rollback(branch.id());
        }
      }
      store.runHousekeeping();
    }
    repaired.run(random, 60);
    repaired.runJobs(random, 20);
    assertThat(repaired.faults()).isEmpty();
    assertThat(repaired.describe()).doesNotContain("NOT LOCATED", "cannot be read");
  }
}
