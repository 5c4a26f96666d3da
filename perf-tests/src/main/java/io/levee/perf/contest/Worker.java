package io.levee.perf.contest;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.perf.contest.Order.Answer;
import io.levee.perf.contest.Order.Request;
import io.levee.perf.contest.Order.Task;
import io.levee.perf.peer.Participation;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Done;
import io.levee.perf.work.Work;
import io.levee.perf.work.Works;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The process of one contestant. It does what its standard input says, a line each, and answers on
 * its standard output; whatever else is printed goes to the standard error.
 */
final class Worker {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** What is shorter is only tried out. */
  private static final double LEAST_MEASURED_SECONDS = 0.5;

  private final String contestant;
  private final boolean elsewhere; // whether the store is in another process
  private Work work;
  private Path directory;

  private Worker(String contestant) {
    this.contestant = contestant;
    this.elsewhere = Participation.isElsewhere(contestant);
  }

  private void open(Task task) {
    directory = Path.of(task.directory());
    work = Works.open(task.work(), contestant, directory, task.setting());
  }

  /** Arguments: the kind of work, the contestant, its directory, the setting. */
  public static void main(String[] arguments) throws IOException {
    endWithParent();
    PrintStream answers = System.out;
    System.setOut(System.err);
    Setting setting = JSON.readValue(arguments[3], Setting.class);
    try (BufferedReader requests =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      Worker worker = new Worker(arguments[1]);
      worker.open(new Task(arguments[0], arguments[2], setting));
      for (String line = requests.readLine(); line != null; line = requests.readLine()) {
        answers.println(Order.ANSWER + JSON.writeValueAsString(worker.answer(line)));
      }
    }
    System.exit(0); // a broker may leave threads behind that would keep the process
  }

  /** Whoever waits in the middle of a turn does not see that its input has ended. */
  private static void endWithParent() {
    ProcessHandle.current()
        .parent()
        .ifPresent(
            parent -> {
              CompletableFuture<Void> unused =
                  parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
            });
  }

  private Answer answer(String line) throws IOException {
    Request request = JSON.readValue(line, Request.class);
    try {
      return new Answer(
          switch (request.kind()) {
            case OPEN -> {
              open(request.task());
              yield null;
            }
            case WARM_UP -> {
              warmUp(request.seconds());
              yield null;
            }
            case PREPARE -> {
              work.prepare();
              yield null;
            }
            case TURN -> turn(request.seconds());
            case WORK_ON -> {
              workOn(request.seconds());
              yield null;
            }
            case CLOSE -> {
              closeWork();
              yield null;
            }
          },
          null);
    } catch (Exception | LinkageError e) {
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace, true));
      return new Answer(null, trace.toString());
    }
  }

  private void closeWork() throws IOException {
    if (work != null) { // null after an OPEN that failed
      work.close();
      work = null;
    }
  }

  private void workOn(double seconds) throws ExecutionException, InterruptedException {
    FutureTask<Void> endless =
        new FutureTask<>(
            () -> {
              work.workOn();
              return null;
            });
    new Thread(endless, "perf-work").start();
    try {
      endless.get((long) (seconds * 1_000), TimeUnit.MILLISECONDS);
      throw new IllegalStateException("the workload ended before its process was killed");
    } catch (TimeoutException expected) {
      // It has not failed, and goes on.
    }
  }

  /** Work with an end of its own is repeated, so that a faster peer does not warm up less. */
  private void warmUp(double seconds) throws Exception {
    work.ready();
    long end = System.nanoTime() + (long) (seconds * 1e9);
    work.turn(seconds);
    for (double left = secondsUntil(end);
        left >= LEAST_MEASURED_SECONDS;
        left = secondsUntil(end)) {
      work.ready();
      work.turn(left);
    }
    ManagementFactory.getMemoryMXBean().gc(); // as after a measured round
    if (settles(seconds)) {
      Usage.awaitQuiet();
    }
  }

  private static double secondsUntil(long nanos) {
    return (nanos - System.nanoTime()) / 1e9;
  }

  private boolean settles(double seconds) {
    return seconds >= LEAST_MEASURED_SECONDS && work.rests();
  }

  private Turn turn(double seconds) throws Exception {
    boolean settles = settles(seconds);
    if (work.ready() && settles) {
      Usage.awaitQuiet();
    }
    Usage before = Usage.now(directory);
    JitTime jit = JitTime.now();
    Done done = work.turn(seconds).with(JitTime.PERCENT, jit.percentSince());
    double settlingSeconds = settles ? Usage.awaitQuiet() : 0;
    Usage used = Usage.now(directory).since(before);
    done = done.with(Memory.figures());
    if (!settles) {
      done = done.without(Usage.OF_SETTLING);
    }
    if (!work.isCountedWhole() || elsewhere) {
      done = done.without(Usage.OF_WHOLE_TURN);
    }
    return used.tell(elsewhere ? done.without(Usage.OF_THIS_PROCESS) : done, settlingSeconds);
  }
}
