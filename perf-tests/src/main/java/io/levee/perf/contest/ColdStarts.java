package io.levee.perf.contest;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.perf.result.Result;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Works;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the first seconds of new JVMs. One peer runs all steps on one broker, and then the next
 * peer. Taking turns would let each JIT catch up while the others run.
 */
final class ColdStarts {

  /** One cold trial in one setting. */
  record Step(Trial trial, Setting setting) {}

  private interface Action {
    void run(Step step, RemoteClients clients) throws IOException, InterruptedException;
  }

  private final Workload workload;
  private final List<Step> steps;
  private final Path directory;
  private final PeerJvms jvms;
  private final Contest.Observer observer;
  private final Map<Step, Map<String, List<Turn>>> turns = new LinkedHashMap<>();
  private final Map<Step, Double> clientsWarmedUp = new HashMap<>();

  ColdStarts(
      Workload workload,
      List<Step> steps,
      Path directory,
      PeerJvms jvms,
      Contest.Observer observer) {
    this.workload = workload;
    this.steps = steps;
    this.directory = directory;
    this.jvms = jvms;
    this.observer = observer;
    for (Step step : steps) {
      turns.put(step, new LinkedHashMap<>());
      step.trial().contestants().forEach(peer -> turns.get(step).put(peer, new ArrayList<>()));
    }
  }

  /** Returns one result per step. The JVMs go to {@code pool}, if the workload reuses them. */
  List<Result> run(WorkerPool pool) throws IOException, InterruptedException {
    warmUpClients();
    List<String> peers =
        new ArrayList<>(
            steps.stream()
                .flatMap(step -> step.trial().contestants().stream())
                .distinct()
                .toList());
    for (int start = 0; start < workload.coldStarts(); start++) {
      for (String peer : peers) {
        measure(peer, pool);
      }
      Collections.rotate(peers, -1);
    }
    return steps.stream()
        .map(step -> new Result(step.trial().name(), step.setting(), turns.get(step)))
        .toList();
  }

  /** Uses throwaway brokers, so that the first peer does not meet cold clients. */
  private void warmUpClients() throws IOException, InterruptedException {
    List<Step> warmed =
        steps.stream().filter(step -> workload.clientWarmUpSeconds(step.trial()) > 0).toList();
    for (String peer :
        warmed.stream()
            .flatMap(step -> Workload.clientWarmUpPeers(step.trial()).stream())
            .distinct()
            .toList()) {
      Path files = Files.createTempDirectory(directory, "clients-");
      try (WorkerProcess broker = start(peer, files)) {
        List<Step> own =
            warmed.stream()
                .filter(step -> Workload.clientWarmUpPeers(step.trial()).contains(peer))
                .toList();
        serve(broker, files, own, true, this::warmUp);
      } finally {
        DurableFiles.deleteTree(files);
      }
    }
  }

  private void warmUp(Step step, RemoteClients clients) throws IOException, InterruptedException {
    clients
        .warmUpClients(workload.clientWarmUpSeconds(step.trial()), workload.caps().warmUpSeconds())
        .ifPresent(warmUp -> {
          observer.note("%s, clients: %s".formatted(step.trial().name(), warmUp.describe()));
          clientsWarmedUp.merge(step, warmUp.quiet() ? 1.0 : 0.0, Math::min);
        });
  }

  private void measure(String peer, WorkerPool pool) throws IOException, InterruptedException {
    List<Step> own =
        steps.stream().filter(step -> step.trial().contestants().contains(peer)).toList();
    Path files = Files.createTempDirectory(directory, peer + "-");
    WorkerProcess process = start(peer, files);
    try {
      if (peer.equals(Works.DISK_LIMIT)) {
        for (Step step : own) {
          process.closeWork();
          process.open(step.trial().work(), files, step.setting());
          record(step, peer, process::turn);
        }
      } else {
        serve(
            process, files, own, false, (step, clients) -> record(step, peer, clients::coldRound));
      }
      Usage.awaitQuiet(process.handle(), process.lookMillis()); // for the next peer's sake
    } finally {
      // A JVM from an earlier run of the workload is warmer than this one.
      if (workload.reusesJvms(own.get(0).trial()) && !pool.has(peer)) {
        pool.release(process);
      } else {
        process.close();
      }
      DurableFiles.deleteTree(files);
    }
  }

  private interface Round {
    Turn run(double seconds) throws IOException, InterruptedException;
  }

  private void record(Step step, String peer, Round round)
      throws IOException, InterruptedException {
    observer.begins(step.trial().name(), step.setting(), peer);
    Turn turn = round.run(workload.lengths(step.trial(), peer, false).seconds());
    if (clientsWarmedUp.containsKey(step)) {
      turn = turn.with(Map.of(Turn.WARMED_UP, clientsWarmedUp.get(step)));
    }
    turns.get(step).get(peer).add(turn);
    observer.ended();
  }

  private WorkerProcess start(String peer, Path files) throws IOException {
    Step first = steps.get(0);
    Path log = files.resolveSibling(files.getFileName() + ".log");
    return new WorkerProcess(first.trial().work(), peer, files, first.setting(), jvms, log);
  }

  /** With {@code consume}, each step has a consumer, or the memory store would fill up. */
  private static void serve(
      WorkerProcess broker, Path files, List<Step> steps, boolean consume, Action action)
      throws IOException, InterruptedException {
    String address = broker.serve();
    for (Step step : steps) {
      Setting setting =
          consume && step.setting().get("consumers", 1) == 0
              ? step.setting().with(Map.of("consumers", 1L))
              : step.setting();
      try (RemoteClients clients =
          new RemoteClients(step.trial(), setting, broker, address, files)) {
        clients.connect();
        action.run(step, clients);
      }
    }
  }
}
