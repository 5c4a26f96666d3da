package io.levee.testkit.generator;

import static io.levee.testkit.generator.RandomVocabulary.anyOf;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import io.levee.testkit.StoreLimits;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Makes random transactions of a few operations each; some are refused on purpose. */
public final class RandomTransactions {

  /** How one operation is asked for, and whether its outcome says where a message lies now. */
  record Operation(String text, boolean places, Request request) {}

  /** How it is asked for. */
  interface Request {
    void of(StoreTransaction transaction, UnaryOperator<Position> places);
  }

  private final Random random;
  private final RandomPlaces places;
  private final StoreLimits limits;
  private final long startMillis;
  private final List<MessageIdentity> identities = RandomVocabulary.identities();
  private final RandomLogs logs;
  private final RandomDelayedJobs jobs;
  private int messages;
  private int expiring;

  public RandomTransactions(
      Random random, RandomPlaces places, RandomLogs logs, StoreLimits limits, long startMillis) {
    this.logs = logs;
    this.random = random;
    this.places = places;
    this.limits = limits;
    this.startMillis = startMillis;
    this.jobs = new RandomDelayedJobs(random, places, logs.clock(), limits, this::expiry);
  }

  RandomStep next() {
    boolean rolledBack = random.nextInt(30) == 0;
    CommitDurability durability =
        random.nextInt(3) == 0 ? CommitDurability.SYNC : CommitDurability.BUFFERED;
    List<Operation> operations = new ArrayList<>();
    for (int i = random.nextInt(5); i >= 0; i--) {
      operations.addAll(random.nextInt(8) == 0 ? jobs.next() : List.of(operation()));
    }
    String text =
        (rolledBack ? "rolled back" : durability.toString())
            + operations.stream().map(Operation::text).collect(Collectors.toList());
    boolean durable = durability == CommitDurability.SYNC && !rolledBack;
    return new RandomStep(
        text,
        durable ? RandomStep::unlessRefused : RandomStep::notYet,
        (store, places) -> {
          StoreTransaction transaction = store.begin();
          operations.forEach(operation -> operation.request().of(transaction, places));
          if (rolledBack) {
            transaction.rollback();
            return "rolled back";
          }
          return outcomes(store, operations, transaction.commit(durability));
        });
  }

