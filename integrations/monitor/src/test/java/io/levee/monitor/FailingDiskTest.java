package io.levee.monitor;

import static io.levee.monitor.Http.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.admin.MonitoredBroker.Phase;
import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The endpoint in front of a store whose disk hangs or fails. */
final class FailingDiskTest {

  private static final CompletableFuture<Void> WORKS = CompletableFuture.completedFuture(null);

  private final Http http = Http.onFreePort();
  private volatile CompletableFuture<Void> writes = WORKS;
  private volatile CompletableFuture<Void> freeSpaceQueries = WORKS;
  private MessageStore store;
  private Endpoint endpoint;

  @BeforeEach
  void open() throws IOException {
    Engine disk =
        new ForwardingEngine(MemoryEngine.open(new MemoryDisk())) {
          @Override
          public void write(Batch batch, Durability durability) {
            writes.join();
            super.write(batch, durability);
          }

          @Override
          public long usableDiskBytes() {
            freeSpaceQueries.join();
            return super.usableDiskBytes();
          }
        };
    store = LevelDbMessageStore.open(disk, StoreOptions.DEFAULT);
    endpoint = new Endpoint(new InetSocketAddress(InetAddress.getLoopbackAddress(), http.port()));
    endpoint.watch(new StubBroker(Phase.ACTIVE, Optional.of(store)));
    await().until(http::probes, List.of(200, 200, 200)::equals);
  }

  @AfterEach
  void close() {
    writes.complete(null);
    freeSpaceQueries.complete(null);
    endpoint.close();
    store.close();
  }

  @Test
  @Tag("slow")
  void hangingWriteMakesTheBrokerUnreadyButLeavesItLive() {
    writes = new CompletableFuture<>();
    CompletableFuture<Void> commit =
        CompletableFuture.runAsync(() -> store.declare(Destination.queue("orders")));

    await().until(http::probes, List.of(200, 503, 200)::equals);
    await()
        .untilAsserted(() ->
            assertThat(http.get("/ready").body()).startsWith("The store has made no progress for"));
    await().until(http::metrics, all -> all.contains("levee_stalled{cause=\"slow_write\"} 1.0"));

    writes.complete(null);
    commit.join();
    await().until(http::probes, List.of(200, 200, 200)::equals);
  }

  @Test
  @Tag("slow")
  void answersWhileTheStoresOwnMetricsHang() {
    freeSpaceQueries = new CompletableFuture<>();

    await().until(http::probes, List.of(200, 503, 200)::equals);
    await()
        .untilAsserted(
            () -> assertThat(http.metrics()).contains("levee_live 1.0", "levee_ready 0.0"));
  }

  @Test
  void failedStoreFailsEveryProbe() {
    writes = CompletableFuture.failedFuture(new IOException("bad\nsector"));
    assertThatThrownBy(() -> store.declare(Destination.queue("orders")))
        .isInstanceOf(StoreException.class);

    await().until(http::probes, List.of(503, 503, 503)::equals);
    await()
        .untilAsserted(() ->
            assertThat(http.get("/live").body())
                .startsWith("The store has failed")
                .hasLineCount(1));
    await()
        .untilAsserted(
            () -> assertThat(http.metrics()).contains("levee_failed 1.0", "levee_live 0.0"));
  }
}
