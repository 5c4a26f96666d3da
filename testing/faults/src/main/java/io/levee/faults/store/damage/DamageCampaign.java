package io.levee.faults.store.damage;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.Inspectors;
import io.levee.faults.store.Ledger;
import io.levee.faults.store.StoreSeries;
import io.levee.faults.store.StoreUnderTest;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.Verdicts;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.InspectorMain;
import io.levee.faults.store.child.StoreSettings;
import io.levee.faults.store.child.Workload;
import io.levee.faults.system.Damage;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** Damages one file in a copy of a closed or killed store, then opens, reads and uses the copy. */
public final class DamageCampaign implements Campaign {

  @Override
  public String name() {
    return "damage";
  }

  @Override
  public int fullRounds() {
    return 10_000;
  }

  @Override
  public int maxSeriesLength() {
    return 400;
  }

  @Override
  public boolean isCumulative() {
    return false;
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    // A reserve adds the ballast file.
    StoreSettings settings =
        StoreSettings.random(random).withReserve(number % 3 == 2 ? 1 << 20 : 0);
    Workload workload =
        new Workload(random.nextLong(), random.nextInt(30, 250), 8, number % 2 == 1);
    Path directory = testbed.newMemoryDirectory();
    StoreUnderTest store =
        new StoreUnderTest(testbed, directory.resolve("store"), settings, Ledger.Guarantee.ALL);
    return new Trials(testbed, store, directory, workload);
  }

  private static final class Trials extends StoreSeries {
    private final Testbed testbed;
    private final Path copy;
    private final Workload workload;
    private final List<Event> transcript = new ArrayList<>();
    private Optional<DamageVerdict> verdict = Optional.empty();
    private Optional<Damage> lastDamage = Optional.empty();

    Trials(Testbed testbed, StoreUnderTest store, Path directory, Workload workload) {
      super(store, directory);
      this.testbed = testbed;
      this.copy = directory.resolve("damaged");
      this.workload = workload;
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      transcript.clear();
      if (verdict.isEmpty()) {
        verdict = Optional.of(createStore());
      }
      boolean skip = random.nextBoolean();
      InspectorMain.Mode mode =
          random.nextInt(10) == 0 ? InspectorMain.Mode.COMPACT : InspectorMain.Mode.EXERCISE;
      Inspectors.Request request = request(mode, skip, random.nextLong());
      Damage damage = Damage.choose(store().directory(), random);
      lastDamage = Optional.of(damage);
      try {
        return runTrial(damage, request);
      } catch (BadRoundException e) {
        String trial =
            "%s (%s store, skipDamagedMessages=%s): "
                .formatted(damage, workload.close() ? "closed" : "killed", skip);
        throw new BadRoundException(trial, e);
      }
    }

    private String runTrial(Damage damage, Inspectors.Request request)
        throws IOException, InterruptedException, BadRoundException {
      Directories.copy(store().directory(), copy);
      damage.applyTo(copy);
      Map<String, String> before = Directories.fingerprints(copy);
      List<Event> events =
          damage.hitsNativeLibrary()
              ? testbed.inspectors().inspectInNewJvm(request, transcript)
              : testbed.inspectors().inspect(request, transcript);
      return Event.any(events, Event.Type.OPENED)
          ? verdict.orElseThrow().judge(events)
          : DamageVerdict.judgeRefusal(before, Directories.fingerprints(copy));
    }

    private DamageVerdict createStore()
        throws IOException, InterruptedException, BadRoundException {
      // Two sessions, because the second open turns LevelDB's log into a table.
      store().populate(testbed.product(), new Workload(~workload.seed(), 60, 8, true));
      store().populate(testbed.product(), workload);
      List<Event> undamaged = new ArrayList<>();
      for (boolean skip : List.of(false, true)) {
        Directories.copy(store().directory(), copy);
        List<Event> events =
            testbed.inspectors().inspect(request(InspectorMain.Mode.COMPACT, skip, 0), transcript);
        Verdicts.requireHealthy(events);
        Verdicts.requireNoViolation(store().copyLedger().replay(events, Ledger.Guarantee.ALL));
        undamaged.addAll(events);
      }
      transcript.clear();
      return new DamageVerdict(store().copyLedger(), undamaged);
    }

    private Inspectors.Request request(InspectorMain.Mode mode, boolean skip, long seed) {
      return new Inspectors.Request(mode, copy, store().settings().withSkipDamaged(skip), seed);
    }

    /** Also saves the damaged store as it was before the trial opened it. */
    @Override
    public void keep(Path target) throws IOException {
      super.keep(target);
      Files.write(target.resolve("trial.txt"), transcript.stream().map(Event::toString).toList());
      if (lastDamage.isPresent()) {
        Directories.copy(store().directory(), target.resolve("damaged"));
        lastDamage.get().applyTo(target.resolve("damaged"));
      }
    }
  }
}
