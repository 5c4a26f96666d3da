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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class StallWatchTest {

  /** Keeps a thread busy in one frame, because a sample holds only the innermost three. */
  private static final class Spinner {
    private volatile boolean spinning;
    private volatile boolean ended;

    void spin() {
      while (!ended) {
        spinning = true;
      }
    }

    List<Stall> sampleAndEnd() throws InterruptedException {
      try {
        Awaitility.await().until(() -> spinning);
        return stallsMeanwhile();
      } finally {
        ended = true;
      }
    }
  }

  @Test
  void aStallIsToldWithWhatWasDoneMeanwhile() throws Exception {
    Spinner spinner = new Spinner();
    Thread busy = new Thread(spinner::spin, "compactor");
    busy.start();
    List<Stall> stalls = spinner.sampleAndEnd();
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

  /** Returns the stalls of a watch that has sampled the threads during a stall. */
  private static List<Stall> stallsMeanwhile() throws InterruptedException {
    AtomicLong seconds = new AtomicLong();
    StallWatch watch =
        new StallWatch(new LongAdder(), () -> TimeUnit.SECONDS.toNanos(seconds.getAndIncrement()));
    // The watch reads the clock when it starts, and before each sample.
    Awaitility.await().until(() -> seconds.get() > 2);
    return watch.found();
  }

  /** Waits until the innermost frame of {@code thread} is a method with that prefix. */
  private static void awaitCall(Thread thread, String prefix) {
    Awaitility.await()
        .until(() ->
            Stream.of(thread.getStackTrace())
                .limit(1)
                .anyMatch(call -> call.getMethodName().startsWith(prefix)));
  }

  @Test
  void whoWaitsForClientsDoesNothing() throws Exception {
    ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    Thread acceptor = new Thread(() -> acceptUntilClosed(server), "acceptor");
    acceptor.start();
    awaitCall(acceptor, "accept");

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
    Spinner spinner = new Spinner();
    SlowEngine engine = new SlowEngine();
    try (MessageStore store = LevelDbMessageStore.open(engine, StoreOptions.DEFAULT)) {
      Destination queue = Destination.queue("orders");
      store.declare(queue);
      engine.spinner = spinner;
      StoreTransaction send = store.begin();
      send.enqueue(queue, Message.of(Bytes.EMPTY, Bytes.EMPTY));
      var sent = send.commitAsync(CommitDurability.SYNC);

      List<Stall> stalls = spinner.sampleAndEnd();
      sent.join();

      assertThat(stalls).hasSize(1);
      assertThat(stalls.get(0).doing()).contains("levee-committer: ", "SlowEngine.write");
    }
  }

  /** Its writes spin, because a thread that waits for the disk in native code also looks busy. */
  private static final class SlowEngine extends ForwardingEngine {

    private volatile Spinner spinner; // null while writes are fast

    SlowEngine() {
      super(MemoryEngine.open());
    }

    @Override
    public void write(Batch batch, Durability durability) {
      if (spinner != null) {
        spinner.spin();
      }
      super.write(batch, durability);
    }
  }
}
