package io.levee.faults.clients.worker;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.clients.model.Phase;
import io.levee.faults.clients.stack.Application;
import io.levee.faults.clients.stack.BrokerUrls;
import io.levee.faults.clients.stack.Stacks;
import io.levee.faults.history.History;
import io.levee.faults.system.Child;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The process of all lanes with one client version. It reads a {@link Command} and its argument per
 * line from standard input.
 *
 * <p>Arguments: history, directory, broker URLs separated by commas, and the lanes.
 */
final class WorkerMain {

  /** What the campaign can ask of a worker. */
  enum Command {
    /** Takes a {@link Phase}. */
    PHASE,
    /** Takes a lane, and replaces its client. */
    REOPEN,

    /** Closes the clients. Recovery continues. */
    CLOSE
  }

  /** The output after the clients have closed. */
  static final String CLOSED = "worker-state: closed";

  private final History history;
  private final Stacks stacks;
  private final Map<Lane, Traffic> lanes = new HashMap<>();
  private volatile Phase phase = new Phase(Payload.WARM_UP, 0, Phase.Load.FINISH, false);

  private WorkerMain(History history, Stacks stacks) {
    this.history = history;
    this.stacks = stacks;
  }

  public static void main(String[] words) throws IOException, InterruptedException {
    BrokerUrls brokers = new BrokerUrls(Stream.of(words[2].split(",")).map(URI::create).toList());
    Stacks stacks = new Stacks(brokers, Path.of(words[1]));
    WorkerMain worker = new WorkerMain(new History(Path.of(words[0])), stacks);
    Stream.of(words[3].split(",")).map(Lane::parse).forEach(worker::open);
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
      case CLOSE -> Child.start("close", this::close);
    }
  }

  private void open(Lane lane) {
    Application jobs = new Application(lane, history, () -> phase);
    lanes.put(lane, new Traffic(jobs, stacks, () -> phase, lanes.get(lane)));
  }

  private void close() throws InterruptedException {
    Map<String, Child.Task> closing = new HashMap<>();
    lanes.forEach((lane, traffic) -> closing.put(lane + "-close", traffic::close));
    Child.runAll(closing);
    System.out.println(CLOSED);
  }
}
