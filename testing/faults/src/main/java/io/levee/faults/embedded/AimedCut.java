package io.levee.faults.embedded;

import io.levee.faults.check.Prefix.Bound;
import io.levee.faults.embedded.child.Confirmation;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Round;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A power cut right after one confirmation of an otherwise idle broker. A cut under load misses a
 * dropped fsync, because the next commit's fsync covers it.
 */
public record AimedCut(Confirmation after) implements Fault<Embedded> {

  public static AimedCut[] all() {
    return Stream.of(Confirmation.values()).map(AimedCut::new).toArray(AimedCut[]::new);
  }

  /** Plans a random cut, and the next aimed one in turn. */
  public static List<Fault<? super Embedded>> plan(
      int round, List<Fault<? super Embedded>> faults, SplittableRandom random) {
    List<Fault<? super Embedded>> plan = new ArrayList<>(StoreFault.drawOne(round, faults, random));
    List<Fault<? super Embedded>> aimed =
        faults.stream().filter(AimedCut.class::isInstance).toList();
    if (!aimed.isEmpty()) {
      plan.add(aimed.get(round % aimed.size()));
    }
    return plan;
  }

  @Override
  public Set<Need> needs() {
    return Set.of(Need.DISKS);
  }

  @Override
  public boolean appliesTo(Embedded main) {
    return main.allowsBroker();
  }

  @Override
  public Heal inject(Round<? extends Embedded> round) throws Exception {
    Embedded main = round.topology();
    main.stop();
    var settings = main.settings.onBroker().with(Setting.TOPICS, true).with(Setting.WRITERS, 0);
    try (Embedded store = new Embedded(main, settings, "a" + round.number() + "r")) {
      main.run.count("front end", "broker");
      store.startIn(store.take(true));
      // The broker halts itself. A signal could come after the fsync of its housekeeping.
      store.untilHalt("confirm", after, store.prefix.current());
      main.disk.cutPower();
      main.disk.restorePower();
      store.bound = Bound.SYNCED;
      store.startIn(store.take(false));
      store.stop();
    }
    return Heal.NONE;
  }

  @Override
  public String toString() {
    return "after-" + Fault.label(after);
  }
}
