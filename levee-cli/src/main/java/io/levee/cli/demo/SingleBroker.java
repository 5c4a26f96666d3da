package io.levee.cli.demo;

import io.levee.cli.console.Stopwatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** One broker, which restarts on the same directory and port after a kill. */
final class SingleBroker implements Brokers {

  private final Path directory;
  private final BrokerProcess broker;
  private int port;

  SingleBroker(Workspace workspace, List<String> options) {
    directory = workspace.directory();
    broker = new BrokerProcess(workspace, "broker", directory, options);
  }

  @Override
  public void start(Consumer<String> log) throws IOException, InterruptedException {
    Stopwatch watch = new Stopwatch();
    broker.start(port);
    port = BrokerProcess.awaitActive(List.of(broker)).port();
    log.accept(
        String.format(
            Locale.ROOT,
            "broker ready on %s after %.1f s, store %s",
            BrokerProcess.address(port),
            watch.seconds(),
            directory));
  }

  @Override
  public List<String> addresses() {
    return List.of(BrokerProcess.address(port));
  }

  @Override
  public String killActive() throws IOException, InterruptedException {
    broker.kill();
    return "broker";
  }

  @Override
  public void recover(Consumer<String> log) throws IOException, InterruptedException {
    start(log);
  }

  @Override
  public void requireRunning() throws IOException {
    broker.requireRunning();
  }

  @Override
  public List<String> compareStores(Consumer<String> log) {
    return List.of();
  }

  @Override
  public void stop() throws IOException, InterruptedException {
    broker.requestStop();
    broker.awaitCleanExit();
  }

  @Override
  public List<Path> directories() {
    return List.of(directory);
  }
}
