package io.levee.faults.clients.worker;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Phase;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.worker.WorkerMain.Command;
import io.levee.faults.harness.Run;
import io.levee.faults.system.Child;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The worker processes as the campaign sees them: one per client version. Used by one thread. */
public final class Workers {

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx512m",
          "-XX:+ExitOnOutOfMemoryError",
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
          // With the defaults, a branch would stay in doubt for minutes.
          "-DRecoveryEnvironmentBean.periodicRecoveryPeriod=3",
          "-DJTAEnvironmentBean.orphanSafetyInterval=5000");

  private final Map<String, Child> processes = new LinkedHashMap<>();
  private final Set<String> closed = ConcurrentHashMap.newKeySet();

  /** Starts the processes, and returns at once. {@code urls} has each connector of each broker. */
  public void start(Run run, List<Lane> lanes, List<String> urls)
      throws IOException, URISyntaxException {
    Map<String, List<Lane>> byVersion =
        lanes.stream().collect(Collectors.groupingBy(lane -> lane.stack().clientVersion()));
    for (String version : byVersion.keySet()) {
      List<String> options = new ArrayList<>(JVM_OPTIONS);
      if (!version.equals(Stack.CURRENT_CLIENT)) {
        options.addAll(List.of("-cp", withOldClient(run.build().classPath(), version)));
      }
      Path directory = run.directory().resolve("worker-" + version);
      String names =
          byVersion.get(version).stream().map(Lane::toString).collect(Collectors.joining(","));
      Predicate<String> listener = line -> line.equals(WorkerMain.CLOSED) && closed.add(version);
      Object[] arguments = {directory, String.join(",", urls), names};
      processes.put(
          version, run.launch(directory + ".log", options, listener, WorkerMain.class, arguments));
    }
    run.watch(() -> processes.values().forEach(Child::requireAlive));
  }

  /** Replaces all of ActiveMQ with an old client, which Maven puts beside the module's classes. */
  private static String withOldClient(String classPath, String version)
      throws IOException, URISyntaxException {
    Path jar =
        Path.of(Workers.class.getProtectionDomain().getCodeSource().getLocation().toURI())
            .resolveSibling("old-clients/activemq-client-" + version + ".jar");
    if (!Files.isRegularFile(jar)) {
      throw new IOException(jar + " is missing. Build testing/clients with Maven.");
    }
    return Stream.of(classPath.split(File.pathSeparator, -1))
        .filter(entry -> !Path.of(entry).getFileName().toString().matches("\\d+-activemq-.*"))
        .collect(Collectors.joining(File.pathSeparator, jar + File.pathSeparator, ""));
  }

  /** Changes the load of all lanes. */
  public void enter(Phase phase) {
    sendToAll(Command.PHASE, phase.toString());
  }

  /** Replaces the client of a lane, as a restart of its application does. */
  public void reopen(Lane lane) {
    processes.get(lane.stack().clientVersion()).send(Command.REOPEN + " " + lane);
  }

  /** Has the workers write the stacks of their threads to their logs. */
  public void logThreads() throws IOException {
    for (Child process : processes.values()) {
      process.logThreads();
    }
  }

  /** Asks the workers to close their clients. Their transaction managers keep recovering. */
  public void closeClients() {
    sendToAll(Command.CLOSE, "");
  }

  /** Returns whether {@link #closeClients} has finished. */
  public boolean haveClosedClients() {
    return closed.size() == processes.size();
  }

  private void sendToAll(Command command, String argument) {
    processes.values().forEach(process -> process.send(command + " " + argument));
  }

  /** Sends SIGKILL and waits for the end. */
  public void kill() {
    processes.values().forEach(Child::close);
    processes.clear();
  }
}
