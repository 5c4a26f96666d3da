package io.levee.faults.store.crash;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.StoreProcess;
import io.levee.faults.store.StoreUnderTest;
import io.levee.faults.store.Verdicts;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Aims a fault at the inside of an open. A new JVM spends most of an open loading classes, so a
 * random delay would rarely hit recovery. This class counts file changes instead.
 */
final class OpenWatcher {

  interface Fault {
    void inject(StoreProcess child) throws IOException, InterruptedException;
  }

  private static final int MAX_JITTER_NANOS = 300_000;
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /** Changes that precede recovery. */
  private static final Pattern IGNORED = Pattern.compile("levee\\.(lock|native|epoch).*");

  /** How many changes an open makes. A miss corrects the estimate, and a hit raises it. */
  private final AtomicInteger expectedChanges = new AtomicInteger(16);

  /**
   * Starts a process that only opens the store, injects the fault and finishes the process.
   *
   * @return whether the fault came after the open's first file change and before its return
   */
  boolean interruptOpen(StoreUnderTest store, SplittableRandom random, Fault fault)
      throws IOException, InterruptedException, BadRoundException {
    int target = 1 + (int) (random.nextDouble() * expectedChanges.get());
    Path directory = Files.createDirectories(store.directory());
    int changes;
    try (WatchService watcher = directory.getFileSystem().newWatchService()) {
      directory.register(
          watcher,
          StandardWatchEventKinds.ENTRY_CREATE,
          StandardWatchEventKinds.ENTRY_DELETE,
          StandardWatchEventKinds.ENTRY_MODIFY);
      StoreProcess child = store.start(Workload.openOnly());
      changes = awaitChanges(watcher, child, target);
      if (changes < target && !child.await(Event.Type.OPENED, 1)) {
        store.finishHealthy(); // throws with the reason why the process ended
      }
      LockSupport.parkNanos(random.nextInt(MAX_JITTER_NANOS));
      fault.inject(child);
    }
    List<Event> events = store.finish();
    Verdicts.requireHealthy(events);
    store.record(events);

    boolean inside = !Event.any(events, Event.Type.OPENED);
    expectedChanges.updateAndGet(
        expected ->
            inside ? expected + 1 + expected / 16 : Math.max(2, (expected + changes) / 2 - 1));
    return inside;
  }

  private static int awaitChanges(WatchService watcher, StoreProcess child, int target)
      throws InterruptedException {
    long start = System.nanoTime();
    int changes = 0;
    while (changes < target
        && child.count(Event.Type.OPENED) == 0
        && !child.hasEnded()
        && System.nanoTime() - start < MAX_WAIT.toNanos()) {
      WatchKey key = watcher.poll(5, TimeUnit.MILLISECONDS);
      if (key != null) {
        for (WatchEvent<?> event : key.pollEvents()) {
          changes += IGNORED.matcher(String.valueOf(event.context())).matches() ? 0 : event.count();
        }
        key.reset();
      }
    }
    return changes;
  }
}
