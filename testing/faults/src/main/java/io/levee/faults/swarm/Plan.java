package io.levee.faults.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * What a seed does.
 *
 * @param restarts clean restarts while the store ages
 * @param slowDrain whether a slow consumer drains a large backlog at the end
 * @param leftOut the faults that the seed drew and this machine cannot inject
 */
record Plan(
    Settings settings,
    boolean aged,
    int restarts,
    List<Fault> faults,
    boolean slowDrain,
    List<Fault> leftOut) {

  enum Fault {
    KILL(5),
    POWER_CUT(2),
    IO_ERROR(2),
    DISK_FULL(1),
    DAMAGE(0),
    SKIP_START(3),
    BACKUP(2),
    REPAIR(3),
    RESTART(0);

    /** Damage has a draw of its own, and only a seed with an archive draws a clean restart. */
    private final int weight;

    Fault(int weight) {
      this.weight = weight;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private static final long RESERVE_BYTES = 16 << 20;

  static Plan choose(SplittableRandom random, Set<Fault> unavailable) {
    SplittableRandom draws = random.split(); // so that a redraw changes no other choice
    List<Fault> faults = new ArrayList<>();
    List<Fault> leftOut = new ArrayList<>();
    boolean damage = draws.nextInt(3) > 0;
    int count = (draws.nextInt(3) == 0 ? 2 : 3) - (damage ? 1 : 0);
    while (faults.size() < count) {
      Fault fault = draw(draws);
      List<Fault> list = unavailable.contains(fault) ? leftOut : faults;
      if (!list.contains(fault)) {
        list.add(fault);
      }
    }
    if (damage) {
      // Mostly the order of an incident: a crash, damage, and then the operator's steps.
      boolean incident = draws.nextInt(4) > 0;
      faults.add(draws.nextInt(count + 1), Fault.DAMAGE);
      if (incident) {
        faults.sort(null);
      }
    }
    boolean broker = random.nextInt(10) == 0;
    return new Plan(
        Settings.random(random, broker, reserveBytes(faults)),
        random.nextInt(8) > 0,
        random.nextInt(3),
        List.copyOf(faults),
        random.nextInt(10) == 0,
        List.copyOf(leftOut));
  }

  static long reserveBytes(List<Fault> faults) {
    return faults.contains(Fault.DISK_FULL) ? RESERVE_BYTES : 0;
  }

  private static Fault draw(SplittableRandom random) {
    List<Fault> weighted = new ArrayList<>();
    for (Fault fault : Fault.values()) {
      for (int i = 0; i < fault.weight; i++) {
        weighted.add(fault);
      }
    }
    return weighted.get(random.nextInt(weighted.size()));
  }

  @Override
  public String toString() {
    return "%s %s %s%s"
        .formatted(
            settings.format(), aged ? "aged" : "young", faults, slowDrain ? " slow-drain" : "");
  }
}
