package io.levee.perf;

import io.levee.leveldb.BackupInfo;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.perf.peer.Payload;
import io.levee.perf.sample.SampleStore;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.ProgressListener;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the longest synced commit while a large store is backed up to its own disk. */
@Command(name = "backup-pause", description = "Measures commit pauses during backups.")
final class BackupPause extends Scenario {

  private static final double LIMIT_MILLIS = 200;
  private static final Destination QUEUE = Destination.queue("backup-pause");

  @Option(names = "--messages", description = "Messages in the store.", defaultValue = "1000000")
  private long messages;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(names = "--writers", description = "Committing threads.", defaultValue = "4")
  private int writers;

  @Option(
      names = "--idle-seconds",
      description = "Length of the phase without a backup.",
      defaultValue = "10")
  private int idleSeconds;

  /** Store and destination, in the process that does only the backup. */
  @Option(names = "--back-up", arity = "2", hidden = true)
  private Path[] forked;

  @Override
  void measure(Workplace workplace) throws Exception {
    if (forked != null) {
      printCopied(StoreBackup.create(forked[0], forked[1], ProgressListener.NONE));
      return;
    }
    Path broker = workplace.fresh("broker");
    Path backup = workplace.fresh("backup");
    SampleStore.write(broker, new SampleStore.Shape(messages, bodyBytes, 4, 0, 1_000), n -> {});
    print("Synced commits of %d threads beside %,d stored messages:", writers, messages);
    try (LevelDbMessageStore store =
        LevelDbMessageStore.openExisting(BrokerLayout.storeIn(broker), StoreOptions.DEFAULT)) {
      store.declare(QUEUE);
      metric("no_backup_longest_commit", during(store, "no_backup", this::idle), "ms");
      judge(store, "other_process_full", () -> fork(broker, backup));
      judge(store, "other_process_incremental", () -> fork(broker, backup));
      DurableFiles.deleteTree(backup);
      judge(store, "own_process_full", () -> printCopied(store.backupTo(backup)));
      judge(store, "own_process_incremental", () -> printCopied(store.backupTo(backup)));
    }
  }

  private void judge(MessageStore store, String name, Callable<Void> backup) throws Exception {
    atMost(name + "_longest_commit", during(store, name, backup), LIMIT_MILLIS, "ms");
  }

  /** Returns the longest commit in milliseconds. */
  private double during(MessageStore store, String name, Callable<Void> work) throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    ExecutorService pool = Executors.newFixedThreadPool(writers);
    List<Future<Histogram>> results = new ArrayList<>();
    long begin = System.nanoTime();
    try {
      for (int writer = 0; writer < writers; writer++) {
        Bytes producer = Bytes.utf8(name + writer);
        results.add(pool.submit(() -> commit(store, producer, done)));
      }
      work.call();
    } finally {
      done.set(true);
      pool.shutdown();
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    Histogram nanos = new Histogram(3);
    for (Future<Histogram> result : results) {
      nanos.add(result.get());
    }
    metric(name + "_duration", seconds, "s");
    metric(name + "_rate", nanos.getTotalCount() / seconds, "commits/s");
    metric(name + "_p99", nanos.getValueAtPercentile(99) / 1e6, "ms");
    return nanos.getMaxValue() / 1e6;
  }

  /** Each commit sends a message and acknowledges the previous one. */
  private Histogram commit(MessageStore store, Bytes producer, AtomicBoolean done) {
    Payload payload = new Payload(bodyBytes);
    Histogram nanos = new Histogram(3);
    Position previous = null;
    for (long number = 1; !done.get(); number++) {
      long begin = System.nanoTime();
      StoreTransaction transaction = store.begin();
      transaction.enqueue(QUEUE, payload.message(producer, number));
      if (previous != null) {
        transaction.acknowledge(previous);
      }
      previous = transaction.commit().outcomes().get(0).position().orElseThrow();
      nanos.recordValue(System.nanoTime() - begin);
    }
    return nanos;
  }

  private Void idle() throws InterruptedException {
    Thread.sleep(idleSeconds * 1_000L);
    return null;
  }

  private Void fork(Path store, Path backup) throws IOException, InterruptedException {
    List<String> arguments =
        List.of("backup-pause", "--dir=" + directory(), "--back-up", "" + store, "" + backup);
    if (runInChild("256m", arguments) != 0) {
      throw new IOException("the backup's process failed");
    }
    return null;
  }

  private static Void printCopied(BackupInfo info) {
    print("Copied %,d of %,d bytes:", info.copiedBytes(), info.bytes());
    return null;
  }
}
