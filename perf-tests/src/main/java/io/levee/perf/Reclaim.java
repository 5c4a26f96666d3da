package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Load;
import io.levee.perf.peer.Payload;
import io.levee.perf.work.StoredFiles;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Checks that disk use follows the live data. Nearly all messages are acknowledged, with scattered
 * survivors. The store must reclaim the space without a request to compact.
 */
@Command(
    name = "reclaim",
    description = "Measures disk use after all but a few scattered messages are consumed.")
final class Reclaim extends Scenario {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final long ALLOWANCE_BYTES = 64L << 20;
  private static final int ALLOWED_TIMES_LIVE = 3;
  private static final long STEP_NANOS = 1_000_000_000;

  @Option(names = "--messages", description = "Messages sent.", defaultValue = "1048576")
  private long messages;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(
      names = "--keep-one-in",
      description = "Leaves one message in this many unconsumed.",
      defaultValue = "1000")
  private int keepOneIn;

  @Option(names = "--depth", description = "Queue depth while sending.", defaultValue = "1000")
  private int depth;

  @Option(
      names = "--reopen",
      description = "Reclaims space only after the store is reopened, as after a crash.")
  private boolean reopen;

  @Option(
      names = "--within",
      description = "Seconds allowed for reclaiming the space.",
      defaultValue = "60")
  private int withinSeconds;

  @Override
  void measure(Workplace workplace) throws Exception {
    Path directory = workplace.fresh("store");
    StoreOptions untilReopened = StoreOptions.DEFAULT.withHousekeepingIntervalMillis(0);
    try (MessageStore store =
        LevelDbMessageStore.open(directory, reopen ? untilReopened : StoreOptions.DEFAULT)) {
      metric("disk_empty_store", StoredFiles.bytes(directory) / 1e6, "MB");
      metric("disk_most_while_working", sendAndTake(store, directory) / 1e6, "MB");
      if (!reopen) {
        watch(store, directory);
      }
    }
    if (reopen) {
      try (MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT)) {
        watch(store, directory);
      }
    }
  }

  /** Returns the peak disk use. */
  private long sendAndTake(MessageStore store, Path directory) throws IOException {
    long most = 0;
    Load load = new Load(store, QUEUE, new Payload(bodyBytes), 20);
    for (long number = 1; number <= messages + depth; number++) {
      if (number <= messages) {
        load.send();
      }
      long taken = number - depth;
      if (taken > 0 && taken % keepOneIn != 0) {
        load.acknowledge(taken);
      }
      if (number % 50_000 == 0) {
        most = Math.max(most, StoredFiles.bytes(directory));
      }
    }
    load.settle();
    return most;
  }

  private void watch(MessageStore store, Path directory) throws IOException, InterruptedException {
    DestinationInfo left = store.find(QUEUE).orElseThrow();
    print(
        "%,d messages sent, %,d (%,d bytes) left",
        messages, left.messageCount(), left.messageBytes());
    long allowed = ALLOWED_TIMES_LIVE * left.messageBytes() + ALLOWANCE_BYTES;
    long begin = System.nanoTime();
    double heldAfter = Double.NaN;
    long bytes = StoredFiles.bytes(directory);
    for (int second = 0; second <= withinSeconds; second++) {
      if (second <= 10 || second % 5 == 0) {
        print("  after %2d s: %,14d bytes on disk", second, bytes);
      }
      if (Double.isNaN(heldAfter) && bytes <= allowed) {
        heldAfter = (System.nanoTime() - begin) / 1e9;
      }
      TimeUnit.NANOSECONDS.sleep(begin + (second + 1) * STEP_NANOS - System.nanoTime());
      bytes = StoredFiles.bytes(directory);
    }
    metric("disk_within_bound_after", heldAfter, "s");
    atMost("disk_at_the_end", bytes / 1e6, allowed / 1e6, "MB");
  }
}
