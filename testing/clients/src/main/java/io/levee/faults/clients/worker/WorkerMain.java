package io.levee.faults.clients.worker;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.clients.stack.BrokerUrls;
import io.levee.faults.clients.stack.Stacks;
import io.levee.faults.history.History;
import io.levee.faults.system.Child;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The process of all lanes with one client version. It reads a {@link Command} and its argument per
 * line from standard input.
 *
 * <p>Arguments: directory, history, broker URLs separated by commas, and the lanes.
 */
final class WorkerMain {

  /** What the campaign can ask of a worker. */
  enum Command {
    /** Takes a {@link Phase}. */
    PHASE,
    /** Takes a lane, and replaces its client. */
    REOPEN,
    LOG_THREADS,
    /** Closes the clients. Recovery continues. */
    CLOSE
  }

  /** The output after the clients have closed. */
  static final String CLOSED = "worker-state: closed";

  private final History history;
  private final Stacks stacks;
  private final Map<Lane, RunningLane> lanes = new HashMap<>();
  private volatile Phase phase = new Phase(Payload.WARM_UP, 0, Phase.Load.FINISH, false);

  private WorkerMain(History history, Stacks stacks) {
    this.history = history;
    this.stacks = stacks;
  }

  public static void main(String[] words) throws IOException, InterruptedException {
    List<String> arguments = List.of(words);
    BrokerUrls brokers =
        new BrokerUrls(Stream.of(arguments.get(2).split(",")).map(URI::create).toList());
    Stacks stacks = new Stacks(brokers, Path.of(arguments.get(0)), LedgerBranch.withoutWork());
    WorkerMain worker = new WorkerMain(new History(Path.of(arguments.get(1))), stacks);
    arguments.stream().skip(3).map(Lane::parse).forEach(worker::open);
    Child.serve(line -> worker.execute(line.split(" ", 2)));
    // Some libraries let a thread die when they lose a connection, and start another one.
    Thread.setDefaultUncaughtExceptionHandler(null);
    Thread.currentThread().join();
  }

  private void execute(String[] words) {
    String argument = words[1];
    switch (Command.valueOf(words[0])) {
      case PHASE -> phase = Phase.parse(argument);
      case REOPEN -> open(Lane.parse(argument));
      case LOG_THREADS -> Threads.logStacks();
      case CLOSE -> close();
    }
  }

  private void open(Lane lane) {
    RunningLane running = new RunningLane(new Jobs(lane, history, () -> phase));
    running.start(stacks, () -> phase, lanes.put(lane, running));
  }

  private void close() {
    List<Thread> closing = lanes.values().stream().map(RunningLane::startClosing).toList();
    Threads.start(
        "close",
        () -> {
          for (Thread thread : closing) {
            thread.join();
          }
          System.out.println(CLOSED);
        });
  }
}
