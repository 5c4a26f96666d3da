package io.levee.testkit.generator;

import static io.levee.testkit.generator.RandomVocabulary.anyOf;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.testkit.StoreLimits;
import io.levee.testkit.generator.RandomTransactions.Operation;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;

/** Makes random operations that delay, cancel and reschedule jobs. */
final class RandomDelayedJobs {

  private static final int REMEMBERED = 6;
  private static final int SIZE_STEP = 13;

  private record Scheduled(Destination queue, MessageIdentity identity) {}

  private final Random random;
  private final RandomPlaces places;
  private final InstantSource clock;
  private final StoreLimits limits;
  private final LongSupplier expiries;
  private final List<MessageIdentity> identities = RandomVocabulary.identities();
  private final List<Scheduled> latest = new ArrayList<>();
  private int jobs;

  RandomDelayedJobs(
      Random random,
      RandomPlaces places,
      InstantSource clock,
      StoreLimits limits,
      LongSupplier expiries) {
    this.random = random;
    this.places = places;
    this.clock = clock;
    this.limits = limits;
    this.expiries = expiries;
  }

  /** Returns one operation, or two that reschedule a job. */
  List<Operation> next() {
    int choice = random.nextInt(10);
    if (choice < 6 || latest.isEmpty()) {
      return List.of(delay());
    }
    Scheduled job = anyOf(latest, random);
    Operation cancel =
        new Operation(
            "cancel " + job, false, (tx, at) -> tx.cancelDelayed(job.queue(), job.identity()));
    return choice < 8
        ? List.of(cancel)
        : List.of(cancel, delay(job.queue(), message(job.queue()).withIdentity(job.identity())));
  }

  Operation delay() {
    Destination queue = places.queue();
    Message message = message(queue);
    if (random.nextBoolean()) {
      MessageIdentity identity = anyOf(identities, random);
      message = message.withIdentity(identity);
      latest.add(new Scheduled(queue, identity));
      if (latest.size() > REMEMBERED) {
        latest.remove(0);
      }
    }
    return delay(queue, message);
  }

  private Operation delay(Destination queue, Message message) {
    String text = "delay " + RandomTransactions.describe(message) + " in " + queue;
    int millis = delayMillis();
    if (random.nextBoolean()) {
      return new Operation(
          text + " by " + millis, true, (tx, at) -> tx.enqueueAfter(queue, message, millis));
    }
    long dueAtMillis = clock.millis() + millis - 1;
    return new Operation(
        text + " until " + dueAtMillis,
        true,
        (tx, at) -> tx.enqueueAt(queue, message, dueAtMillis));
  }

  /** Mostly due within a few steps. The others wait for a cancel, a purge or a restart. */
  private int delayMillis() {
    return random.nextInt(random.nextInt(3) == 0 ? 100 : 10);
  }

  /**
   * A store shows only the number and total size of its delayed jobs. Each job has another size, so
   * that those two tell apart the states that a power cut may leave.
   */
  private Message message(Destination queue) {
    jobs++;
    int size = (int) (((long) jobs * SIZE_STEP) % limits.maxBodyBytes());
    String text = "job " + jobs + " ";
    Bytes body = Bytes.utf8(text.repeat(size / text.length() + 1).substring(0, size));
    Message message = Message.of(Bytes.utf8("h"), body).inLane(places.lane(queue));
    return random.nextInt(4) == 0 ? message.expiringAt(expiries.getAsLong()) : message;
  }
}
