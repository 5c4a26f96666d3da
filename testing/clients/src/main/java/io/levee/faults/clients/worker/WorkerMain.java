package io.levee.faults.clients.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Round;
import io.levee.faults.clients.stack.Brokers;
import io.levee.faults.clients.stack.Stacks;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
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
 * <p>Arguments: directory, journal, broker URLs separated by commas, and the lanes.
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

  private final Journal journal;
  private final Stacks stacks;
  private final Map<Lane, RunningLane> lanes = new HashMap<>();
  private volatile Phase phase = new Phase(Round.WARM_UP, 0, Phase.Load.FINISH, false);

  private WorkerMain(Journal journal, Stacks stacks) {
    this.journal = journal;
    this.stacks = stacks;
  }

  public static void main(String[] arguments) {
    Threads.start("commands", () -> run(List.of(arguments)));
  }

  private static void run(List<String> arguments) throws IOException {
    Brokers brokers = new Brokers(Stream.of(arguments.get(2).split(",")).map(URI::create).toList());
    Stacks stacks = new Stacks(brokers, Path.of(arguments.get(0)), LedgerBranch.withoutWork());
    WorkerMain worker = new WorkerMain(new Journal(Path.of(arguments.get(1))), stacks);
    arguments.stream().skip(3).map(Lane::parse).forEach(worker::open);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", 2);
      worker.execute(Command.valueOf(words[0]), words[1]);
    }
    throw new EOFException("The parent process has ended");
  }

  private void execute(Command command, String argument) {
    switch (command) {
      case PHASE -> phase = Phase.parse(argument);
      case REOPEN -> open(Lane.parse(argument));
      case LOG_THREADS -> Threads.logStacks();
      case CLOSE -> close();
    }
  }

  private void open(Lane lane) {
    RunningLane running = new RunningLane(new Jobs(lane, journal, () -> phase));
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
