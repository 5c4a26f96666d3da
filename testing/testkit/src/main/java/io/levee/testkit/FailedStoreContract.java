package io.levee.testkit;

import static io.levee.store.CommitDurability.SYNC;
import static io.levee.store.StoreException.Code.STORE_FAILED;
import static io.levee.testkit.contract.StoreContractCase.ORDERS;
import static io.levee.testkit.contract.StoreContractCase.message;
import static io.levee.testkit.contract.StoreContractCase.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.levee.store.Bytes;
import io.levee.store.ContentWriter;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.contract.EveryCall;
import io.levee.testkit.contract.StoreContractCase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a store stops after a write with an unknown outcome, and refuses calls until it is
 * reopened.
 */
public abstract class FailedStoreContract {

  private CrashableFixture crashable;

  /** A field and not the superclass, so that its members do not become API. */
  private final StoreContractCase test =
      new StoreContractCase() {
        @Override
        public StoreFixture newFixture() {
          return crashable;
        }
      };

  /** Returns a new fixture without stored data. */
  protected abstract CrashableFixture newCrashableFixture();

  static Stream<Arguments> outcomes() {
    return Stream.of(argumentSet("not applied", false), argumentSet("applied", true));
  }

  @BeforeEach
  void openStore() {
    crashable = newCrashableFixture();
    test.openStore();
    test.store.declare(ORDERS);
  }

  @AfterEach
  void closeStore() {
    test.closeStore();
  }

  @ParameterizedTest
  @MethodSource("outcomes")
  void everyCallButCloseIsRefused(boolean applied) {
    StoreTransaction failing = EveryCall.storing(test.store, ORDERS);
    StoreTransaction first = EveryCall.storing(test.store, ORDERS);
    StoreTransaction second = EveryCall.storing(test.store, ORDERS);
    ContentWriter writer = test.store.newContent();
    crashable.failNextWrite(applied);

    assertThat(refusal(failing::commit)).isEqualTo(STORE_FAILED);

    assertThat(STORE_FAILED.category()).isEqualTo(Category.FATAL);
    EveryCall.of(test.store, first, second, writer)
        .forEach((name, call) -> assertThat(refusal(call)).as(name).isEqualTo(STORE_FAILED));
    assertThat(test.store.status().failure()).isNotEmpty();
    assertThat(test.store.metrics().status()).isEqualTo(test.store.status());
  }

  @ParameterizedTest
  @MethodSource("outcomes")
  void openingAgainDecidesFromDisk(boolean applied) {
    Position kept = test.put(ORDERS, "kept");
    StoreTransaction failing = test.store.begin();
    failing.acknowledge(kept);
    failing.enqueue(ORDERS, message("new"));
    crashable.failNextWrite(applied);
    assertThat(refusal(failing::commit)).isEqualTo(STORE_FAILED);

    test.reopen();

    assertThat(test.bodies(ORDERS)).containsExactly(applied ? "new" : "kept");
    assertThat(test.info(ORDERS).messageCount()).isEqualTo(1);
    assertThat(test.store.status().failure()).isEmpty();
    assertThat(test.put(ORDERS, "after").sequence()).isEqualTo(applied ? 3 : 2);
  }

  @ParameterizedTest
  @MethodSource("outcomes")
  void everyCommitThatWaitsIsAnswered(boolean applied) {
    List<StoreTransaction> transactions = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      transactions.add(EveryCall.storing(test.store, ORDERS));
    }
    crashable.failNextWrite(applied);

    List<CompletableFuture<Receipt>> receipts =
        transactions.stream().map(transaction -> transaction.commitAsync(SYNC)).toList();

    assertThat(receipts)
        .allSatisfy(receipt -> assertThat(refusal(receipt::join)).isEqualTo(STORE_FAILED));
  }

  @ParameterizedTest
  @MethodSource("outcomes")
  void whatWasNotAppendedHasNoPosition(boolean applied) {
    test.store.topics().create("events", TopicOptions.KEEP_ALL);
    StoreTransaction transaction = test.store.begin();
    Appended appended = transaction.append("events", TopicMessage.of(Bytes.utf8("a")));
    crashable.failNextWrite(applied);

    assertThat(refusal(transaction::commit)).isEqualTo(STORE_FAILED);

    assertThatThrownBy(appended::first).isInstanceOf(IllegalStateException.class);
  }

  @ParameterizedTest
  @MethodSource("outcomes")
  void anAppendThatNobodyWaitsForFailsAsOneThatSomebodyWaitsFor(boolean applied) {
    Topic events = test.store.topics().create("events", TopicOptions.KEEP_ALL);
    crashable.failNextWrite(applied);

    Throwable reason =
        events
            .appendAsync(List.of(TopicMessage.of(Bytes.utf8("a"))), SYNC)
            .handle((appended, failure) -> failure)
            .join();

    assertThat(refusal(() -> throwAgain(reason))).isEqualTo(STORE_FAILED);
  }

  private static void throwAgain(Throwable reason) throws Throwable {
    throw reason;
  }
}
