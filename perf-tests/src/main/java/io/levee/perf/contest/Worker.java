package io.levee.perf.contest;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.perf.contest.Order.Answer;
import io.levee.perf.contest.Order.Request;
import io.levee.perf.contest.Order.Task;
import io.levee.perf.peer.BrokerMode;
import io.levee.perf.peer.BrokerPeer;
import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.peer.QueuePolicy;
import io.levee.perf.result.Setting;
import io.levee.perf.work.Work;
import io.levee.perf.work.Works;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The process of one peer. It reads one request per line from standard input, and answers on
 * standard output. All other output goes to standard error.
 */
final class Worker {

  private static final ObjectMapper JSON = new ObjectMapper();

  private final String contestant;
  private Work work;
  private Path directory;
  private QueuePolicy policy;
  private RoundRunner runner;
  private BrokerPeer stockBroker;

  private Worker(String contestant) {
    this.contestant = contestant;
  }

  private void open(Task task) {
    directory = Path.of(task.directory());
    policy = QueuePolicy.of(task.setting());
    work = Works.open(task.work(), contestant, directory, task.setting());
    runner = new RoundRunner(work, directory, new MeasuredJvm.Current());
  }

  /** Arguments: the kind of work, the peer, its directory, the setting. */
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
        answers.println(Order.ANSWER + JSON.writeValueAsString(worker.handle(line)));
      }
    }
    System.exit(0); // a broker's threads could keep the JVM alive
  }

  /** A worker that is blocked in a round would not notice the end of its input. */
  private static void endWithParent() {
    ProcessHandle.current()
        .parent()
        .ifPresent(parent -> {
          var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
        });
  }

  private Answer handle(String line) throws IOException {
    Request request = JSON.readValue(line, Request.class);
    try {
      switch (request.kind()) {
        case OPEN -> open(request.task());
        case PREPARE -> work.prepare();
        case WARM_UP -> {
          WarmUp warmUp = runner.warmUp(request.seconds(), request.capSeconds()).orElse(null);
          return new Answer(null, null, null, null, warmUp, null);
        }
        case WORK_ON -> workOn(request.seconds());
        case CLOSE -> closeWork();
        case TURN -> {
          return new Answer(runner.round(request.seconds()), null, null, null, null, null);
        }
        case SERVE -> {
          stockBroker = BrokerPeers.open(contestant, directory, BrokerMode.STOCK, policy);
          return new Answer(null, stockBroker.address(), null, null, null, null);
        }
        case STATUS -> {
          return new Answer(null, null, null, stockBroker.status(), null, null);
        }
        case JIT_TIME -> {
          return new Answer(null, null, JitTime.now(), null, null, null);
        }
      }
      return Answer.DONE;
    } catch (Exception | LinkageError e) {
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace, true));
      return new Answer(null, null, null, null, null, trace.toString());
    }
  }

  private void closeWork() throws IOException {
    if (stockBroker != null) {
      stockBroker.close();
      stockBroker = null;
    }
    if (work != null) { // null after an OPEN that failed
      work.close();
      work = null;
    }
  }

  private void workOn(double seconds) throws ExecutionException, InterruptedException {
    FutureTask<Void> endless =
        new FutureTask<>(() -> {
          work.workOn();
          return null;
        });
    new Thread(endless, "perf-work").start();
    try {
      endless.get((long) (seconds * 1_000), TimeUnit.MILLISECONDS);
      throw new IllegalStateException("the workload ended before its process was killed");
    } catch (TimeoutException expected) {
      // Not a failure, so the worker continues.
    }
  }
}
