package io.levee.testkit.contract.logtopic;

import static io.levee.store.StoreException.Code.DELIVERY_LAPSED;
import static io.levee.store.StoreException.Code.NOT_A_GROUP;
import static io.levee.store.StoreException.Code.STORE_CLOSED;
import static io.levee.store.StoreException.Code.UNKNOWN_COLLECTION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.ConsumerOptions;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.DeliveryHandler;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicConsumer;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.contract.StoreContractCase;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Handlers that work off the messages of a group. */
public abstract class TopicConsumerContract extends LogContractCase {

  private static final String SENT = "sent";
  private static final GroupOptions ONE = GroupOptions.withAckDeadlineMillis(30_000);

  private final List<TopicConsumer> started = new ArrayList<>();

  private Topic dead;
  private ConsumerGroup mailer;

  @BeforeEach
  void createGroup() {
    store.collections().declare(SENT);
    dead = store.topics().create("dead", TopicOptions.KEEP_ALL);
    mailer = events.createGroup("mailer", ONE.givingUpAfter(2).deadLetteringTo("dead"));
  }

  @AfterEach
  void closeConsumers() {
    started.forEach(TopicConsumer::close);
  }

  private TopicConsumer start(int workers, DeliveryHandler handler) {
    TopicConsumer consumer = TopicConsumer.start(store, mailer, workers, handler);
    started.add(consumer);
    return consumer;
  }

  /** Has all messages handled that are there now. */
  private void drain(DeliveryHandler handler) {
    start(1, handler).drain();
  }

  private static String value(Delivery delivery) {
    return delivery.message().message().value().toUtf8();
  }

  private static Settlement send(Delivery delivery, StoreTransaction transaction) {
    transaction.put(
        SENT, delivery.message().message().value(), Bytes.utf8("" + delivery.position()));
    return Settlement.ACKNOWLEDGE;
  }

  private List<String> sent() {
    return store.collections().browse(SENT, ItemRequest.first(10_000)).items().stream()
        .map(Item::key)
        .map(Bytes::toUtf8)
        .toList();
  }

  @Test
  void aHandlerIsGivenEachMessageAndSettlesItByWhatItAnswers() {
    append(events, "done", "later", "never");
    List<String> given = new CopyOnWriteArrayList<>();
    DeliveryHandler handler =
        (delivery, transaction) -> {
          given.add(value(delivery) + "*" + delivery.deliveries());
          send(delivery, transaction);
          return switch (value(delivery)) {
            case "never" -> Settlement.REJECT;
            case "later" ->
                delivery.deliveries() == 1
                    ? Settlement.retryAfterMillis(1000)
                    : Settlement.ACKNOWLEDGE;
            default -> Settlement.ACKNOWLEDGE;
          };
        };
    drain(handler);
    assertThat(sent()).as("with one in flight the others wait").containsExactly("done");
    clock.advance(Duration.ofSeconds(1));
    drain(handler);

    assertThat(given).containsExactly("done*1", "later*1", "later*2", "never*1");
    assertThat(sent()).containsExactly("done", "later");
    assertThat(all(dead)).containsExactly("1 never");
    assertThat(mailer.info().committed()).isEqualTo(3);
  }

  /** What the consumer does for it. */
  @Test
  void aHandlerMayAcknowledgeByItselfAndItsEffectHappensOnceAlsoWhenItCommits() {
    append(events, "a", "b", "c");
    List<String> given = new CopyOnWriteArrayList<>();
    drain((delivery, transaction) -> {
      given.add(value(delivery));
      send(delivery, transaction);
      transaction.acknowledge(delivery);
      if (value(delivery).equals("b")) {
        transaction.commit();
      }
      return Settlement.ACKNOWLEDGE;
    });

    assertThat(given).containsExactly("a", "b", "c");
    assertThat(sent()).containsExactly("a", "b", "c");
    assertThat(mailer.info().committed()).isEqualTo(3);
  }

  @Test
  void messagesAreHandledAsTheyComeUntilTheConsumerIsClosed() {
    TopicConsumer consumer = start(1, TopicConsumerContract::send);
    append(events, "a");
    eventually().untilAsserted(() -> assertThat(sent()).containsExactly("a"));
    append(events, "b");
    eventually().untilAsserted(() -> assertThat(sent()).containsExactly("a", "b"));
    assertThat(consumer.isRunning()).isTrue();
    consumer.close();

    append(events, "c");
    assertThat(consumer.isRunning()).isFalse();
    assertThat(mailer.poll(1).messages()).extracting(Delivery::deliveries).containsExactly(1);
  }

