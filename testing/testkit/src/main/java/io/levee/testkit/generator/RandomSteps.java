package io.levee.testkit.generator;

import static io.levee.testkit.generator.RandomVocabulary.anyOf;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.ContentWriter;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.Subscriptions.Start;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Makes random steps: transactions mostly, and now and then everything else that a store does. */
public final class RandomSteps {

  /** When a model holds so many messages, purging becomes frequent. */
  private static final int MANY = 250;

  private final Random random;
  private final RandomPlaces places;
  private final RandomTransactions transactions;
  private final RandomBranches branches;
  private final RandomLeases leases;
  private final RandomLogs logs;
  private final Map<Destination, DestinationOptions> destinations = RandomVocabulary.destinations();

  public RandomSteps(
      Random random, RandomPlaces places, RandomTransactions transactions, RandomLogs logs) {
    this.logs = logs;
    this.random = random;
    this.places = places;
    this.transactions = transactions;
    this.branches = new RandomBranches(random, transactions);
    this.leases = new RandomLeases(random, places);
  }

  /** Declares every destination of the vocabulary. */
  public List<RandomStep> first() {
    List<RandomStep> steps = new ArrayList<>();
    destinations.keySet().forEach(destination -> steps.add(declare(destination)));
    RandomVocabulary.COLLECTIONS.forEach(name -> steps.add(declare(name)));
    steps.addAll(logs.first());
    return steps;
  }

  /** The next step for a store that holds these destinations. */
  public RandomStep next(List<DestinationInfo> held) {
    if (held.size() < destinations.size() && random.nextInt(5) == 0) {
      return declare(anyOf(List.copyOf(destinations.keySet()), random));
    }
    long storedMessages = held.stream().mapToLong(DestinationInfo::messageCount).sum();
    if (random.nextInt(80) == 0) {
      return collection();
    }
    if (random.nextInt(12) == 0) {
      return logs.next();
    }
    if (random.nextInt(5) == 0) {
      return leases.next();
    }
    int choice = random.nextInt(1000);
    if (choice < (storedMessages > MANY ? 100 : 8)) {
      return purge();
    }
    if (choice < 750) {
      return transactions.next();
    }
    if (choice < 850) {
      return branches.next();
    }
    if (choice < 900) {
      return stream();
    }
    if (choice < 920) {
      return abandon();
    }
    if (choice < 950) {
      return expire();
    }
    return choice < 980 ? subscription(choice) : declaration(choice);
  }

  /**
   * Returns the steps that follow a move of the clock. Log topics come first, because what a topic
   * retains depends on whether it was compacted between two appends. The next step may share its
   * commit with the jobs that are now due. After the last one, nothing is overdue.
   */
  public List<RandomStep> afterTimePassed() {
    RandomStep appendDue =
        new RandomStep(
            "commit nothing",
            RandomStep::notYet,
            (store, at) ->
                "outcomes " + store.begin().commit(CommitDurability.BUFFERED).outcomes());
    return switch (random.nextInt(12)) {
      case 0 -> List.of(RandomLogs.look(), purge(), appendDue);
      case 1, 2, 3 -> List.of(RandomLogs.look(), transactions.next(), appendDue);
      case 4, 5 -> List.of(RandomLogs.look(), leases.next(), appendDue);
      default -> List.of(RandomLogs.look(), appendDue);
    };
  }

  private RandomStep purge() {
    Destination destination = places.destination();
    return new RandomStep(
        "purge " + destination,
        answer -> answer.startsWith("purged") && !answer.equals("purged 0"),
        (store, at) -> "purged " + store.purge(destination));
  }

  private RandomStep stream() {
    Destination destination = places.destination();
    Bytes body = transactions.body();
    int delayMillis = random.nextInt(3) == 0 ? random.nextInt(30) : 0;
    return new RandomStep(
        "stream " + body.size() + " bytes into " + destination + " after " + delayMillis,
        RandomStep::unlessRefused,
        (store, at) -> {
          try (ContentWriter writer = store.newContent()) {
            writer.write(body.toArray(), 0, body.size());
            var transaction = store.begin();
            Message message = Message.of(Bytes.EMPTY, writer.finish());
            if (delayMillis == 0) {
              transaction.enqueue(destination, message);
            } else {
              transaction.enqueueAfter(destination, message, delayMillis);
            }
            return "streamed " + transaction.commit().outcomes().get(0).status();
          }
        });
  }

