package io.levee.cli.broker;

import io.levee.activemq.BrokerSupervisor;
import io.levee.cli.broker.StoreBroker.Settings;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.activemq.broker.BrokerService;

/** A node of a replicated store: a standby, and the active broker while it is the leader. */
final class ReplicatedBroker implements RunnableBroker {

  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private final Settings settings;
  private final Consumer<String> whenStandby;
  private final CompletableFuture<Optional<BrokerSupervisor>> started = new CompletableFuture<>();

  ReplicatedBroker(Settings settings, Consumer<String> whenStandby) {
    this.settings = settings;
    this.whenStandby = whenStandby;
  }

  @Override
  public void run(Consumer<String> whenReady) throws Exception {
    try (BrokerSupervisor supervisor =
        BrokerSupervisor.start(() -> new StoreBroker(settings, null).prepare())) {
      started.complete(Optional.of(supervisor));
      String node = "node " + settings.replica().orElseThrow().self().id();
      whenStandby.accept(node + " waits to become the leader");
      Optional<BrokerService> active = supervisor.awaitActive(FOREVER);
      while (active.isPresent()) {
        BrokerService broker = active.get();
        whenReady.accept(StoreBroker.address(settings, broker));
        broker.waitUntilStopped();
        if (broker.isRestartRequested()) {
          whenStandby.accept(node + " is no longer the leader");
        }
        active = supervisor.awaitActive(FOREVER);
      }
      supervisor.awaitTermination();
    } finally {
      started.complete(Optional.empty());
    }
  }

  @Override
  public void stop() throws IOException {
    started.join().ifPresent(BrokerSupervisor::close);
    Optional<Throwable> failure = started.join().flatMap(BrokerSupervisor::failure);
    if (failure.isPresent()) {
      throw new IOException("The node failed: " + failure.get().getMessage(), failure.get());
    }
  }
}
