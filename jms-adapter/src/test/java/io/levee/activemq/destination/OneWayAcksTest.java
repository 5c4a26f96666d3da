package io.levee.activemq.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.access.StoreGate;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.testkit.FaultyEngine;
import io.levee.testkit.MemoryEngine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What becomes of acknowledgements that nobody waits for when the store cannot write them. */
final class OneWayAcksTest {

  private static final Destination ORDERS = Destination.queue("orders");

  /** One that others fill, and give free again. */
  private static final class Disk extends ForwardingEngine {
    private volatile boolean full;

    Disk(Engine engine) {
      super(engine);
    }

    @Override
    public long usableDiskBytes() {
      return full ? 0 : Long.MAX_VALUE;
    }
  }

  private final List<IOException> reported = new ArrayList<>();
  private final FaultyEngine engine = new FaultyEngine(MemoryEngine.open());
  private final Disk disk = new Disk(engine);

  @AutoClose
  private final StoreGate gate =
      new StoreGate(
          LevelDbMessageStore.open(disk, StoreOptions.DEFAULT.withDiskReserveBytes(1_000)),
          reported::add);

  private final CommitsInFlight inFlight = new CommitsInFlight(gate);
  private final OneWayAcks acknowledgements = new OneWayAcks(gate, inFlight);
  private final List<Position> stored = new ArrayList<>();

  @BeforeEach
  void store() throws IOException {
    gate.call(store -> store.declare(ORDERS));
    for (int number = 0; number < 3; number++) {
      StoreTransaction transaction = gate.call(store -> store.begin());
      transaction.enqueue(ORDERS, Message.of(Bytes.EMPTY, Bytes.utf8("m" + number)));
      stored.add(transaction.commit().outcomes().get(0).position().orElseThrow());
    }
  }

  private void take(int number) throws IOException {
    acknowledgements.take(tx -> tx.acknowledge(stored.get(number)));
  }

  private long left() throws IOException {
    return inFlight.call(store -> store.find(ORDERS).orElseThrow().messageCount());
  }

  @Test
  void whatAFullDiskDidNotTakeIsWrittenWithTheNextOne() throws IOException {
    disk.full = true;
    take(0);
    assertThat(left()).isEqualTo(3);
    assertThatThrownBy(() -> take(1))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("DISK_FULL");

    disk.full = false;
    take(2);

    assertThat(left()).isEqualTo(1);
    Optional<StoredMessage> refused = gate.call(store -> store.read(stored.get(1)));
    assertThat(refused).isPresent();
    assertThat(reported).isEmpty();
  }

  @Test
  void whatAFullDiskDidNotTakeIsWrittenAlsoWithoutANextOne() throws IOException {
    disk.full = true;
    take(0);
    assertThat(left()).isEqualTo(3);
    acknowledgements.retryPostponed();
    assertThat(left()).isEqualTo(3);

    disk.full = false;
    acknowledgements.retryPostponed();

    assertThat(left()).isEqualTo(2);
  }

  @Test
  void whatABranchHoldsKeepsNoOtherMessageThatTheBrokerDrops() throws IOException {
    BranchId branch = new BranchId(1, Bytes.utf8("g"), Bytes.utf8("b"));
    gate.run(store -> {
      StoreTransaction work = store.begin();
      work.acknowledge(stored.get(1));
      store.dtx().prepare(branch, work);
    });
    List<Position> held = new ArrayList<>();
    DroppedMessages dropped = new DroppedMessages(acknowledgements, held::add);
    for (Position position : stored) {
      dropped.add(position);
    }
    dropped.write();

    assertThat(left()).isEqualTo(1);
    assertThat(held).containsExactly(stored.get(1));
    gate.run(store -> store.dtx().rollback(branch));
    Optional<StoredMessage> back = gate.call(store -> store.read(stored.get(1)));
    assertThat(back).isPresent();
  }

  @Test
  void whatTheBrokerDropsIsTakenSoonThoughNobodyAsks() throws IOException {
    new DroppedMessages(acknowledgements, held -> {}).add(stored.get(0));
    await().untilAsserted(() -> assertThat(left()).isEqualTo(2));
  }

  @Test
  void whatTheBrokerDropsWhileTheDiskIsFullGoesLater() throws IOException {
    disk.full = true;
    DroppedMessages dropped = new DroppedMessages(acknowledgements, held -> {});
    for (Position position : stored) {
      dropped.add(position);
      dropped.write();
    }
    assertThat(left()).isEqualTo(3);

    disk.full = false;
    acknowledgements.retryPostponed();
    assertThat(left()).isZero();
  }

  @Test
  void aStoreThatFailsIsReportedByTheNextOne() throws IOException {
    engine.failBefore(1);
    take(0);
    assertThatThrownBy(this::left).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> take(1)).isInstanceOf(IOException.class);
    assertThat(reported).isNotEmpty();
  }
}
