package io.levee.faults.store.child;

import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The child process that meets the fault. It opens a store, reads it and commits transactions.
 * Arguments: directory, {@link StoreSettings}, {@link Workload}. It stops at the end of its input.
 */
public final class WorkloadMain {

  private final AtomicBoolean failed = new AtomicBoolean();
  private final Thread inputReader = new Thread(WorkloadMain::awaitEndOfInput, "input");
  private final MessageStore store;
  private final Workload workload;

  private WorkloadMain(MessageStore store, Workload workload) {
    this.store = store;
    this.workload = workload;
  }

  public static void main(String[] args) throws InterruptedException {
    ChildOutput.install();
    Optional<MessageStore> store = ChildStore.open(Path.of(args[0]), StoreSettings.parse(args[1]));
    if (store.isPresent()) {
      new WorkloadMain(store.get(), Workload.parse(args[2])).run();
    }
    System.exit(0);
  }

  private void run() throws InterruptedException {
    inputReader.start();
    Map<String, Position> stored = StoreReader.read(store);
    if (workload.transactions() > 0 && ChildStore.declare(store)) {
      write(stored);
    }
    if (failed.get()) {
      requireFailStop();
    }
    ChildOutput.print(Event.Type.IDLE);
    if (!workload.close()) {
      inputReader.join();
    }
    ChildStore.close(store);
  }

  private void write(Map<String, Position> stored) throws InterruptedException {
    List<QueueWriter> writers = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (int number = 0; number < Workload.WRITERS; number++) {
      QueueWriter writer = new QueueWriter(store, number, workload, stored);
      writers.add(writer);
      threads.add(new Thread(() -> commitAll(writer), "writer-" + number));
    }
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    // A synced commit that runs alone, so the oracle knows what the log's last record holds.
    if (!failed.get() && !writers.get(0).commitNext(CommitDurability.SYNC)) {
      failed.set(true);
    }
  }

  private void commitAll(QueueWriter writer) {
    for (int i = 0; i < workload.transactions() && inputReader.isAlive(); i++) {
      if (!writer.commitNext()) {
        failed.set(true);
        return;
      }
    }
  }

  private void requireFailStop() {
    QueueWriter probe = new QueueWriter(store, Workload.WRITERS, workload, Map.of());
    if (probe.commitNext(CommitDurability.BUFFERED)) {
      ChildOutput.print(Event.Type.ERROR, "the store did not stop after a failed commit");
    }
  }

  private static void awaitEndOfInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