  /** Fails for one message, and keeps why. */
  private static class Failing implements DeliveryHandler {
    final List<RuntimeException> causes = new CopyOnWriteArrayList<>();
    final CompletableFuture<Throwable> reason = new CompletableFuture<>();

    @Override
    public Settlement handle(Delivery delivery, StoreTransaction transaction) {
      send(delivery, transaction);
      if (value(delivery).equals("bad")) {
        throw new IllegalStateException("cannot send it");
      }
      return Settlement.ACKNOWLEDGE;
    }

    @Override
    public Settlement failed(Delivery delivery, RuntimeException cause) {
      causes.add(cause);
      return DeliveryHandler.super.failed(delivery, cause);
    }

    @Override
    public void ended(Throwable cause) {
      reason.complete(cause);
    }

    StoreException.Code refusal() {
      return ((StoreException) reason.join()).code();
    }
  }

  @Test
  void whatFailsLeavesNothingBehindAndBecomesADeadLetterAsTheGroupSays() {
    mailer.alter(mailer.info().options().backingOff(List.of(100L)));
    append(events, "bad", "good");
    Failing handler = new Failing();
    drain(handler);
    assertThat(handler.causes).hasSize(1);
    advance(99);
    drain(handler);
    assertThat(handler.causes).hasSize(1);
    advance(1);
    drain(handler);
    advance(100);
    drain(handler);

    assertThat(handler.causes).hasSize(2).allMatch(IllegalStateException.class::isInstance);
    assertThat(sent()).containsExactly("good");
    assertThat(all(dead)).containsExactly("1 bad");
  }

  /** As languages do that know no checked exceptions. */
  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void throwAnything(Throwable any) throws T {
    throw (T) any;
  }

  @Test
  void whateverAHandlerThrowsIsAFailureOfItsMessage() {
    append(events, "io", "deep", "good");
    Failing handler =
        new Failing() {
          @Override
          public Settlement handle(Delivery delivery, StoreTransaction transaction) {
            switch (value(delivery)) {
              case "io" -> TopicConsumerContract.<RuntimeException>throwAnything(new IOException());
              case "deep" -> throw new StackOverflowError();
              default -> send(delivery, transaction);
            }
            return Settlement.ACKNOWLEDGE;
          }
        };
    drain(handler);

    assertThat(handler.causes)
        .extracting(cause -> cause.getCause().getClass().getSimpleName())
        .containsExactly("IOException", "IOException", "StackOverflowError", "StackOverflowError");
    assertThat(sent()).containsExactly("good");
    assertThat(all(dead)).containsExactly("1 io", "2 deep");
  }

  @Test
  void aHandlerThatWasInterruptedEndsNothing() {
    append(events, "a", "b");
    drain((delivery, transaction) -> {
      Thread.currentThread().interrupt();
      return send(delivery, transaction);
    });
    assertThat(sent()).containsExactly("a", "b");
  }

  @Test
  void whatFailsAndCannotBeADeadLetterWaitsForItsDeadlineEachTime() {
    append(events, "bad");
    store.topics().drop("dead");
    Failing handler = new Failing();
    drain(handler);
    drain(handler);
    assertThat(handler.causes).as("two deliveries, and one more").hasSize(3);
    clock.advance(Duration.ofSeconds(30));
    drain(handler);
    assertThat(handler.causes).hasSize(4);
  }

  @Test
  void aMessageThatIsRejectedComesAgainWhereItCannotBeADeadLetter() {
    append(events, "a", "b");
    store.topics().drop("dead");
    TopicConsumer consumer =
        start(
            1,
            (delivery, transaction) ->
                delivery.deliveries() == 1 && value(delivery).equals("a")
                    ? Settlement.REJECT
                    : send(delivery, transaction));
    eventually().untilAsserted(() -> assertThat(sent()).containsExactly("a", "b"));
    assertThat(consumer.isRunning()).isTrue();
  }

  @Test
  void aCommitThatIsRefusedIsAFailureOfItsMessage() {
    append(events, "a");
    store.collections().remove(SENT);
    Failing handler = new Failing();
    drain(handler);

    assertThat(handler.causes)
        .extracting(cause -> ((StoreException) cause).code())
        .containsExactly(UNKNOWN_COLLECTION, UNKNOWN_COLLECTION);
    assertThat(all(dead)).containsExactly("1 a");
  }

