package io.levee.perf.contest;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.perf.contest.Order.Answer;
import io.levee.perf.contest.Order.Kind;
import io.levee.perf.contest.Order.Request;
import io.levee.perf.contest.Order.Task;
import io.levee.perf.peer.BrokerStatus;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.testkit.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The driver's handle on a peer's process. Not thread-safe. */
final class WorkerProcess implements MeasuredJvm, AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

  private final String contestant;
  private final Path log;
  private final ChildProcess process;

  /** Starts it; {@code log} receives what it prints. */
  WorkerProcess(
      String work, String contestant, Path directory, Setting setting, PeerJvms jvms, Path log)
      throws IOException {
    this.contestant = contestant;
    this.log = log;
    process =
        jvms.launcher(contestant, Worker.class)
            .arguments(
                work,
                Trial.implementation(contestant),
                directory.toString(),
                JSON.writeValueAsString(setting))
            .errorsTo(log)
            .start();
  }

  String contestant() {
    return contestant;
  }

  /** Gives the JVM other work, after {@link #closeWork}. */
  void open(String work, Path directory, Setting setting) throws IOException {
    call(new Request(Kind.OPEN, 0, null, new Task(work, directory.toString(), setting)));
  }

  /** As {@link RoundRunner#warmUp(double, Double)}. */
  Optional<WarmUp> warmUp(double seconds, Double capSeconds) throws IOException {
    return Optional.ofNullable(call(new Request(Kind.WARM_UP, seconds, capSeconds, null)).warmUp());
  }

  void prepare() throws IOException {
    call(new Request(Kind.PREPARE, 0));
  }

  /** Starts a stock broker, and returns its address. */
  String serve() throws IOException {
    return call(new Request(Kind.SERVE, 0)).address();
  }

  /** Returns the counters of the broker that {@link #serve} started. */
  BrokerStatus status() throws IOException {
    return call(new Request(Kind.STATUS, 0)).status();
  }

  @Override
  public ProcessHandle handle() {
    return process.handle();
  }

  @Override
  public JitTime jitTime() throws IOException {
    return call(new Request(Kind.JIT_TIME, 0)).jitTime();
  }

  /** Short, because a workload of stock brokers has hundreds of rounds. */
  @Override
  public long lookMillis() {
    return 100;
  }

  /** Returns none: a forced collection would shrink a stock heap, and slow the next round. */
  @Override
  public Map<String, Double> memory() {
    return Map.of();
  }

  Turn turn(double seconds) throws IOException {
    return call(new Request(Kind.TURN, seconds)).turn();
  }

  /** Starts endless work, and returns after {@code seconds}. Only {@link #kill} may follow. */
  void workOn(double seconds) throws IOException {
    call(new Request(Kind.WORK_ON, seconds));
  }

  private Answer call(Request request) throws IOException {
    process.sendLine(JSON.writeValueAsString(request));
    Answer answer = JSON.readValue(nextAnswer(), Answer.class);
    if (answer.failure() != null) {
      throw new IOException(contestant + " failed: " + answer.failure());
    }
    return answer;
  }

  private String nextAnswer() throws IOException {
    String line = process.readLine();
    while (line != null && !line.startsWith(Order.ANSWER)) {
      line = process.readLine();
    }
    if (line == null) {
      throw new IOException(
          "the JVM of %s exited unexpectedly; its last output:%n%s".formatted(contestant, tail()));
    }
    return line.substring(Order.ANSWER.length());
  }

  /** Returns the last lines of its log. */
  String tail() throws IOException {
    List<String> lines = Files.readAllLines(log);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
  }

  /** Ends it with SIGKILL. */
  void kill() {
    process.kill();
  }

  /** Stops its broker or store; the JVM stays. */
  void closeWork() throws IOException {
    if (process.isAlive()) {
      call(new Request(Kind.CLOSE, 0));
    }
  }

  /** Closes its work, and lets the process exit. */
  @Override
  public void close() throws IOException {
    try {
      closeWork();
    } catch (IOException e) {
      process.kill();
      throw e;
    }
    exit();
  }

  /** Ends a JVM whose work is closed. It exits normally, so that a profiler can write its file. */
  void exit() throws IOException {
    try {
      if (process.isAlive()) {
        process.closeInput();
        process.endsWithin(EXIT_TIMEOUT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      process.kill();
    }
  }
}
