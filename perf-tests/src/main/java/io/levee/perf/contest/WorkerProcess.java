package io.levee.perf.contest;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.perf.contest.Order.Answer;
import io.levee.perf.contest.Order.Kind;
import io.levee.perf.contest.Order.Request;
import io.levee.perf.contest.Order.Task;
import io.levee.perf.peer.Participation;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A contestant's process, seen from the one that leads the contest. Used by one thread. */
final class WorkerProcess implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final long ENDS_WITHIN_SECONDS = 60;

  private final String contestant;
  private final Path log;
  private final Process process;
  private final BufferedWriter requests;
  private final BufferedReader answers;

  /** Starts it; {@code log} receives what it prints. */
  WorkerProcess(
      String work,
      String contestant,
      Path directory,
      Setting setting,
      List<String> jvmOptions,
      Path log)
      throws IOException {
    this.contestant = contestant;
    this.log = log;
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-XX:+ExitOnOutOfMemoryError"); // a broker would go on for ever, and do nothing
    command.addAll(Participation.jvmOptions(contestant));
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Worker.class.getName()));
    command.addAll(
        List.of(work, contestant, directory.toString(), JSON.writeValueAsString(setting)));
    File printed = log.toFile();
    process =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(printed))
            .start();
    requests = process.outputWriter(StandardCharsets.UTF_8);
    answers = process.inputReader(StandardCharsets.UTF_8);
  }

  String contestant() {
    return contestant;
  }

  /** Gives the JVM other work, after {@link #closeWork}. */
  void open(String work, Path directory, Setting setting) throws IOException {
    ask(new Request(Kind.OPEN, 0, new Task(work, directory.toString(), setting)));
  }

  void warmUp(double seconds) throws IOException {
    ask(new Request(Kind.WARM_UP, seconds));
  }

  void prepare() throws IOException {
    ask(new Request(Kind.PREPARE, 0));
  }

  Turn turn(double seconds) throws IOException {
    return ask(new Request(Kind.TURN, seconds)).turn();
  }

  /** Returns after so many seconds of work that never ends; only {@link #kill} may follow. */
  void workOn(double seconds) throws IOException {
    ask(new Request(Kind.WORK_ON, seconds));
  }

  private Answer ask(Request request) throws IOException {
    requests.write(JSON.writeValueAsString(request));
    requests.newLine();
    requests.flush();
    Answer answer = JSON.readValue(nextAnswer(), Answer.class);
    if (answer.failure() != null) {
      throw new IOException(contestant + " failed: " + answer.failure());
    }
    return answer;
  }

  private String nextAnswer() throws IOException {
    String line = answers.readLine();
    while (line != null && !line.startsWith(Order.ANSWER)) {
      line = answers.readLine();
    }
    if (line == null) {
      throw new IOException(
          "the JVM of %s exited unexpectedly; its last output:%n%s".formatted(contestant, tail()));
    }
    return line.substring(Order.ANSWER.length());
  }

  private String tail() throws IOException {
    List<String> lines = Files.readAllLines(log);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
  }

  /** Ends it with SIGKILL. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /** Stops its broker or store; the JVM stays. */
  void closeWork() throws IOException {
    if (process.isAlive()) {
      ask(new Request(Kind.CLOSE, 0));
    }
  }

  /** Lets it close what it has open, and end. */
  @Override
  public void close() throws IOException {
    try {
      closeWork();
    } catch (IOException e) {
      process.destroyForcibly();
      throw e;
    }
    exit();
  }

  /** Ends a JVM whose work is closed. It exits normally, so that a profiler can write its file. */
  void exit() throws IOException {
    try {
      if (process.isAlive()) {
        requests.close();
        process.waitFor(ENDS_WITHIN_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      process.destroyForcibly();
    }
  }
}
