package io.levee.cli.demo;

import io.levee.cli.admin.CheckCommand;
import io.levee.cli.admin.StoreFigures;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.client.ClientThreads;
import io.levee.cli.console.Output;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressDisplay;
import io.levee.cli.console.Stopwatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Sends messages through a broker that is killed meanwhile, and finds out what became of them.
 *
 * <p>The active broker is killed as by {@code kill -9}, while producers wait for confirmations and
 * consumers commit. They carry on once a broker is back. At the end the brokers are stopped, and
 * each store must be empty and intact.
 */
final class Demo {

  /** So long nothing may happen before the demonstration gives up. */
  static final Duration PATIENCE = Duration.ofSeconds(60);

  /** After the last message is acknowledged: what comes now is a duplicate. */
  private static final long QUIET_MILLIS = 1_500;

  /** While messages are missing. */
  private static final long MISSING_MILLIS = 15_000;

  private static final long POLL_MILLIS = 2;

  private final DemoPlan plan;
  private final Path directory;
  private final Brokers brokers;
  private final Ledger ledger;
  private final Output output;
  private final ProgressDisplay progress;
  private final ClientThreads producers = new ClientThreads();
  private final ClientThreads consumers = new ClientThreads();
  private volatile boolean drained;

  Demo(DemoPlan plan, Path directory, Brokers brokers, Output output) {
    this.plan = plan;
    this.directory = directory;
    this.brokers = brokers;
    this.ledger = new Ledger(plan.messages());
    this.output = output;
    this.progress = output.narration(this::progressText);
  }

  private String progressText() {
    return String.format(
        Locale.ROOT,
        "%s %,9d sent %s %,9d received",
        ProgressDisplay.bar(ledger.sentCount(), plan.messages()),
        ledger.sentCount(),
        ProgressDisplay.bar(ledger.acknowledgedCount(), plan.messages()),
        ledger.acknowledgedCount());
  }

  DemoReport run() throws Exception {
    List<String> differences;
    try (progress;
        producers;
        consumers) {
      progress.println(
          String.join(
              ", ",
              Plural.of(plan.messages(), "persistent message")
                  + " of "
                  + Plural.of(plan.sizeBytes(), "byte"),
              Plural.of(plan.producers(), "producer"),
              Plural.of(plan.consumers(), "consumer"),
              Plural.of(plan.kills(), "kill")));
      brokers.start(progress::println);
      work();
      differences = brokers.compareStores(progress::println);
      brokers.stop();
    }
    return report(differences);
  }

  private void work() throws Exception {
    Stopwatch watch = new Stopwatch();
    for (int producer = 0; producer < plan.producers(); producer++) {
      producers.start(new DemoProducer(plan, ledger, brokers.addresses(), producer));
    }
    for (int consumer = 0; consumer < plan.consumers(); consumer++) {
      consumers.start(new DemoConsumer(plan, ledger, brokers.addresses(), () -> drained));
    }
    for (int kill = 0; kill < plan.kills(); kill++) {
      int sent = plan.killAfter(kill);
      await(() -> ledger.sentCount() >= sent && ledger.acknowledgedCount() > 0);
      killBroker();
    }
    producers.join();
    progress.println("sent " + watch.rate(ledger.sentCount()));
    await(() -> consumedCount() >= plan.messages() || ledger.idleMillis() > MISSING_MILLIS);
    progress.println("received " + watch.rate(consumedCount()));
    await(() -> ledger.idleMillis() > QUIET_MILLIS);
    drained = true;
    consumers.join();
  }

  private void killBroker() throws Exception {
    long sent = ledger.sentCount();
    long acknowledged = ledger.acknowledgedCount();
    String killed = brokers.killActive();
    progress.println(
        String.format(
            Locale.ROOT,
            "%s killed (SIGKILL) after %,d confirmed sends and %,d confirmed acknowledgements",
            killed,
            sent,
            acknowledged));
    brokers.recover(progress::println);
    ledger.resetIdleTime();
  }

  private long consumedCount() {
    return ledger.acknowledgedCount() + ledger.acknowledgedInDoubtCount();
  }

  /** Waits for {@code condition} as long as something goes on and nothing has failed. */
  private void await(BooleanSupplier condition) throws Exception {
    long progressed = -1;
    Stopwatch since = new Stopwatch();
    while (!condition.getAsBoolean()) {
      long now = ledger.sentCount() + ledger.acknowledgedCount();
      if (now != progressed) {
        progressed = now;
        since = new Stopwatch();
      }
      brokers.requireRunning();
      producers.throwFailure();
      consumers.throwFailure();
      if (since.seconds() > PATIENCE.toSeconds()) {
        throw new TimeoutException(
            "No progress for " + PATIENCE.toSeconds() + " s. See the logs in " + directory);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private DemoReport report(List<String> differences) throws Exception {
    List<String> faults = new ArrayList<>(differences);
    long messagesLeft = 0;
    long diskBytes = 0;
    for (Path store : brokers.directories()) {
      StorePlace place = StorePlace.in(store, output::warn);
      StoreFigures figures = StoreFigures.of(place);
      faults.addAll(CheckCommand.faults(place));
      messagesLeft = Math.max(messagesLeft, figures.messageCount());
      diskBytes += figures.diskBytes();
    }
    return new DemoReport(
        ledger.sentCount(),
        consumedCount(),
        ledger.acknowledgedInDoubtCount(),
        ledger.lostCount(),
        ledger.duplicatedCount(),
        faults,
        messagesLeft,
        diskBytes,
        brokers.directories().size());
  }
}
