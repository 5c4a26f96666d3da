package io.levee.faults.spring;

import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The faults of a round strike different {@link Instances} at once, or their database. */
enum ServiceFault implements Fault<Database> {
  /** SIGKILL, and a start on the same directory. */
  KILL(27),
  /** SIGKILL, and a start on the same directory once the others have run its jobs. */
  KILL_AND_STAY_DOWN(3),
  /** SIGKILL, and a start on an empty directory. */
  LOST_DISK(10),
  /** SIGSTOP, and SIGCONT once the others have run half of its jobs. */
  PAUSE(5),
  /** A further instance starts on a snapshot of the directory. */
  COPY_RUNNING(3),
  /** SIGTERM, and two instances start on the directory and its copy. */
  COPY_STOPPED(2),
  /** The database crashes, and the replies on their way are lost. */
  DATABASE_CRASH(10),
  DATABASE_STOP(10);

  /** How often it comes in one pass of about 20 rounds. */
  private final int count;

  ServiceFault(int count) {
    this.count = count;
  }

  static ServiceFault[] inProportion() {
    return Stream.of(values())
        .flatMap(fault -> Collections.nCopies(fault.count, fault).stream())
        .toArray(ServiceFault[]::new);
  }

  boolean staysAway() {
    return this == KILL_AND_STAY_DOWN || this == PAUSE;
  }

  private boolean needsTakeover() {
    return staysAway() || this == LOST_DISK;
  }

  private boolean strikesDatabase() {
    return this == DATABASE_CRASH || this == DATABASE_STOP;
  }

  @Override
  public Heal inject(Round<? extends Database> round) throws Exception {
    Instances instances = round.run().workload(Instances.class);
    if (strikesDatabase()) {
      instances.stopDatabase(this == DATABASE_CRASH);
      return instances::resumeDatabase;
    }
    instances.strike(this);
    return Heal.NONE;
  }

  /** If the database comes first, the instances are struck during its outage. */
  static List<ServiceFault> plan(
      int round, List<Fault<? super Database>> faults, SplittableRandom random) {
    List<ServiceFault> plan =
        Campaign.deal(pass(faults.stream().map(ServiceFault.class::cast).toList()), round);
    if (plan.getLast().strikesDatabase() && random.nextBoolean()) {
      Collections.rotate(plan, 1);
    }
    return plan;
  }

  /** The faults that need a takeover share their rounds, because each waits for it. */
  private static List<List<ServiceFault>> pass(List<ServiceFault> faults) {
    Random random = new Random(1); // the same for each round; the seed has shuffled the faults
    List<ServiceFault> left = new ArrayList<>(faults);
    left.removeIf(ServiceFault::strikesDatabase);
    left.sort(Comparator.comparing(ServiceFault::needsTakeover));

    List<List<ServiceFault>> rounds = new ArrayList<>();
    do {
      int size = Math.min(left.size(), Instances.COUNT - (rounds.size() % 3 == 2 ? 1 : 0));
      if (size == Instances.COUNT
          && left.subList(0, size).stream().allMatch(ServiceFault::staysAway)) {
        size--; // one instance must take over
      }
      rounds.add(new ArrayList<>(left.subList(0, size)));
      left.subList(0, size).clear();
    } while (!left.isEmpty());
    faults.stream()
        .filter(ServiceFault::strikesDatabase)
        .forEach(fault -> rounds.get(random.nextInt(rounds.size())).add(fault));
    return rounds;
  }
}