  @Test
  void whoIsTooSlowHasNoEffect() {
    append(events, "slow");
    Failing handler =
        new Failing() {
          @Override
          public Settlement handle(Delivery delivery, StoreTransaction transaction) {
            if (delivery.deliveries() == 1) {
              transaction.put(SENT, Bytes.utf8("too late"), Bytes.EMPTY);
              clock.advance(Duration.ofSeconds(30));
              mailer.acknowledge(mailer.poll(1).messages().get(0));
            }
            return Settlement.ACKNOWLEDGE;
          }
        };
    drain(handler);

    assertThat(handler.causes)
        .extracting(cause -> ((StoreException) cause).code())
        .containsExactly(DELIVERY_LAPSED);
    assertThat(sent()).isEmpty();
    assertThat(mailer.info().committed()).isEqualTo(1);
  }

  @Test
  void whoMeetsAnotherIsGivenTheMessageAgainWithoutAnotherDelivery() {
    append(events, "a");
    AtomicInteger times = new AtomicInteger();
    drain((delivery, transaction) -> {
      assertThat(delivery.deliveries()).isEqualTo(1);
      Bytes seen = transaction.get(SENT, Bytes.utf8("sum")).orElse(Bytes.EMPTY);
      if (times.incrementAndGet() == 1) {
        commit(tx -> tx.put(SENT, Bytes.utf8("sum"), Bytes.utf8("another's")));
      }
      transaction.put(SENT, Bytes.utf8("sum"), Bytes.utf8(seen.toUtf8() + " and mine"));
      return Settlement.ACKNOWLEDGE;
    });

    assertThat(times).hasValue(2);
    assertThat(store.collections().get(SENT, Bytes.utf8("sum")).map(Bytes::toUtf8))
        .contains("another's and mine");
  }

