package io.levee.faults.xa;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** The faults of the two {@link WorkerMain}s. Each hits one of them at random. */
enum WorkerFault implements Fault<Object> {
  /** SIGKILL of a worker with its transaction manager. It restarts at once and recovers. */
  MANAGER_KILL,
  /** One of a worker's next transactions outlasts its timeout. */
  TIMEOUT;

  /** A timeout takes a second, so a kill can come before, during or after it. */
  private static final int KILL_WINDOW_MILLIS = 1800;

  private static final int TIMEOUT_WINDOW_MILLIS = 400;
  private static final int MAX_TIMEOUTS = 4;
  private static final int COMMITS_BEFORE_FAULTS = 10;

  @Override
  public Heal inject(Round<?> round) throws IOException {
    WorkerMain.Api api =
        round.random().nextBoolean() ? WorkerMain.Api.NARAYANA : WorkerMain.Api.SPRING;
    WorkerOrders.Worker worker = round.run().workload(WorkerOrders.class).worker(api);
    round.run().count(Fault.label(this), Fault.label(api));
    if (this == TIMEOUT) {
      worker.requestTimeout();
    } else {
      worker.killAndLaunch();
    }
    return Heal.NONE;
  }

  /**
   * Combines faults at random times. Ten rounds of eleven have a fault of the brokers, so that the
   * others also occur alone. Three of ten have a manager kill. A round has two timeouts on average.
   */
  static List<Fault<Brokers>> plan(
      int round, List<Fault<? super Brokers>> faults, SplittableRandom random) {
    List<UnderLoad> drawn = new ArrayList<>();
    for (Fault<? super Brokers> fault : faults) {
      if (fault.equals(TIMEOUT)) {
        random
            .ints(random.nextInt(MAX_TIMEOUTS + 1), 0, TIMEOUT_WINDOW_MILLIS)
            .forEach(millis -> drawn.add(new UnderLoad(fault, millis, false)));
      } else if (fault.equals(MANAGER_KILL) ? round % 10 % 3 == 1 : round % 11 != 10) {
        drawn.add(new UnderLoad(fault, random.nextInt(KILL_WINDOW_MILLIS), false));
      }
    }
    drawn.sort(Comparator.comparingInt(UnderLoad::waitMillis));
    List<Fault<Brokers>> plan = new ArrayList<>();
    int elapsed = 0;
    for (UnderLoad next : drawn) {
      plan.add(new UnderLoad(next.fault(), next.waitMillis() - elapsed, plan.isEmpty()));
      elapsed = next.waitMillis();
    }
    return plan;
  }

  /** Injects a fault after a time under full load. The {@code first} waits for that load. */
  private record UnderLoad(Fault<? super Brokers> fault, int waitMillis, boolean first)
      implements Fault<Brokers> {

    @Override
    public Heal inject(Round<? extends Brokers> round) throws Exception {
      WorkerOrders orders = round.run().workload(WorkerOrders.class);
      orders.setPace(Workload.Pace.FULL);
      if (first) {
        long busy = orders.booked() + COMMITS_BEFORE_FAULTS;
        orders.await("commits under load", () -> orders.booked() >= busy);
      }
      Thread.sleep(waitMillis);
      Heal heal = fault.inject(round);
      orders.setPace(Workload.Pace.LIGHT);
      return heal;
    }

    @Override
    public Set<Need> needs() {
      return fault.needs();
    }

    @Override
    public String toString() {
      return fault.toString();
    }
  }
}
