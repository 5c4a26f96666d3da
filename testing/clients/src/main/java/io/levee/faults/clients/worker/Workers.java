package io.levee.faults.clients.worker;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.worker.WorkerMain.Command;
import io.levee.system.ClusterFailure;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The worker processes as the campaign sees them: one per client version. Used by one thread. */
public final class Workers implements AutoCloseable {

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx512m",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:-UsePerfData",
          "-Dorg.jboss.logging.provider=slf4j",
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
          "-Dorg.slf4j.simpleLogger.showDateTime=true",
          "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
          // With the defaults, a branch would stay in doubt for minutes.
          "-DRecoveryEnvironmentBean.periodicRecoveryPeriod=3",
          "-DJTAEnvironmentBean.orphanSafetyInterval=5000");

  private final Path directory;
  private final Map<String, ChildProcess> processes = new LinkedHashMap<>();
  private final Set<String> closed = ConcurrentHashMap.newKeySet();

  /** The logs and transaction logs go to {@code directory}. */
  public Workers(Path directory) {
    this.directory = directory;
  }

  /** Starts the process for the lanes of one client version, and returns at once. */
  public void start(List<Lane> lanes, String classPath, List<String> urls, Path journal)
      throws IOException {
    String version = lanes.get(0).stack().clientVersion();
    ChildProcess process =
        Launcher.java(classPath, JVM_OPTIONS, WorkerMain.class)
            .arguments(directory.resolve("worker-" + version).toString(), journal.toString())
            .arguments(String.join(",", urls))
            .arguments(lanes.stream().map(Lane::toString).toList())
            .errorsTo(log(version))
            .start();
    processes.put(version, process);
    var unused =
        process.readInBackground(
            line -> {
              if (line.equals(WorkerMain.CLOSED)) {
                closed.add(version);
              }
            });
  }

  private Path log(String version) {
    return directory.resolve("worker-" + version + ".log");
  }

  /** Changes the load of all lanes. */
  public void enter(Phase phase) throws IOException {
    sendToAll(Command.PHASE, phase.toString());
  }

  /** Replaces the client of a lane, as a restart of its application does. */
  public void reopen(Lane lane) throws IOException {
    processes.get(lane.stack().clientVersion()).sendLine(Command.REOPEN + " " + lane);
  }

  /** Has the workers write the stacks of their threads to their logs. */
  public void logThreads() throws IOException {
    sendToAll(Command.LOG_THREADS, "");
  }

  /** Asks the workers to close their clients. Their transaction managers keep recovering. */
  public void closeClients() throws IOException {
    sendToAll(Command.CLOSE, "");
  }

  /** Returns whether {@link #closeClients} has finished. */
  public boolean haveClosedClients() {
    return closed.size() == processes.size();
  }

  private void sendToAll(Command command, String argument) throws IOException {
    checkNotCrashed();
    for (ChildProcess process : processes.values()) {
      process.sendLine(command + " " + argument);
    }
  }

  /** Throws if a process has ended. */
  public void checkNotCrashed() {
    processes.forEach(
        (version, process) -> {
          if (!process.isAlive()) {
            throw new ClusterFailure("A worker ended by itself. See " + log(version));
          }
        });
  }

  /** Sends SIGKILL and waits for the end. */
  public void kill() {
    processes.values().forEach(ChildProcess::kill);
    processes.clear();
  }

  @Override
  public void close() {
    kill();
  }
}