  private RandomStep abandon() {
    Bytes body = transactions.body();
    boolean closes = random.nextBoolean();
    return new RandomStep(
        (closes ? "give up " : "forget ") + "a stream of " + body.size() + " bytes",
        RandomStep::notYet,
        (store, at) -> {
          ContentWriter writer = store.newContent();
          writer.write(body.toArray(), 0, body.size());
          if (closes) {
            writer.close();
          }
          return "given up";
        });
  }

  private RandomStep expire() {
    long nowMillis = transactions.expiredAt();
    int limit = 1 + random.nextInt(10);
    return new RandomStep(
        "expire " + limit + " at " + nowMillis,
        RandomStep::notYet,
        (store, at) -> "expired " + store.expire(nowMillis, limit));
  }

  private RandomStep subscription(int choice) {
    Destination topic = anyOf(RandomVocabulary.TOPICS, random);
    Bytes name = anyOf(RandomVocabulary.SUBSCRIPTIONS, random);
    if (choice < 958) {
      return new RandomStep(
          "unsubscribe " + name + " from " + topic,
          "unsubscribed true"::equals,
          true,
          (store, at) -> "unsubscribed " + store.subscriptions().unsubscribe(topic, name));
    }
    Start start = anyOf(List.of(Start.values()), random);
    if (choice > 974) {
      return resubscribe(topic, name, start);
    }
    return new RandomStep(
        "subscribe " + name + " to " + topic + " " + start,
        RandomStep::unlessRefused,
        (store, at) ->
            "pending "
                + store
                    .subscriptions()
                    .subscribe(topic, name, Bytes.utf8("d"), start)
                    .pendingCount());
  }

  private static RandomStep resubscribe(Destination topic, Bytes name, Start start) {
    return new RandomStep(
        "resubscribe " + name + " to " + topic + " " + start,
        RandomStep::unlessRefused,
        true,
        (store, at) ->
            "pending "
                + store
                    .subscriptions()
                    .resubscribe(topic, name, Bytes.utf8("e"), start)
                    .pendingCount());
  }

  /** The channel of expired messages stays: what happens to them without it is left open. */
  private RandomStep declaration(int choice) {
    Destination destination = anyOf(List.copyOf(destinations.keySet()), random);
    if (choice > 983 || destination.equals(RandomVocabulary.DEAD)) {
      return choice > 997 ? flush() : declare(destination);
    }
    return new RandomStep(
        "remove " + destination,
        "removed true"::equals,
        (store, at) -> "removed " + store.remove(destination));
  }

  private RandomStep declare(Destination destination) {
    DestinationOptions options = destinations.get(destination);
    return new RandomStep(
        "declare " + destination,
        answer -> answer.startsWith("new"),
        (store, at) -> {
          String age = store.find(destination).isPresent() ? "old" : "new";
          return age + ", holds " + store.declare(destination, options).messageCount();
        });
  }

  /** Declared more often than removed: an unknown one refuses whole transactions. */
  private RandomStep collection() {
    String name = anyOf(RandomVocabulary.COLLECTIONS, random);
    if (random.nextInt(4) != 0) {
      return declare(name);
    }
    return new RandomStep(
        "remove collection " + name,
        "removed true"::equals,
        (store, at) -> "removed " + store.collections().remove(name));
  }

  private static RandomStep declare(String collection) {
    return new RandomStep(
        "declare collection " + collection,
        answer -> answer.startsWith("new"),
        (store, at) -> {
          String age = store.collections().find(collection).isPresent() ? "old" : "new";
          return age + ", holds " + store.collections().declare(collection).count();
        });
  }

  private static RandomStep flush() {
    return new RandomStep(
        "flush",
        RandomStep::unlessRefused,
        (store, at) -> {
          store.flush();
          return "flushed";
        });
  }
}
