package io.levee.leveldb.xa;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.testkit.contract.Commits.prepare;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the two phases of a branch write: a body once, and not at all when it is stored already. */
final class BranchLogTest {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("tx"), Bytes.EMPTY);
  private static final int BODY_BYTES = 1 << 20;
  private static final long FEW_BYTES = 1 << 10;

  @TempDir private Path directory;

  private static Bytes body() {
    byte[] bytes = new byte[BODY_BYTES];
    new Random(1).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  /** The bytes that a session appends to the commit log. */
  private long logged(Consumer<MessageStore> session) {
    AtomicLong bytes = new AtomicLong();
    Engine measured =
        new ForwardingEngine(LevelDbEngine.open(directory, NO_UPKEEP.engineOptions()).engine()) {
          @Override
          public void write(Batch batch, Durability durability) {
            bytes.addAndGet(batch.sizeBytes());
            super.write(batch, durability);
          }
        };
    try (MessageStore store = LevelDbMessageStore.open(measured, NO_UPKEEP)) {
      session.accept(store);
    }
    try (Engine closed = LevelDbEngine.open(directory, NO_UPKEEP.engineOptions()).engine()) {
      assertThat(StoreCheck.faults(closed)).isEmpty();
    }
    return bytes.get();
  }

  private static StoreTransaction sending(MessageStore store) {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(QUEUE, Message.of(Bytes.utf8("header"), body()));
    return transaction;
  }

  private Position storeOne() {
    Position[] stored = new Position[1];
    logged(store -> {
      store.declare(QUEUE);
      stored[0] = sending(store).commit().outcomes().get(0).position().orElseThrow();
    });
    return stored[0];
  }

  private static void prepareTaking(MessageStore store, Position position) {
    prepare(store, BRANCH, tx -> tx.acknowledge(position));
  }

  @Test
  void takingALargeMessageWritesLittle() {
    Position stored = storeOne();

    long bytes =
        logged(store -> {
          prepareTaking(store, stored);
          store.dtx().commit(BRANCH);
          assertThat(store.read(stored)).isEmpty();
        });

    assertThat(bytes).isBetween(1L, FEW_BYTES);
  }

  @Test
  void givingALargeMessageBackWritesLittle() {
    Position stored = storeOne();

    long bytes =
        logged(store -> {
          prepareTaking(store, stored);
          store.dtx().rollback(BRANCH);
          assertThat(store.read(stored)).isPresent();
        });

    assertThat(bytes).isBetween(1L, FEW_BYTES);
  }

  @Test
  void storingALargeBodyWritesItOnce() {
    storeOne();

    long bytes =
        logged(store -> {
          store.dtx().prepare(BRANCH, sending(store));
          store.dtx().commit(BRANCH);
          assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(2);
        });

    assertThat(bytes).isBetween((long) BODY_BYTES, BODY_BYTES + FEW_BYTES);
  }
}