  @Test
  void workersSideBySideHaveTheEffectOfEachMessageOnce() {
    int count = 500;
    events.append(
        IntStream.range(0, count).mapToObj(i -> event("m" + i)).toList(), CommitDurability.SYNC);
    mailer.alter(ONE.holding(4));
    AtomicInteger handled = new AtomicInteger();
    AtomicInteger again = new AtomicInteger();
    start(
            4,
            (delivery, transaction) -> {
              Bytes key = delivery.message().message().value();
              transaction.get(SENT, key).ifPresent(effect -> again.incrementAndGet());
              transaction.put(SENT, key, Bytes.EMPTY);
              if (handled.incrementAndGet() % 7 == 0) {
                throw new IllegalStateException("now and then");
              }
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(again).as("effects that were there already").hasValue(0);
    assertThat(sent()).hasSize(count);
    assertThat(mailer.info().committed()).isEqualTo(count);
  }

  @Test
  void aCloseWaitsForTheMessageInHand() {
    append(events, "a", "b");
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch closing = new CountDownLatch(1);
    TopicConsumer consumer =
        start(
            1,
            (delivery, transaction) -> {
              begun.countDown();
              join(closing);
              return send(delivery, transaction);
            });
    join(begun);
    CompletableFuture<Void> close =
        CompletableFuture.runAsync(consumer::close, StoreContractCase::startAndAwaitBlocked);
    assertThat(consumer.isRunning()).isFalse();
    assertThat(close).isNotDone();
    closing.countDown();
    close.join();

    assertThat(sent()).containsExactly("a");
    assertThat(mailer.info().position()).isEqualTo(1);
  }

  @Test
  void aRunningHandlerKeepsItsMessageUntilItsMaximumRunTime() {
    mailer.alter(GroupOptions.withAckDeadlineMillis(40).backingOff(List.of(60_000L)));
    append(events, "slow");
    AtomicInteger renewals = new AtomicInteger();
    ConsumerGroup counting =
        (ConsumerGroup)
            Proxy.newProxyInstance(
                ConsumerGroup.class.getClassLoader(),
                new Class<?>[] {ConsumerGroup.class},
                (proxy, method, arguments) -> {
                  Object result = method.invoke(mailer, arguments);
                  if (method.getName().equals("extendAll")) {
                    renewals.incrementAndGet();
                  }
                  return result;
                });
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    DeliveryHandler handler =
        new DeliveryHandler() {
          @Override
          public Settlement handle(Delivery delivery, StoreTransaction transaction) {
            // The renewals also go on for a handler that ignores its interrupt.
            while (!Thread.interrupted()) {
              LockSupport.park();
            }
            for (int step = 0; step < 3; step++) {
              int before = renewals.get();
              eventually().until(() -> renewals.get() > before + 1);
              advance(39);
              assertThat(mailer.poll(1).messages()).isEmpty();
            }
            return send(delivery, transaction);
          }

          @Override
          public Settlement failed(Delivery delivery, RuntimeException cause) {
            failures.add(cause.getCause());
            return Settlement.RETRY;
          }
        };

    TopicConsumer.start(store, counting, 1, ConsumerOptions.DEFAULT.withMaxRunMillis(20), handler)
        .drain();

    assertThat(failures)
        .singleElement()
        .isInstanceOfSatisfying(TimeoutException.class, e -> assertThat(e).hasNoCause());
    assertThat(sent()).isEmpty();
    advance(59_999);
    assertThat(mailer.poll(1).messages()).as("no renewal has replaced the backoff").isEmpty();
  }

  @Test
  void closeWithATimeoutSparesTheLastDeliveryOfAMessage() {
    append(events, "slow");
    Semaphore handling = new Semaphore(0);
    CountDownLatch proceed = new CountDownLatch(1);
    DeliveryHandler handler =
        (delivery, transaction) -> {
          handling.release();
          join(proceed);
          return send(delivery, transaction);
        };

    TopicConsumer first = start(1, handler);
    handling.acquireUninterruptibly();
    assertThat(first.close(Duration.ZERO)).isFalse();
    first.close();
    TopicConsumer last = start(1, handler);
    handling.acquireUninterruptibly();
    assertThat(last.close(Duration.ZERO)).isFalse();
    assertThat(last.close(Duration.ofMillis(100))).isFalse();
    proceed.countDown();
    last.close();

    assertThat(sent()).containsExactly("slow");
    assertThat(dead.info().count()).isZero();
  }

  @Test
  void aHandlerMayCloseItsConsumer() {
    append(events, "a", "b");
    CompletableFuture<TopicConsumer> consumer = new CompletableFuture<>();
    consumer.complete(
        start(
            1,
            (delivery, transaction) -> {
              consumer.join().close();
              return send(delivery, transaction);
            }));

    eventually().until(() -> !consumer.join().isRunning());
    consumer.join().close(); // waits for the worker
    assertThat(sent()).containsExactly("a");
  }

  @Test
  void theEndOfTheStoreEndsTheConsumerWithTheReason() {
    Failing handler = new Failing();
    TopicConsumer consumer = start(2, handler);
    reopen();

    assertThat(handler.refusal()).isEqualTo(STORE_CLOSED);
    assertThat(consumer.isRunning()).isFalse();
  }

  @Test
  void theEndOfTheGroupEndsTheConsumerWithTheReason() {
    Failing handler = new Failing();
    start(2, handler);
    mailer.drop();

    assertThat(handler.refusal()).isEqualTo(NOT_A_GROUP);
  }

  @Test
  void aHandlerThatGivesUpEndsTheConsumerAndTheMessageIsGivenBack() {
    append(events, "bad");
    Failing handler =
        new Failing() {
          @Override
          public Settlement failed(Delivery delivery, RuntimeException cause) {
            throw cause;
          }
        };
    start(2, handler);

    assertThat(handler.reason.join()).hasMessage("cannot send it");
    assertThat(mailer.poll(1).messages()).extracting(Delivery::deliveries).containsExactly(2);
  }

  @Test
  void whatABranchHoldsIsWaitedForAndCountsAsNoFailure() {
    append(events, "a");
    BranchId branch = new BranchId(1, Bytes.utf8("g"), Bytes.utf8("b"));
    prepare(branch, tx -> tx.put(SENT, Bytes.utf8("a"), Bytes.utf8("promised")));
    AtomicInteger calls = new AtomicInteger();
    Failing handler =
        new Failing() {
          @Override
          public Settlement handle(Delivery delivery, StoreTransaction transaction) {
            if (calls.incrementAndGet() == 2) {
              store.dtx().commit(branch);
            }
            return super.handle(delivery, transaction);
          }
        };
    start(1, handler);

    eventually().untilAsserted(() -> assertThat(mailer.info().committed()).isEqualTo(1));
    assertThat(store.collections().get(SENT, Bytes.utf8("a"))).contains(Bytes.utf8("1"));
    assertThat(handler.causes).isEmpty();
  }

  @Test
  void aHandlerIsToldWhatLapsed() {
    append(events, "a", "b", "c");
    events.removeBefore(3);
    AtomicLong lapsed = new AtomicLong();
    drain(
        new Failing() {
          @Override
          public void lapsed(long messages) {
            lapsed.addAndGet(messages);
          }
        });

    assertThat(lapsed).hasValue(2);
    assertThat(sent()).containsExactly("c");
  }

  @Test
  void whatMakesNoSenseIsAMistakeOfItsCaller() {
    assertThatIllegalArgumentException().isThrownBy(() -> start(0, TopicConsumerContract::send));
    assertThatIllegalArgumentException().isThrownBy(() -> Settlement.retryAfterMillis(-1));
  }
}
