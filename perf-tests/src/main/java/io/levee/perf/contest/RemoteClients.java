package io.levee.perf.contest;

import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Work;
import io.levee.perf.work.Works;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The clients of a stock broker. They run in the driver's JVM, so that every peer is measured with
 * the same compiled client code.
 */
final class RemoteClients implements AutoCloseable {

  private final WorkerProcess broker;
  private final Work work;
  private final RoundRunner runner;

  /** The clients connect in {@link #connect}, to the address that {@code broker} serves. */
  RemoteClients(
      Trial trial, Setting setting, WorkerProcess broker, String address, Path directory) {
    this.broker = broker;
    String peer = Trial.implementation(broker.contestant());
    // A trial's name may have characters that mean something in a queue's name.
    String queues = "orders." + trial.name().replaceAll("\\W", "_");
    work = Works.openRemote(trial.work(), peer, directory, setting, address, queues);
    runner = new RoundRunner(work, directory, broker);
  }

  void connect() throws IOException, InterruptedException {
    call(() -> {
      work.prepare();
      return null;
    });
  }

  /** As {@link RoundRunner#warmUp(double, Double)}. */
  Optional<WarmUp> warmUp(double seconds, Double capSeconds)
      throws IOException, InterruptedException {
    return call(() -> runner.warmUp(seconds, capSeconds));
  }

  /** The same without waiting for the broker's JIT. */
  Optional<WarmUp> warmUpClients(double seconds, Double capSeconds)
      throws IOException, InterruptedException {
    return call(() -> runner.warmUp(seconds, capSeconds, List.of(ProcessHandle.current())));
  }

  Turn coldRound(double seconds) throws IOException, InterruptedException {
    return call(() -> runner.coldRound(seconds));
  }

  Turn round(double seconds) throws IOException, InterruptedException {
    return call(() -> runner.round(seconds));
  }

  private <T> T call(Callable<T> step) throws IOException, InterruptedException {
    try {
      return step.call();
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException(
          "the clients of %s failed: %s; the broker's last output:%n%s"
              .formatted(broker.contestant(), e, broker.tail()),
          e);
    }
  }

  /** Disconnects the clients; the broker keeps running. */
  @Override
  public void close() throws IOException {
    work.close();
  }
}
