package io.levee.faults.clients.worker;

import io.levee.faults.clients.stack.Client;
import io.levee.faults.clients.stack.Stacks;
import java.time.Duration;
import java.util.function.Supplier;

/** One lane's client with its traffic, from its opening to its closing. */
final class RunningLane {

  /** A client that the campaign has given up may never close. */
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  private final Jobs jobs;
  private volatile Client client;
  private volatile boolean closing;
  private Thread traffic;

  RunningLane(Jobs jobs) {
    this.jobs = jobs;
  }

  /** Opens the client on a new thread, once {@code previous}, if any, is closed. */
  void start(Stacks stacks, Supplier<Phase> phase, RunningLane previous) {
    traffic =
        Threads.start(
            jobs.lane() + "-traffic",
            () -> {
              if (previous != null) {
                previous.startClosing().join(CLOSE_LIMIT.toMillis());
              }
              client = stacks.open(jobs);
              Traffic messages = new Traffic(jobs, client, phase);
              while (!closing) {
                messages.step();
              }
            });
  }

  /** Returns the thread that closes the client. */
  Thread startClosing() {
    closing = true;
    jobs.forgetPlans();
    return Threads.start(jobs.lane() + "-close", this::close);
  }

  private void close() throws InterruptedException {
    traffic.join(CLOSE_LIMIT.toMillis() / 2);
    try {
      if (client != null) {
        client.close();
      }
    } catch (Exception e) {
      jobs.failed(e);
    }
  }
}
