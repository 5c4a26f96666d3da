package io.levee.ratis.admin;

import static io.levee.ratis.TestReplicas.LIMIT;
import static org.awaitility.Awaitility.await;

import io.levee.ratis.TestReplicas;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** Sends to whichever node leads. Until it is closed, no other thread may wait for a leader. */
final class BackgroundSender implements AutoCloseable {

  private final Queue<String> confirmed = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> done;
  private volatile boolean closed;

  BackgroundSender(TestReplicas cluster) {
    done = CompletableFuture.runAsync(() -> send(cluster), task -> new Thread(task).start());
  }

  private void send(TestReplicas cluster) {
    String prefix = UUID.randomUUID() + " ";
    for (int number = 0; !closed; number++) {
      try {
        Orders.send(cluster, prefix + number);
        confirmed.add(prefix + number);
      } catch (StoreException e) {
        if (e.code() != Code.TAKEN_OVER && e.code() != Code.STORE_CLOSED) {
          throw e;
        }
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  /** Waits until a send that began after this call is confirmed. */
  void awaitProgress() {
    int before = confirmed.size();
    await().atMost(LIMIT).until(() -> confirmed.size() > before + 1 || done.isDone());
    done.getNow(null);
  }

  List<String> confirmed() {
    return List.copyOf(confirmed);
  }

  @Override
  public void close() {
    closed = true;
    done.join();
  }
}
