package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.faults.cluster.exactlyonce.journal.JournalReader;
import io.levee.faults.cluster.exactlyonce.worker.WorkerMain.Command;
import io.levee.system.ClusterFailure;
import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A worker as the campaign sees it. Each start writes a log of its own. Used by one thread. */
public final class WorkerProcess {

  /**
   * What the workers of a run share.
   *
   * @param directory receives the logs and transaction logs
   * @param journal the journal's file
   * @param jvmOptions override the defaults of the processes, including the class path
   * @param brokerUrl the {@code failover:} URL
   * @param databaseUrl the JDBC URL
   */
  public record Environment(
      Path directory,
      Path journal,
      List<String> jvmOptions,
      String brokerUrl,
      String databaseUrl) {}

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:-UsePerfData",
          "-Dorg.jboss.logging.provider=slf4j",
          "-Dorg.slf4j.simpleLogger.showDateTime=true",
          "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
          // With the defaults, a branch would stay in doubt for minutes.
          "-DRecoveryEnvironmentBean.periodicRecoveryPeriod=3",
          "-DJTAEnvironmentBean.orphanSafetyInterval=5000");

  private final Manager manager;
  private final Environment environment;
  private final JournalReader journal;

  private ForkedJvm jvm;
  private int starts;
  private long requestedTimeouts;

  /** Does not start the process. */
  public WorkerProcess(Manager manager, Environment environment, JournalReader journal) {
    this.manager = manager;
    this.environment = environment;
    this.journal = journal;
  }

  /** Starts the process and returns at once. It inherits the timeouts that a kill cut short. */
  public void start(long seed) throws IOException {
    starts++;
    List<String> options = new ArrayList<>(JVM_OPTIONS);
    options.add("-Dorg.slf4j.simpleLogger.logFile=" + log());
    options.addAll(environment.jvmOptions());
    jvm =
        ForkedJvm.start(
            options,
            WorkerMain.class,
            manager.name(),
            manager.transactionLog(environment.directory()).toString(),
            environment.journal().toString(),
            environment.brokerUrl(),
            environment.databaseUrl(),
            Long.toString(seed));
    for (long open = openTimeouts(); open > 0; open--) {
      send(Command.TIME_OUT);
    }
  }

  private Path log() {
    return environment.directory().resolve("%s-%02d.log".formatted(manager.id(), starts));
  }

  /** Asks for one transaction whose work outlasts its timeout. */
  public void requestTimeout() throws IOException {
    requestedTimeouts++;
    send(Command.TIME_OUT);
  }

  /** Returns the number of requested timeouts whose transactions have not ended yet. */
  public long openTimeouts() {
    return requestedTimeouts - manager.sessions().stream().mapToLong(journal::timeouts).sum();
  }

  /** Has the worker write the stacks of its threads to its log. */
  public void logThreads() throws IOException {
    send(Command.LOG_THREADS);
  }

  /** Asks the worker to finish its transactions, close its connections and exit. */
  public void requestStop() throws IOException {
    send(Command.STOP);
  }

  /** Returns whether the process is running. */
  public boolean isAlive() {
    return ProcessHandle.of(jvm.pid()).filter(ProcessHandle::isAlive).isPresent();
  }

  /** Throws if the process has ended with an error. */
  public void checkNotCrashed() throws IOException {
    if (!isAlive() && jvm.exitCode() != 0) {
      throw new ClusterFailure(
          "Worker %s ended by itself. See %s. Its output: %s"
              .formatted(manager.id(), log(), jvm.readAll()));
    }
  }

  private void send(Command command) throws IOException {
    checkNotCrashed();
    jvm.sendLine(command.name());
  }

  /** Sends SIGKILL and waits for the end. */
  public void kill() {
    if (jvm != null) {
      jvm.kill();
    }
  }
}
