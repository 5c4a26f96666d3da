package io.levee.perf.contest;

import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Work;
import io.levee.perf.work.Works;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * The clients of a stock broker. They run in the driver's JVM, so that every peer is measured with
 * the same compiled client code.
 */
final class RemoteClients implements AutoCloseable {

  private final WorkerProcess broker;
  private final Work work;
  private final RoundRunner runner;

  /** Starts the stock broker in {@code broker}. The clients connect in {@link #connect}. */
  RemoteClients(String workName, WorkerProcess broker, Path directory, Setting setting)
      throws IOException {
    this.broker = broker;
    String peer = Trial.implementation(broker.contestant());
    work = Works.openRemote(workName, peer, directory, setting, broker.serve());
    runner = new RoundRunner(work, directory, broker, false);
  }

  void connect() throws IOException, InterruptedException {
    call(
        () -> {
          work.prepare();
          return null;
        });
  }

  void warmUp(double seconds) throws IOException, InterruptedException {
    call(
        () -> {
          runner.warmUp(seconds);
          return null;
        });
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
