package io.levee.faults.embedded.child;

import io.levee.faults.check.Prefix;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Child;
import io.levee.store.StoreException;
import io.levee.testkit.process.Platform;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A child JVM that opens one store after another. Each line of input is a command, whose words are
 * separated by tabs, and has one reply. The end of the input halts the process.
 */
public final class StoreMain {

  private static final int CELLS_PER_ENTRY = 20;
  private static final long PROBE_MILLIS = 200;
  private static final Duration DELIVERY_LIMIT = Duration.ofMinutes(1);

  private final List<Writer> writers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger steps = new AtomicInteger();
  private volatile boolean running;
  private Settings settings;
  private FrontEnd frontEnd;

  private StoreMain() {}

  /** With a directory as its argument, it only loads its classes, for class-data sharing. */
  public static void main(String[] arguments) throws Exception {
    Output.captureLog();
    StoreMain child = new StoreMain();
    if (arguments.length > 0) {
      // The campaign waits for this process without a limit.
      CompletableFuture.delayedExecutor(Run.LIMIT.toSeconds(), TimeUnit.SECONDS)
          .execute(() -> {
            Output.print("The workload hangs even without faults");
            Runtime.getRuntime().halt(1);
          });
      child.train(Path.of(arguments[0]));
      System.exit(0);
    }
    BlockingQueue<String> commands = new LinkedBlockingQueue<>();
    Child.serve(commands::add);
    while (true) {
      String[] words = commands.take().split("\t", -1);
      try {
        Output.print(child.execute(words));
      } catch (Exception e) {
        Output.print(Output.FAILED + Output.describe(e));
      }
    }
  }

  private void train(Path directory) throws Exception {
    System.setProperty("levee.native.dir", directory.resolve("native").toString());
    for (boolean broker : List.of(false, true)) {
      Settings trained =
          Settings.random(new SplittableRandom(0), broker)
              .with(Setting.ROCKSDB, broker || !Platform.hasLevelDb());
      String home = directory.resolve(trained.index() + broker).toString();
      for (String transactions : List.of("30", "0")) {
        execute("open", home, trained.toString(), home + "-archive");
        execute("read", "r" + transactions);
        execute("work", transactions);
        execute("close");
      }
    }
  }

  private String execute(String... words) throws Exception {
    String result = "";
    switch (words[0]) {
      case "open" ->
          open(Path.of(words[1]), Settings.parse(words[2]), words.length > 3 ? words[3] : "");
      case "read" -> read(words[1]);
      case "work" -> {
        AtomicInteger left = new AtomicInteger(Integer.parseInt(words[1]));
        start(writer -> work(writer, left));
        return join();
      }
      case "run" -> {
        join();
        running = true;
        start(writer -> run(writer, Long.parseLong(words[1])));
      }
      case "confirm" -> {
        new IdleClient((BrokerFrontEnd) frontEnd, words[2]).obtain(Confirmation.valueOf(words[1]));
        Child.halt();
      }
      case "deliver" -> {
        ((BrokerFrontEnd) frontEnd).tripwire.arm(Integer.parseInt(words[1]));
        running = true;
        start(writer -> run(writer, 0));
        Thread.sleep(DELIVERY_LIMIT.toMillis());
        throw Finding.STALLED.failure("Too few delayed messages arrived in " + DELIVERY_LIMIT);
      }
      case "pause" -> {
        return join();
      }
      case "commit" -> {
        writers.get(0).commit(List.of(words[1].split(" ", -1)));
        return join();
      }
      case "resolve", "drain" -> {
        start(
            words[0].equals("drain")
                ? Writer::drain
                : writer -> writer.complete(Prefix.Mode.COMMIT));
        return join();
      }
      case "limit" -> frontEnd.limitStoreUsage(Long.parseLong(words[1]));
      case "stopped" -> result = Boolean.toString(frontEnd.hasStopped());
      case "close" -> {
        dropWriters();
        frontEnd.close();
      }
      default -> result = Tools.execute(frontEnd, words);
    }
    return Output.DONE + result;
  }

  private void open(Path home, Settings chosen, String archive) throws Exception {
    // A store may age before it gets its archive, and has none to wake until then.
    settings = archive.isEmpty() ? chosen.with(Setting.ARCHIVE_WAKE_COMMITS, 0) : chosen;
    Optional<Path> directory = Optional.of(archive).filter(name -> !name.isEmpty()).map(Path::of);
    Output.embedded = !settings.is(Setting.BROKER);
    frontEnd =
        settings.is(Setting.BROKER)
            ? new BrokerFrontEnd(home, settings, directory)
            : new EmbeddedFrontEnd(home, settings, directory);
  }

  /** Even an incomplete read prints what it has found, and gives that to new writers. */
  private void read(String name) throws Exception {
    boolean written = !writers.isEmpty();
    dropWriters();
    Contents contents =
        settings.is(Setting.KAHADB) ? new Contents() : new Contents(frontEnd.store(), settings);
    // No power cut may undo what a read has found. A flush also waits for earlier commits.
    if (contents.arriving || (written && settings.is(Setting.BUFFERED_PERCENT))) {
      contents.attempt(frontEnd.store()::flush);
    }
    contents.attempt(() -> frontEnd.readQueues(contents));
    List<String> cells = contents.cells().stream().map(Prefix.Cell::toString).toList();
    for (int i = 0; i < cells.size(); i += CELLS_PER_ENTRY) {
      List<String> part = cells.subList(i, Math.min(cells.size(), i + CELLS_PER_ENTRY));
      Output.entry("store", name, Event.FOUND, String.join(" ", part));
    }
    for (int number = 0; number < settings.get(Setting.WRITERS); number++) {
      writers.add(new Writer(frontEnd, settings, number, name, contents));
    }
    contents.requireComplete();
  }

  private void work(Writer writer, AtomicInteger left) {
    while (!writer.hasStopped() && left.getAndDecrement() > 0) {
      step(writer);
    }
    if (writer.hasStopped()) {
      step(writer);
    }
  }

  /** Goes on after a failure, as a client would: a store that has stopped must refuse each try. */
  private void run(Writer writer, long pauseMillis) {
    while (running) {
      step(writer);
      long end = System.nanoTime() + 1_000_000 * (writer.hasStopped() ? PROBE_MILLIS : pauseMillis);
      while (running && System.nanoTime() < end) {
        LockSupport.parkNanos(Math.min(end - System.nanoTime(), 20_000_000));
      }
    }
  }

  private void step(Writer writer) {
    writer.step();
    int wake = settings.number(Setting.ARCHIVE_WAKE_COMMITS);
    if (wake > 0 && steps.incrementAndGet() % wake == 0 && !writer.hasStopped()) {
      try {
        frontEnd.store().awaitArchived(Duration.ZERO);
      } catch (StoreException | ReflectiveOperationException | InterruptedException e) {
        Output.print(Output.REFUSED + Output.describe(e));
      }
    }
  }

  private void start(Consumer<Writer> task) {
    writers.forEach(writer -> threads.add(new Thread(() -> task.accept(writer), "writer")));
    threads.forEach(Thread::start);
  }

  /** Waits for the writers, and returns a reply with their first failure. */
  private String join() throws InterruptedException {
    running = false;
    for (Thread thread : threads) {
      thread.join();
    }
    threads.clear();
    List<String> failures = writers.stream().flatMap(each -> each.takeFailure().stream()).toList();
    return failures.isEmpty() ? Output.DONE : Output.FAILED + failures.get(0);
  }

  private void dropWriters() throws InterruptedException {
    join();
    writers.forEach(Writer::disconnect);
    writers.clear();
  }
}
