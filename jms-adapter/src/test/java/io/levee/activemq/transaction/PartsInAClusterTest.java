package io.levee.activemq.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.access.RemovalLocks;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.schema.BranchParts;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.apache.activemq.command.MessageId;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a cluster commits a transaction in parts. */
final class PartsInAClusterTest {

  private static final int SENDS = 10_000;
  private static final String PARTS_BEGUN = "the parts were begun";
  private static final BranchId BRANCH =
      new BranchId(1, Bytes.utf8("global"), Bytes.utf8("branch"));

  private record Orders(Destination storeDestination) implements SendTarget {
    @Override
    public boolean skipsWrites() {
      return false;
    }

    @Override
    public void beforeStoring() {}
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHugeTransactionBeginsParts(boolean twoPhase) {
    assertThatThrownBy(() -> endHugeTransaction(twoPhase)).hasMessage(PARTS_BEGUN);
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,true"})
  void manyAcknowledgementsCommitInPartsUnlessTheDiskIsFull(
      boolean full, boolean twoPhase, @TempDir Path directory) {
    Destination queue = Destination.queue("orders");
    Receipt sent;
    try (MessageStore store = LevelDbMessageStore.open(directory, withReserve(0))) {
      store.declare(queue);
      StoreTransaction sends = store.begin();
      for (int i = 0; i < 33_000; i++) {
        sends.enqueue(queue, Message.of(Bytes.EMPTY, Bytes.EMPTY));
      }
      sent = sends.commit();
    }
    long tooMuch = directory.toFile().getUsableSpace() * 4 / 3; // the floor is half of it
    try (MessageStore store =
        LevelDbMessageStore.open(directory, withReserve(full ? tooMuch : 0))) {
      BrokerTransaction transaction = transactionOn(store);
      SendTarget orders = new Orders(queue);
      sent.outcomes().forEach(each -> transaction.remove(orders, each.position().orElseThrow()));

      end(transaction, twoPhase);

      assertThat(transaction.hasParts()).isEqualTo(!full);
      if (twoPhase) {
        store.dtx().commit(BRANCH, _ -> {});
        BranchParts.recover(store);
      }
      assertThat(store.find(queue).orElseThrow().messageCount()).isZero();
    }
  }

  private static StoreOptions withReserve(long bytes) {
    return StoreOptions.DEFAULT.withDiskReserveBytes(bytes);
  }

  private static BrokerTransaction transactionOn(MessageStore store) {
    TransactionLimits limits = new TransactionLimits(Long.MAX_VALUE, Long.MAX_VALUE, true, () -> 0);
    return new BrokerTransaction(
        null, store, new RemovalLocks(), limits, new LongAdder(), new LongAdder());
  }

  /** The sends share one header, so they count as the whole heap without filling it. */
  private static void endHugeTransaction(boolean twoPhase) {
    Bytes header = Bytes.wrap(new byte[(int) (Runtime.getRuntime().maxMemory() / SENDS)]);
    Message message = new Message(header, new Content(1, 0, 1), Optional.empty(), 0, 0);
    BrokerTransaction transaction = transactionOn(stubStore());
    SendTarget orders = new Orders(Destination.queue("orders"));
    for (int i = 0; i < SENDS; i++) {
      transaction.add(orders, new MessageId("producer:1:1", i), message, outcome -> {});
    }
    end(transaction, twoPhase);
  }

  private static void end(BrokerTransaction transaction, boolean twoPhase) {
    if (twoPhase) {
      transaction.prepare(BRANCH, Optional.empty());
    } else {
      transaction.commit(CommitDurability.SYNC);
    }
  }

  /** Ends the transaction at its first look at the collection of the parts. */
  private static MessageStore stubStore() {
    return (MessageStore)
        Proxy.newProxyInstance(
            MessageStore.class.getClassLoader(),
            new Class<?>[] {MessageStore.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "writeContents" -> List.of();
                  case "discardAll" -> null;
                  case "collections" -> throw new IllegalStateException(PARTS_BEGUN);
                  default -> throw new AssertionError("Unexpected call of " + method);
                });
  }
}
