package io.levee.perf.contest;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.perf.contest.ColdStarts.Step;
import io.levee.perf.contest.Trial.Between;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Environment;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Works;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs a workload. In each setting the peers take turns, round after round, and are idle while
 * another one works.
 */
public final class Contest {

  /** Receives the contest's progress. */
  public interface Observer {

    /** A peer starts a warm-up or a round. Not called for rounds beyond the minimum. */
    void begins(String trial, Setting setting, String contestant);

    /** That warm-up or round has ended. */
    void ended();

    /** All rounds of a setting have ended. */
    void result(Result result);

    /** A line about a warm-up, or about rounds beyond the minimum. */
    default void note(String text) {}
  }

  /** Stores a run that has more trials to come. */
  public interface Saver {
    /** Is called whenever there are new results. */
    void save(Run unfinished) throws IOException;
  }

  private final Workload workload;
  private final Path directory;
  private final PeerJvms jvms;
  private final Observer observer;
  private int places;

  /**
   * Prepares a contest.
   *
   * @param directory for the peers' stores and logs
   * @param jvms starts each peer's process
   */
  public Contest(Workload workload, Path directory, PeerJvms jvms, Observer observer) {
    this.workload = workload;
    this.directory = directory;
    this.jvms = jvms;
    this.observer = observer;
  }

  /**
   * Runs the workload with JVMs that outlive it.
   *
   * @param name the workload's name, for the result file
   * @param versions of the measured software, for the result file
   * @param unfinished an interrupted run, whose results are kept if it had the same environment
   */
  public Run run(
      String name,
      Map<String, String> versions,
      WorkerPool pool,
      Optional<Run> unfinished,
      Saver saver)
      throws IOException, InterruptedException {
    Instant startedAt = Instant.now();
    // Read first, because a checkout can change during a run.
    Environment environment = Environment.here(directory, conditions(versions));
    List<Result> kept =
        unfinished
            .filter(run -> run.environment().equals(environment.asUnfinished()))
            .map(Run::results)
            .orElse(List.of());

    List<Result> results = new ArrayList<>();
    for (List<Step> steps : stages()) {
      List<Result> found = steps.stream().flatMap(step -> find(step, kept).stream()).toList();
      boolean measure = found.size() < steps.size();
      if (measure) {
        found =
            steps.get(0).trial().cold()
                ? new ColdStarts(workload, steps, directory, jvms, observer).run(pool)
                : sideBySide(steps, pool);
      }
      found.forEach(observer::result);
      results.addAll(found);
      if (measure) {
        saver.save(asRun(name, startedAt, environment.asUnfinished(), results));
      }
    }
    return asRun(name, startedAt, environment, results);
  }

  private Run asRun(String name, Instant startedAt, Environment environment, List<Result> results) {
    return new Run(
        name,
        workload.title(),
        workload.about(),
        startedAt.toString(),
        environment,
        results,
        workload.judge(results, jvms.syncDelay()));
  }

  /** Returns what is measured together: a group of settings, or the steps of a cold start. */
  private List<List<Step>> stages() {
    List<List<Step>> stages = new ArrayList<>();
    boolean afterCold = false;
    for (Trial trial : workload.trials()) {
      if (trial.continues() && afterCold) {
        stages.getLast().add(new Step(trial, trial.settings().get(0)));
      } else {
        for (List<Setting> group :
            trial.cold() ? trial.settings().stream().map(List::of).toList() : trial.groups()) {
          stages.add(new ArrayList<>(group.stream().map(each -> new Step(trial, each)).toList()));
        }
      }
      afterCold = trial.cold();
    }
    return stages;
  }

  private static Optional<Result> find(Step step, List<Result> results) {
    return results.stream()
        .filter(result -> result.trial().equals(step.trial().name()))
        .filter(result -> result.setting().equals(step.setting()))
        .filter(result -> result.turns().keySet().equals(Set.copyOf(step.trial().contestants())))
        .findFirst();
  }

  /** Returns the conditions that are needed to reproduce the run. */
  private Map<String, String> conditions(Map<String, String> versions) {
    Map<String, String> all = new LinkedHashMap<>(versions);
    all.putAll(jvms.facts());
    all.put("clients", workload.stockBrokers() ? "in another process" : "in the peer's JVM");
    all.put("seed of the bodies", Long.toString(Payload.SEED));
    all.put("seconds of a turn", Double.toString(workload.seconds()));
    all.put("seconds to warm up", Double.toString(workload.warmUpSeconds()));
    if (workload.reusedWarmUpSeconds() != null) {
      all.put("seconds to warm up a reused JVM", workload.reusedWarmUpSeconds().toString());
    }
    if (workload.caps().warmUpSeconds() != null) {
      all.put("most seconds to warm up", workload.caps().warmUpSeconds().toString());
    }
    if (workload.caps().rounds() != null) {
      all.put("most rounds", workload.caps().rounds().toString());
    }
    return all;
  }

  /** The steps are settings of one trial. */
  private List<Result> sideBySide(List<Step> steps, WorkerPool pool)
      throws IOException, InterruptedException {
    Trial trial = steps.get(0).trial();
    List<Place> contestants = new ArrayList<>();
    try {
      for (Step step : steps) {
        for (String contestant : trial.contestants()) {
          Place place = new Place(trial, step.setting(), contestant, ++places, pool);
          contestants.add(place);
          place.begin();
        }
      }
      int least = contestants.stream().mapToInt(place -> place.lengths.rounds()).max().orElse(0);
      int most = Objects.requireNonNullElse(workload.caps().rounds(), least);
      for (int round = 0; round <= most; round++) {
        List<Place> order =
            round <= least ? new ArrayList<>(contestants) : imprecise(contestants, round - 1);
        if (order.isEmpty()) {
          break;
        }
        // The first peer rotates, so that no peer always runs after the same one.
        Collections.rotate(order, -round);
        for (Place each : order) {
          each.turn(round == 0, round <= least);
        }
      }
    } finally {
      closeAll(contestants);
    }
    return steps.stream().map(step -> result(trial, step.setting(), contestants)).toList();
  }