  /** A few operations that a branch can promise, and seldom one that it cannot. */
  List<Operation> promisable() {
    List<Operation> operations = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      int choice = random.nextInt(100);
      operations.add(
          choice < 25
              ? beside(choice)
              : choice < 60 ? enqueue() : operation(40 + random.nextInt(45)));
    }
    if (random.nextInt(3) == 0) {
      operations.addAll(random.nextInt(8) == 0 ? jobs.next() : List.of(jobs.delay()));
    }
    return operations;
  }

  /** What lies in no destination. */
  private Operation beside(int choice) {
    return choice < 10 ? collected() : choice < 18 ? logs.appendOrDelay() : logs.read();
  }

  private static String outcomes(MessageStore store, List<Operation> operations, Receipt receipt) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < operations.size(); i++) {
      Outcome outcome = receipt.outcomes().get(i);
      text.append(outcome.status()).append(' ');
      if (operations.get(i).places() && outcome.status() != Status.ABSENT) {
        text.append(outcome.position().map(at -> place(store, at)).orElse("delayed")).append(' ');
      }
    }
    return text.toString();
  }

  private static String place(MessageStore store, Position position) {
    return store.destinations().stream()
            .filter(info -> info.id() == position.destinationId())
            .map(DestinationInfo::destination)
            .findFirst()
            .map(Destination::toString)
            .orElse("nowhere")
        + (" " + position.lane() + "/" + position.sequence());
  }

  private Operation operation() {
    if (random.nextInt(8) == 0) {
      return logs.appendOrDelay();
    }
    return random.nextInt(8) == 0 ? collected() : operation(random.nextInt(100));
  }

  private Operation operation(int choice) {
    if (choice < 40) {
      return enqueue();
    }
    if (choice < 43) {
      Position position = places.any();
      return new Operation(
          "consume " + position, false, (tx, at) -> tx.consume(at.apply(position)));
    }
    if (choice < 60) {
      Position position = places.any();
      return new Operation(
          "acknowledge " + position, false, (tx, at) -> tx.acknowledge(at.apply(position)));
    }
    if (choice < 68) {
      return settle();
    }
    return choice < 92 ? relocate(choice) : retain(choice);
  }

  /** Few keys, so that they are set again and deleted; seldom an unknown collection. */
  private Operation collected() {
    boolean unknown = random.nextInt(60) == 0;
    String collection = unknown ? "unknown" : anyOf(RandomVocabulary.COLLECTIONS, random);
    Bytes key = Bytes.utf8("k".repeat(1 + random.nextInt(3)) + random.nextInt(9));
    if (random.nextInt(3) == 0) {
      return new Operation(
          "delete " + key.toUtf8() + " of " + collection,
          false,
          (tx, at) -> tx.delete(collection, key));
    }
    Bytes value = random.nextInt(9) == 0 ? Bytes.EMPTY : Bytes.utf8("value " + messages);
    return new Operation(
        "put " + key.toUtf8() + " in " + collection + ": " + value.size() + " bytes",
        false,
        (tx, at) -> tx.put(collection, key, value));
  }

  private Operation relocate(int choice) {
    Position position = places.any();
    if (choice < 74) {
      Destination target = places.destination();
      return new Operation(
          "move " + position + " to " + target,
          true,
          (tx, at) -> tx.move(at.apply(position), target));
    }
    if (choice < 80) {
      String channel = random.nextInt(3) == 0 ? "lost" : "dead";
      String reason = "reason " + messages;
      return new Operation(
          "dead-letter " + position + " to " + channel,
          true,
          (tx, at) -> tx.deadLetter(at.apply(position), channel, reason));
    }
    if (choice < 84) {
      return restore(places.anyDead());
    }
    if (choice < 88) {
      return new Operation(
          "redeliver " + position, false, (tx, at) -> tx.recordRedelivery(at.apply(position)));
    }
    Bytes header = header();
    return new Operation(
        "header of " + position + ": " + header.size() + " bytes",
        false,
        (tx, at) -> tx.updateHeader(at.apply(position), header));
  }

  private Operation restore(Position position) {
    Optional<Destination> target =
        Optional.of(places.destination()).filter(any -> random.nextInt(3) == 0);
    return new Operation(
        "restore " + position + target.map(to -> " to " + to).orElse(""),
        true,
        (tx, at) -> tx.restore(at.apply(position), target));
  }

  private Operation settle() {
    Destination topic = anyOf(RandomVocabulary.TOPICS, random);
    Bytes name = places.subscription(topic);
    long sequence = places.sequenceIn(topic);
    return new Operation(
        "settle " + sequence + " of " + topic + " for " + name,
        false,
        (tx, at) -> tx.settle(topic, name, sequence));
  }

  private Operation retain(int choice) {
    Destination destination = places.destination();
    if (choice < 95) {
      return new Operation(
          "clear retained of " + destination, false, (tx, at) -> tx.clearRetained(destination));
    }
    Message message = Message.of(header(), Bytes.utf8("retained " + messages));
    return new Operation(
        "retain " + messages + " in " + destination,
        false,
        (tx, at) -> tx.retain(destination, message));
  }

  private Operation enqueue() {
    Destination destination = places.destination();
    Message message = message(places.lane(destination));
    if (random.nextInt(100) == 0 && !places.keepsExpired(destination)) {
      message = message.expiringAt(startMillis - 1);
    }
    return enqueue(destination, message);
  }

  private Operation enqueue(Destination destination, Message message) {
    OnDuplicate onDuplicate = random.nextInt(4) == 0 ? OnDuplicate.REFUSE : OnDuplicate.KEEP_STORED;
    return new Operation(
        "enqueue " + describe(message) + " in " + destination + " " + onDuplicate,
        true,
        (tx, at) -> tx.enqueue(destination, message, onDuplicate));
  }

  static String describe(Message message) {
    return message.body().size()
        + " bytes, lane "
        + message.lane()
        + message
            .identity()
            .map(id -> ", " + id.producer().toUtf8() + "#" + id.sequence())
            .orElse("")
        + (message.expiresAtMillis() == 0 ? "" : ", expires " + message.expiresAtMillis());
  }

  private Message message(int lane) {
    Message message = Message.of(header(), body()).inLane(lane);
    if (random.nextInt(3) == 0) {
      message = message.withIdentity(anyOf(identities, random));
    }
    if (random.nextInt(4) == 0) {
      message = message.expiringAt(expiry());
    }
    return message;
  }

  /** Each time once, so that there is one right order of what expired. */
  private long expiry() {
    expiring++;
    return startMillis + 1000 + (expiring ^ 5);
  }

  /** A time at which some of the messages that expire have expired. */
  long expiredAt() {
    return startMillis + 1000 + expiring - random.nextInt(20);
  }

  private Bytes header() {
    if (random.nextInt(200) == 0) {
      return Bytes.wrap(new byte[limits.maxHeaderBytes() + 1]);
    }
    return Bytes.utf8("h".repeat(random.nextInt(6)));
  }

  /** A body that no other message has, mostly small. */
  Bytes body() {
    messages++;
    String text = "body " + messages + " ";
    int choice = random.nextInt(40);
    if (choice == 0) {
      return Bytes.EMPTY;
    }
    if (choice > 3) {
      return Bytes.utf8(text);
    }
    int size = random.nextInt(Math.toIntExact(limits.maxBodyBytes()));
    return Bytes.utf8(text.repeat(size / text.length() + 1).substring(0, size));
  }

  /** Makes random operations that delay, cancel and reschedule jobs. */
  private static final class RandomDelayedJobs {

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
     * A store shows only the number and total size of its delayed jobs. Each job has another size,
     * so that those two tell apart the states that a power cut may leave.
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
}
