package io.levee.faults.embedded;

import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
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

  /** Ends the store's process. */
  interface Crash {
    void inject(StoreChild child) throws Exception;
  }

  static final OpenWatcher RECOVERIES = new OpenWatcher();
  static final OpenWatcher MIGRATIONS = new OpenWatcher();

  private static final int MAX_JITTER_NANOS = 300_000;

  /** Changes that precede recovery. */
  private static final Pattern IGNORED = Pattern.compile("levee\\.(lock|native|epoch).*");

  /** How many changes an open makes. A miss corrects the estimate, and a hit raises it. */
  private final AtomicInteger expectedChanges = new AtomicInteger(16);

  private OpenWatcher() {}

  /** Returns whether the crash came after the open's first file change and before its return. */
  boolean interrupt(Embedded store, SplittableRandom random, Crash crash) throws Exception {
    store.stop();
    int target = 1 + (int) (random.nextDouble() * expectedChanges.get());
    Path directory = Files.createDirectories(store.settings.store(store.home));
    StoreChild child = store.launch(List.of(), false);
    int changes = 0;
    try (WatchService watcher = directory.getFileSystem().newWatchService()) {
      directory.register(
          watcher,
          StandardWatchEventKinds.ENTRY_CREATE,
          StandardWatchEventKinds.ENTRY_DELETE,
          StandardWatchEventKinds.ENTRY_MODIFY);
      store.beginOpen(child);
      for (long start = System.nanoTime(); changes < target && !child.hasReplied(); ) {
        Finding.STALLED.unless(
            System.nanoTime() - start < Run.LIMIT.toNanos(), "The store does not open");
        WatchKey key = watcher.poll(5, TimeUnit.MILLISECONDS);
        if (key != null) {
          for (WatchEvent<?> event : key.pollEvents()) {
            changes +=
                IGNORED.matcher(String.valueOf(event.context())).matches() ? 0 : event.count();
          }
          key.reset();
        }
      }
      LockSupport.parkNanos(random.nextInt(MAX_JITTER_NANOS));
      child.process().requireAlive();
      crash.inject(child);
    }
    StoreChild.Reply opened = child.reply(Run.LIMIT);
    Finding.FAILED.unless(
        opened.status() != StoreChild.Status.FAILED, "a start without damage: " + opened.text());
    int seen = changes;
    expectedChanges.updateAndGet(expected ->
        opened.isDone() ? Math.max(2, (expected + seen) / 2 - 1) : expected + 1 + expected / 16);
    return !opened.isDone();
  }
}