  /** Returns the peers that need another round after {@code rounds}. */
  private List<Place> imprecise(List<Place> contestants, int rounds) {
    List<Place> again = new ArrayList<>();
    for (Place place : contestants) {
      Result result = result(place.trial, place.setting, contestants);
      if (place.trial.imprecise(result, rounds).contains(place.contestant)) {
        again.add(place);
      }
    }
    if (!again.isEmpty()) {
      observer.note(
          "%s: the standard error is not below %d %% after %d rounds; one more for %s"
              .formatted(
                  again.get(0).trial.name(),
                  Caps.ERROR_PERCENT,
                  rounds,
                  again.stream().map(place -> place.contestant).distinct().toList()));
    }
    return again;
  }

  /** Closes every peer, even if the clients of a failed broker cannot disconnect. */
  private static void closeAll(List<Place> places) throws IOException {
    if (!places.isEmpty()) {
      try {
        places.get(0).close();
      } finally {
        closeAll(places.subList(1, places.size()));
      }
    }
  }

  private static Result result(Trial trial, Setting setting, List<Place> contestants) {
    Map<String, List<Turn>> turns = new LinkedHashMap<>();
    contestants.stream()
        .filter(place -> place.setting.equals(setting))
        .forEach(place -> turns.put(place.contestant, place.turns));
    return new Result(trial.name(), setting, turns);
  }

  /** One peer in one setting: its directory and its current process. */
  private final class Place implements AutoCloseable {

    private final Trial trial;
    private final Setting setting;
    private final String contestant;
    private final int number;
    private final Path files;
    private final List<Turn> turns = new ArrayList<>();
    private final Random moments = new Random(Payload.SEED); // the same for all peers
    private final WorkerPool pool;
    private Lengths lengths;
    private Map<String, Double> warmUpMetrics = Map.of();
    private WorkerProcess process;
    private RemoteClients clients; // null if the worker runs the clients itself

    Place(Trial trial, Setting setting, String contestant, int number, WorkerPool pool) {
      this.pool = pool;
      this.trial = trial;
      this.setting = setting;
      this.contestant = contestant;
      this.number = number;
      this.files = directory.resolve(number + "-" + contestant);
    }

    void begin() throws IOException, InterruptedException {
      process = workload.reusesJvms(trial) ? pool.take(contestant).orElse(null) : null;
      lengths = workload.lengths(trial, contestant, process != null);
      if (process == null) {
        process = start();
      } else {
        process.open(trial.work(), files, setting);
      }
      if (workload.stockBrokers() && !contestant.equals(Works.DISK_LIMIT)) {
        clients = new RemoteClients(trial, setting, process, process.serve(), files);
        clients.connect();
      } else {
        process.prepare();
      }
      end();
    }

    private WorkerProcess start() throws IOException {
      Path log = directory.resolve(number + "-" + contestant + ".log");
      return new WorkerProcess(trial.work(), contestant, files, setting, jvms, log);
    }

    /** Ends the process between rounds. */
    private void end() throws IOException, InterruptedException {
      switch (trial.between()) {
        case NOTHING -> {}
        case CLOSED -> process.close();
        case KILLED -> process.kill();
        case KILLED_AT_WORK -> {
          process.workOn(lengths.seconds() * moments.nextDouble(0.1, 1));
          process.kill();
        }
      }
    }

    /** Only a {@code planned} round is reported to the observer. */
    void turn(boolean warmUp, boolean planned) throws IOException, InterruptedException {
      if (warmUp && lengths.warmUpSeconds() == 0) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep((long) (workload.restSeconds() * 1_000));
      if (planned) {
        observer.begins(trial.name(), setting, contestant);
      }
      if (trial.between() != Between.NOTHING) {
        process = start();
      }
      if (!warmUp) {
        double seconds = lengths.seconds();
        Turn turn = clients != null ? clients.round(seconds) : process.turn(seconds);
        turns.add(turn.with(warmUpMetrics));
      } else if (trial.between() == Between.NOTHING) {
        warmUp();
      } else {
        process.turn(lengths.warmUpSeconds()); // a process can open the store only once
      }
      end();
      if (planned) {
        observer.ended();
      }
    }

    private void warmUp() throws IOException, InterruptedException {
      double seconds = lengths.warmUpSeconds();
      Double cap = workload.caps().warmUpSeconds();
      Optional<WarmUp> warmUp =
          clients != null ? clients.warmUp(seconds, cap) : process.warmUp(seconds, cap);
      if (warmUp.isPresent()) {
        warmUpMetrics = warmUp.get().metrics();
        observer.note("%s, %s: %s".formatted(trial.name(), contestant, warmUp.get().describe()));
      }
    }

    /** Deletes the peer's store, because all stores of a run together may not fit on the disk. */
    @Override
    public void close() throws IOException {
      try {
        if (clients != null) {
          clients.close();
        }
      } finally {
        closePeer();
      }
    }

    private void closePeer() throws IOException {
      if (process != null && workload.reusesJvms(trial)) {
        pool.release(process);
      } else if (process != null) {
        process.close();
      }
      DurableFiles.deleteTree(files);
    }
  }
}
