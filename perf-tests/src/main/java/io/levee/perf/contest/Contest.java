package io.levee.perf.contest;

import io.levee.perf.contest.Trial.Between;
import io.levee.perf.peer.Participation;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Environment;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.work.StoredFiles;
import io.levee.perf.work.Works;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Runs a workload: in each setting the contestants work in turn, round after round, and are idle
 * while another works.
 */
public final class Contest {

  /** Is told what happens. */
  public interface Observer {
    /** A contestant cannot take part in a trial. */
    void leftOut(String trial, String contestant, String why);

    /** A contestant begins a turn, the one to warm up included. */
    void begins(String trial, Setting setting, String contestant);

    /** It has ended. */
    void ended();

    /** All turns of a setting have ended. */
    void result(Result result);
  }

  private final Workload workload;
  private final Path directory;
  private final PeerJvms jvms;
  private final Observer observer;
  private int places;

  /**
   * Prepares a contest.
   *
   * @param directory where the contestants keep what they store and print
   * @param jvms starts each peer's process
   */
  public Contest(Workload workload, Path directory, PeerJvms jvms, Observer observer) {
    this.workload = workload;
    this.directory = directory;
    this.jvms = jvms;
    this.observer = observer;
  }

  /**
   * Runs it.
   *
   * @param name the workload's name, for the record
   * @param versions of what is measured, for the record
   */
  public Run run(String name, Map<String, String> versions)
      throws IOException, InterruptedException {
    Instant startedAt = Instant.now();
    Map<String, String> conditions = conditions(versions); // a checkout can change during a run
    List<Result> results = new ArrayList<>();

    try (WorkerPool pool = new WorkerPool()) {
      for (Trial trial : workload.trials()) {
        for (String each : trial.contestants()) {
          Participation.obstacle(each).ifPresent(why -> observer.leftOut(trial.name(), each, why));
        }
        for (List<Setting> settings : trial.groups()) {
          results.addAll(sideBySide(trial, settings, results, pool));
        }
      }
    }
    return new Run(
        name,
        workload.title(),
        workload.about(),
        startedAt.toString(),
        Environment.here(directory, conditions),
        results,
        workload.judge(results, jvms.syncDelay()));
  }

  /** What another run needs to be the same. */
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
    return all;
  }

  private List<Result> sideBySide(
      Trial trial, List<Setting> settings, List<Result> earlier, WorkerPool pool)
      throws IOException, InterruptedException {
    if (trial.cold()) {
      pool.clear();
      warmUpClients(trial, settings.get(0));
    }
    List<Place> contestants = new ArrayList<>();
    try {
      for (Setting setting : settings) {
        for (String contestant : trial.present()) {
          Place place = new Place(trial, setting, contestant, ++places, pool);
          contestants.add(place);
          place.begin(withPeak(trial, setting, earlier));
        }
      }
      int rounds = contestants.stream().mapToInt(place -> place.lengths.rounds()).max().orElse(0);
      for (int round = 0; round <= rounds; round++) {
        // Another one begins each time, so that nobody always follows the same.
        List<Place> order = new ArrayList<>(contestants);
        Collections.rotate(order, -round);
        for (Place each : order) {
          each.turn(round == 0);
        }
      }
    } finally {
      closeAll(contestants);
    }
    return settings.stream().map(setting -> result(trial, setting, contestants)).toList();
  }

  /** Closes every place, even if the clients of a failed broker cannot disconnect. */
  private static void closeAll(List<Place> places) throws IOException {
    if (!places.isEmpty()) {
      try {
        places.get(0).close();
      } finally {
        closeAll(places.subList(1, places.size()));
      }
    }
  }

  /** Uses throwaway brokers, so that a cold trial does not measure cold clients. */
  private void warmUpClients(Trial trial, Setting setting)
      throws IOException, InterruptedException {
    double seconds = workload.clientWarmUpSeconds(trial);
    if (seconds == 0) {
      return;
    }
    // Without a consumer, the memory store would fill up and block the producers.
    Setting consumed =
        setting.with(Map.of("consumers", (long) Math.max(1, setting.get("consumers", 1))));
    for (String peer : Workload.clientWarmUpPeers(trial)) {
      try (WorkerPool throwaway = new WorkerPool();
          Place place = new Place(trial, consumed, peer, ++places, throwaway)) {
        place.begin(consumed);
        place.clients.warmUp(seconds);
      }
    }
  }

  private static Setting withPeak(Trial trial, Setting setting, List<Result> earlier) {
    return trial.peak() == null
        ? setting
        : setting.with(Map.of(Works.PEAK, trial.peak().perSecond(earlier, setting)));
  }

  private Result result(Trial trial, Setting setting, List<Place> contestants) {
    Map<String, List<Turn>> turns = new LinkedHashMap<>();
    contestants.stream()
        .filter(place -> place.setting.equals(setting))
        .forEach(place -> turns.put(place.contestant, place.turns));
    Result result = new Result(trial.name(), setting, turns);
    observer.result(result);
    return result;
  }

  /** Where one contestant works in one setting: its directory, and its process of the moment. */
  private final class Place implements AutoCloseable {

    private final Trial trial;
    private final Setting setting;
    private final String contestant;
    private final int number;
    private final Path files;
    private final List<Turn> turns = new ArrayList<>();
    private final Random moments = new Random(Payload.SEED); // the same for all contestants
    private final WorkerPool pool;
    private Setting workerSetting;
    private Lengths lengths;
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

    void begin(Setting withPeak) throws IOException, InterruptedException {
      workerSetting = withPeak;
      process = workload.reusesJvms(trial) ? pool.take(contestant).orElse(null) : null;
      lengths = workload.lengths(trial, contestant, process != null);
      if (process == null) {
        process = start();
      } else {
        process.open(trial.work(), files, workerSetting);
      }
      if (workload.stockBrokers() && !contestant.equals(Works.DISK_LIMIT)) {
        clients = new RemoteClients(trial.work(), process, files, workerSetting);
        clients.connect();
      } else {
        process.prepare();
      }
      end();
    }

    private WorkerProcess start() throws IOException {
      Path log = directory.resolve(number + "-" + contestant + ".log");
      return new WorkerProcess(trial.work(), contestant, files, workerSetting, jvms, log);
    }

    /** Between turns. */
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

    void turn(boolean warmUp) throws IOException, InterruptedException {
      if (warmUp && lengths.warmUpSeconds() == 0) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep((long) (workload.restSeconds() * 1_000));
      observer.begins(trial.name(), setting, contestant);
      if (trial.between() != Between.NOTHING) {
        process = start();
      }
      if (!warmUp) {
        turns.add(
            clients != null ? clients.round(lengths.seconds()) : process.turn(lengths.seconds()));
      } else if (clients != null) {
        clients.warmUp(lengths.warmUpSeconds());
      } else if (trial.between() == Between.NOTHING) {
        process.warmUp(lengths.warmUpSeconds());
      } else {
        process.turn(lengths.warmUpSeconds()); // a process can open the store only once
      }
      end();
      observer.ended();
    }

    /** What it stored is deleted, for a run may store more than a disk has room for. */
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
      StoredFiles.delete(files);
    }
  }
}
