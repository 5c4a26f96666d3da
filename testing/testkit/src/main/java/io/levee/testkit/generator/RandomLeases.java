package io.levee.testkit.generator;

import io.levee.store.BranchId;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Makes random steps of workers on a work queue. Leases and delays are a few milliseconds, so they
 * expire as the test's clock moves. Each step commits at most once, as crash recovery assumes.
 */
final class RandomLeases {

  private static final int REMEMBERED = 4;
  private static final WorkQueueOptions RECEIVING =
      WorkQueueOptions.DEFAULT.withLeaseMillis(12).backingOff(List.of(0L, 3L, 6L));
  private static final WorkQueueOptions SETTLING =
      RECEIVING.deadLetteringTo(RandomVocabulary.DEAD.name(), 2);

  private final Random random;
  private final RandomPlaces places;

  /** The latest deliveries of each open store, newest first. A reopened store starts with none. */
  private final Map<MessageStore, List<QueueDelivery>> deliveries = new LinkedHashMap<>();

  RandomLeases(Random random, RandomPlaces places) {
    this.random = random;
    this.places = places;
  }

  RandomStep next() {
    int millis = random.nextInt(10);
    int delay = random.nextBoolean() ? millis : 10 * millis; // long ones meet restarts and purges
    return switch (random.nextInt(16)) {
      case 0 -> settle("acknowledge", "true"::equals, (queue, one) -> queue.acknowledge(one));
      case 1 -> settle("extend by " + millis, RandomStep::notYet, (q, d) -> q.extend(d, millis));
      case 2 -> settle("release for " + delay, RandomStep::notYet, (q, d) -> q.release(d, delay));
      case 3 ->
          settle("retry in " + delay, RandomStep::notYet, (q, d) -> q.retry(d, "later", delay));
      case 4 -> settle("retry", RandomStep::notYet, (queue, one) -> queue.retry(one, "failed"));
      case 5 -> settle("reject", "true"::equals, (queue, one) -> queue.reject(one, "rejected"));
      case 6 -> commit();
      case 7 -> rollBack();
      case 8 -> prepare();
      default -> receive();
    };
  }

  private RandomStep receive() {
    Destination queue = places.queue();
    return new RandomStep(
        "receive from " + queue,
        RandomStep::notYet,
        (store, at) ->
            store
                .workQueue(queue, RECEIVING)
                .receive(0)
                .map(d -> remember(store, d))
                .orElse("none"));
  }

  private String remember(MessageStore store, QueueDelivery delivery) {
    deliveries.computeIfAbsent(store, opened -> new ArrayList<>()).add(0, delivery);
    if (deliveries.size() > 2) { // only the store and the model are open
      deliveries.remove(deliveries.keySet().iterator().next());
    }
    return "lane %d, sequence %d, attempt %d, header %s, body %d"
        .formatted(
            delivery.position().lane(),
            delivery.position().sequence(),
            delivery.attempt(),
            delivery.message().header(),
            delivery.readBody().hashCode());
  }

  private RandomStep settle(
      String text, Predicate<String> durable, BiFunction<WorkQueue, QueueDelivery, Boolean> how) {
    return withDelivery(
        text, durable, (store, one) -> how.apply(store.workQueue(one.queue(), SETTLING), one));
  }

  private RandomStep commit() {
    Optional<Destination> target = target();
    return withDelivery(
        "commit, moving to " + target + ",",
        answer -> answer.startsWith("["),
        (store, one) ->
            acknowledging(store, one, target).commit().outcomes().stream()
                .map(Receipt.Outcome::status)
                .toList());
  }

  private RandomStep rollBack() {
    return withDelivery(
        "roll back",
        RandomStep::notYet,
        (store, one) -> {
          acknowledging(store, one, Optional.empty()).rollback();
          return "rolled back";
        });
  }

  private RandomStep prepare() {
    BranchId branch = RandomVocabulary.anyOf(RandomBranches.BRANCHES, random);
    Optional<Destination> target = target();
    return withDelivery(
        "prepare " + branch + ", moving to " + target + ",",
        "PREPARED"::equals,
        (store, one) -> store.dtx().prepare(branch, acknowledging(store, one, target)));
  }

  private Optional<Destination> target() {
    return random.nextInt(3) == 0 ? Optional.of(places.destination()) : Optional.empty();
  }

  private static StoreTransaction acknowledging(
      MessageStore store, QueueDelivery delivery, Optional<Destination> target) {
    StoreTransaction transaction = store.begin();
    transaction.acknowledge(delivery);
    target.ifPresent(destination -> transaction.move(delivery.position(), destination));
    return transaction;
  }

  private RandomStep withDelivery(
      String text, Predicate<String> durable, BiFunction<MessageStore, QueueDelivery, Object> how) {
    int age = random.nextInt(REMEMBERED);
    return new RandomStep(
        text + " delivery " + age,
        durable,
        (store, at) -> {
          List<QueueDelivery> latest = deliveries.getOrDefault(store, List.of());
          return latest.isEmpty()
              ? "no delivery"
              : how.apply(store, latest.get(age % latest.size())).toString();
        });
  }
}
