package io.levee.leveldb.xa;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.key.KeyFamily;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.testkit.contract.Commits;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The second phase reads a prepared message only if the bounded cache does not have it. */
final class PreparedCacheTest {

  private static final Destination QUEUE = Destination.queue("orders");

  private final AtomicInteger reads = new AtomicInteger();
  @AutoClose private MessageStore store;

  @BeforeEach
  void open(@TempDir Path directory) {
    Engine counting =
        new ForwardingEngine(LevelDbEngine.open(directory, NO_UPKEEP.engineOptions()).engine()) {
          @Override
          public Optional<byte[]> get(byte[] key) {
            if (key[0] == KeyFamily.PREPARED.tag()) {
              reads.incrementAndGet();
            }
            return super.get(key);
          }
        };
    store = LevelDbMessageStore.open(counting, NO_UPKEEP);
    store.declare(QUEUE);
  }

  @Test
  void onlyBranchesBeyondTheNewest128AreRead() {
    for (int number = 0; number < 130; number++) {
      prepare(number, "header " + number);
    }
    for (int number = 0; number < 130; number++) {
      assertThat(commit(number)).isEqualTo("header " + number);
    }

    assertThat(reads).hasValue(2);
  }

  @Test
  void aLargeBranchIsNotCached() {
    String header = "h".repeat(10_000);
    prepare(1, header);

    assertThat(commit(1)).isEqualTo(header);
    assertThat(reads).hasValue(1);
  }

  private void prepare(int number, String header) {
    Commits.prepare(
        store,
        branch(number),
        tx -> tx.enqueue(QUEUE, Message.of(Bytes.utf8(header), Bytes.utf8("body"))));
  }

  private String commit(int number) {
    Position stored = store.dtx().commit(branch(number)).outcomes().get(0).position().orElseThrow();
    return store.read(stored).orElseThrow().header().toUtf8();
  }

  private static BranchId branch(int number) {
    return new BranchId(1, Bytes.utf8("tx" + number), Bytes.EMPTY);
  }
}
