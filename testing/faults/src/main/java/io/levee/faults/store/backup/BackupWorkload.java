package io.levee.faults.store.backup;

import io.levee.faults.store.child.ChildOutput;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.StoreSettings;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * The child process of {@link BackupCampaign}. Transaction n of a writer sends message n to each of
 * its queues, acknowledges the message that leaves each queue's window, and notes n in a
 * collection. So n alone determines what a consistent store holds.
 *
 * <p>Each line of the input is a directory, which it backs up into before it prints {@code DONE}.
 */
final class BackupWorkload {

  /** The odd ones use XA. */
  static final int WRITERS = 4;

  /** A short queue, whose segments are soon reused, and a backlog that changes slowly. */
  static final List<Integer> WINDOWS = List.of(20, 1_500);

  static final String PROGRESS = "progress";
  static final String PREPARED = "prepared";
  static final String COMMITTED = "committed";

  private BackupWorkload() {}

  public static void main(String[] args) throws IOException {
    ChildOutput.install();
    LevelDbMessageStore store =
        LevelDbMessageStore.open(Path.of(args[0]), StoreSettings.parse(args[1]).options());
    store.collections().declare(PROGRESS);
    for (int writer = 0; writer < WRITERS; writer++) {
      for (int window : WINDOWS) {
        store.declare(queue(writer, window));
      }
      int number = writer;
      new Thread(() -> write(store, number), "writer-" + writer).start();
    }
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      store.backupTo(Path.of(line));
      ChildOutput.print(Event.Type.DONE);
    }
    Runtime.getRuntime().halt(0);
  }

  static Destination queue(int writer, int window) {
    return Destination.queue(writer + "-" + window);
  }

  static Bytes text(long number) {
    return Bytes.utf8(Long.toString(number));
  }

  static BranchId branch(int writer, long number) {
    return new BranchId(1, text(number), text(writer));
  }

  /** Stored in the index, in the log, or in chunks, depending on its size. */
  static Bytes body(int writer, long number) {
    SplittableRandom random = new SplittableRandom(number * WRITERS + writer);
    byte[] body = new byte[random.nextInt(500) == 0 ? 300_000 : 5_000 >> random.nextInt(7)];
    random.nextBytes(body);
    return Bytes.wrap(body);
  }

  private static void write(MessageStore store, int writer) {
    List<Deque<Position>> queued = new ArrayList<>();
    WINDOWS.forEach(window -> queued.add(new ArrayDeque<>()));
    for (long number = 1; ; number++) {
      StoreTransaction transaction = store.begin();
      for (int window : WINDOWS) {
        transaction.enqueue(queue(writer, window), Message.of(text(number), body(writer, number)));
      }
      for (int i = 0; i < WINDOWS.size(); i++) {
        if (number > WINDOWS.get(i)) {
          transaction.acknowledge(queued.get(i).remove());
        }
      }
      transaction.put(PROGRESS, text(writer), text(number));
      Receipt receipt =
          writer % 2 == 0 ? transaction.commit() : commitXa(store, transaction, writer, number);
      ChildOutput.print(Event.Type.CONFIRMED, writer + " " + number + " " + COMMITTED);
      for (int i = 0; i < WINDOWS.size(); i++) {
        queued.get(i).add(receipt.outcomes().get(i).position().orElseThrow());
      }
    }
  }

  /** Now and then a branch stays in doubt for long, so that it is as a backup begins. */
  private static Receipt commitXa(
      MessageStore store, StoreTransaction transaction, int writer, long number) {
    store.dtx().prepare(branch(writer, number), transaction);
    ChildOutput.print(Event.Type.CONFIRMED, writer + " " + number + " " + PREPARED);
    if (writer == 1 && number % 50 == 0) {
      LockSupport.parkNanos(1_000_000_000);
    }
    return store.dtx().commit(branch(writer, number));
  }
}
