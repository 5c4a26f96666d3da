package io.levee.perf.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.ForwardingEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.result.Stall;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.testkit.MemoryEngine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class StallWatchTest {

  /** A busy thread with a name and a method that can be told. */
  private static void spinUntil(CountDownLatch end) {
    while (end.getCount() > 0) {
      Thread.onSpinWait();
    }
  }

  @Test
  void aStallIsToldWithWhatWasDoneMeanwhile() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    Thread busy = new Thread(() -> spinUntil(end), "compactor");
    busy.start();
    List<Stall> stalls = stallsMeanwhile();
    end.countDown();
    busy.join();

    assertThat(stalls).hasSize(1);
    assertThat(stalls.get(0).millis()).isGreaterThan(100);
    assertThat(stalls.get(0).doing()).contains("compactor: ");
  }

  @Test
  void aStallIsToldThatHeldUpTheWatchAsWell() throws Exception {
    AtomicLong nanos = new AtomicLong();
    LongAdder progress = new LongAdder();
    progress.increment(); // before the watch has its first look
    StallWatch watch = new StallWatch(progress, () -> nanos.getAndSet(2_000_000_000L));

    assertThat(watch.found()).extracting(Stall::millis).containsExactly(2_000.0);
  }

  /** Nothing goes on for a while. */
  private static List<Stall> stallsMeanwhile() throws InterruptedException {
    StallWatch watch = new StallWatch(new LongAdder());
    long begin = System.nanoTime();
    Awaitility.await().until(() -> System.nanoTime() - begin > TimeUnit.MILLISECONDS.toNanos(400));
    return watch.found();
  }

  @Test
  void whoWaitsForClientsDoesNothing() throws Exception {
    ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    Thread acceptor = new Thread(() -> acceptUntilClosed(server), "acceptor");
    acceptor.start();

    List<Stall> stalls = stallsMeanwhile();
    server.close();
    acceptor.join();

    assertThat(stalls).hasSize(1).noneMatch(each -> each.doing().contains("acceptor"));
  }

  private static void acceptUntilClosed(ServerSocket server) {
    try {
      server.accept().close();
    } catch (IOException e) {
      // It was closed.
    }
  }

  @Test
  void aStallOfTheStoreIsToldWithWhatItsThreadDid() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    SlowEngine engine = new SlowEngine();
    try (MessageStore store = LevelDbMessageStore.open(engine, StoreOptions.DEFAULT)) {
      Destination queue = Destination.queue("orders");
      store.declare(queue);
      engine.writeUntil = end;
      StoreTransaction send = store.begin();
      send.enqueue(queue, Message.of(Bytes.EMPTY, Bytes.EMPTY));
      var sent = send.commitAsync(CommitDurability.SYNC);

      List<Stall> stalls = stallsMeanwhile();
      end.countDown();
      sent.join();

      assertThat(stalls).hasSize(1);
      assertThat(stalls.get(0).doing()).contains("levee-committer: ", "SlowEngine.write");
    }
  }

  /** Its writes keep a processor busy, as one in native code seems to while it waits for a disk. */
  private static final class SlowEngine extends ForwardingEngine {

    private volatile CountDownLatch writeUntil = new CountDownLatch(0);

    SlowEngine() {
      super(MemoryEngine.open());
    }

    @Override
    public void write(Batch batch, Durability durability) {
      spinUntil(writeUntil);
      super.write(batch, durability);
    }
  }
}
