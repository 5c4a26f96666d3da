package io.levee.activemq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.testkit.FaultyEngine;
import io.levee.testkit.MemoryEngine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What a broker hears when the store refuses or fails. */
final class StoreGateTest {

  private static final Destination ORDERS = Destination.queue("orders");

  private final List<IOException> reported = new ArrayList<>();
  private final FaultyEngine engine = new FaultyEngine(MemoryEngine.open());

  @AutoClose
  private final StoreGate gate =
      new StoreGate(
          LevelDbMessageStore.open(engine, StoreOptions.DEFAULT.withDiskReserveBytes(0)),
          reported::add);

  @Test
  void aRefusalIsThrownWithItsReasonAndNotReported() {
    assertThatThrownBy(() -> gate.call(store -> store.purge(ORDERS)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("UNKNOWN_DESTINATION")
        .hasCauseInstanceOf(StoreException.class);
    assertThat(reported).isEmpty();
  }

  @Test
  void aFailureIsReportedToTheBrokerAndThrown() {
    engine.failBefore(1);
    assertThatThrownBy(() -> gate.call(store -> store.declare(ORDERS)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("restart the broker");
    assertThat(reported).hasSize(1);
    assertThatThrownBy(() -> gate.run(MessageStore::flush)).isInstanceOf(IOException.class);
    assertThat(gate.status().orElseThrow().failure()).isNotEmpty();
  }

  /** The broker's handler takes any word of space for a lack of it, which it ignores. */
  @Test
  void aFailureDoesNotSpeakOfSpace() {
    engine.failAfter(1);
    assertThatThrownBy(() -> gate.call(store -> store.declare(ORDERS)))
        .isInstanceOf(IOException.class);
    assertThat(reported.get(0).getMessage()).doesNotContain("space");
    assertThat(reported.get(0).getCause()).isNotInstanceOf(IOException.class);
  }

  @Test
  void aFailureCanBeSeenForAsLongAsTheStoreDoesNotOpenAgain() {
    engine.failBefore(1);
    assertThatThrownBy(() -> gate.call(store -> store.declare(ORDERS)))
        .isInstanceOf(IOException.class);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() ->
              gate.resume(() -> {
                throw new IOException("the disk is away");
              }))
          .hasMessage("the disk is away");
      assertThat(gate.metrics().orElseThrow().status().failure()).isNotEmpty();
    }

    gate.close();
    assertThat(gate.metrics()).isEmpty();
  }

  @Test
  void aStoreThatWasClosedIsNoFailure() {
    gate.close();
    assertThatThrownBy(() -> gate.run(MessageStore::flush)).isInstanceOf(IOException.class);
    assertThat(reported).isEmpty();
  }
}
