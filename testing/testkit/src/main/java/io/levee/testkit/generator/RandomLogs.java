package io.levee.testkit.generator;

import static io.levee.testkit.generator.RandomVocabulary.anyOf;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.topic.Appended;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import io.levee.testkit.generator.RandomTransactions.Operation;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;

/** Makes random steps with topics that keep their messages, and with their readers. */
public final class RandomLogs {

  private static final Map<String, TopicOptions> TOPICS = new LinkedHashMap<>();

  static {
    TOPICS.put("all", TopicOptions.KEEP_ALL);
    TOPICS.put("few", TopicOptions.KEEP_ALL.retainingMessages(7));
    TOPICS.put("small", TopicOptions.KEEP_ALL.retainingBytes(60).takingMessagesUpTo(30));
    TOPICS.put("once", TopicOptions.KEEP_ALL.deduplicatingMillis(1000).retainingMessages(9));
    TOPICS.put("newest", TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT));
    TOPICS.put(
        "fresh",
        TopicOptions.KEEP_ALL
            .retainingMessages(9)
            .deduplicatingMillis(1000)
            .compacting(Compaction.DEFAULT.keepingTombstonesMillis(0)));
  }

  private static final List<String> NAMES = List.copyOf(TOPICS.keySet());
  private static final List<String> READERS = List.of("ann", "bob");

  private final Random random;
  private final InstantSource clock;
  private int messages;

  public RandomLogs(Random random, InstantSource clock) {
    this.random = random;
    this.clock = clock;
  }

  /** Makes every topic of the vocabulary. */
  List<RandomStep> first() {
    return NAMES.stream().map(RandomLogs::create).toList();
  }

  /** An append as one operation of a transaction. */
  Operation append() {
    String topic = random.nextInt(80) == 0 ? "unknown" : anyOf(NAMES, random);
    List<TopicMessage> appended = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      appended.add(message());
    }
    return new Operation(
        "append " + appended.stream().map(RandomLogs::describe).toList() + " to " + topic,
        false,
        (tx, at) -> tx.append(topic, appended));
  }

  /** A message for now or for later, as one operation of a transaction. */
  Operation appendOrDelay() {
    return random.nextInt(6) == 0 ? delay() : append();
  }

  private Operation delay() {
    String topic = anyOf(NAMES, random);
    TopicMessage message = message();
    TopicMessage delayed = message.producerSequence().isPresent() ? message.anonymous() : message;
    long dueAtMillis = clock.millis() + random.nextInt(40) - 5;
    return new Operation(
        "append " + describe(delayed) + " to " + topic + " at " + dueAtMillis,
        false,
        (tx, at) -> tx.appendAt(topic, delayed, dueAtMillis));
  }

  /** What becomes of delayed messages now that time has passed. */
  public static RandomStep look() {
    return new RandomStep(
        "look at what is delayed",
        RandomStep::notYet,
        (store, at) -> {
          List<Integer> delayed = new ArrayList<>();
          for (String topic : NAMES) {
            if (store.topics().find(topic).isPresent()) {
              delayed.add(store.topics().get(topic).delayed(1000).items().size());
            }
          }
          return "delayed " + delayed;
        });
  }

  InstantSource clock() {
    return clock;
  }

  private RandomStep cancel(String topic) {
    int which = random.nextInt(3);
    return new RandomStep(
        "cancel delayed message " + which + " of log " + topic,
        "cancelled true"::equals,
        (store, at) -> {
          Topic log = store.topics().get(topic);
          List<DelayedMessage> delayed = log.delayed(1 + which).items();
          return delayed.size() <= which
              ? "there is none"
              : "cancelled " + log.cancel(delayed.get(which).append());
        });
  }

  /** What moves a reader, as one operation of a transaction; it has no outcome. */
  Operation read() {
    String topic = anyOf(NAMES, random);
    String reader = anyOf(READERS, random);
    if (random.nextInt(4) == 0) {
      Seek to = randomSeek();
      return new Operation(
          to + " in log " + topic + " for " + reader,
          false,
          (tx, at) -> tx.seek(topic, reader, to));
    }
    return new Operation(
        "read log " + topic + " for " + reader, false, (tx, at) -> tx.read(topic, reader, 2));
  }

  private TopicMessage message() {
    messages++;
    TopicMessage message = TopicMessage.of(Bytes.utf8("v".repeat(random.nextInt(32)) + messages));
    if (random.nextInt(3) == 0) {
      Bytes key = Bytes.utf8("k" + random.nextInt(6));
      message = random.nextInt(5) == 0 ? TopicMessage.tombstone(key) : message.withKey(key);
    }
    if (random.nextInt(3) == 0) {
      message = message.withIdentity("id" + random.nextInt(20));
    }
    if (random.nextInt(3) == 0) {
      message = message.withDeduplicationKey(Bytes.utf8("r" + random.nextInt(30)));
    }
    if (message.deduplicationKey().isEmpty() && random.nextInt(9) == 0) {
      message = message.withSequence("only once " + random.nextInt(3), 1);
    }
    return random.nextInt(4) == 0 ? message.withHeader("h", Bytes.utf8("" + messages)) : message;
  }

  private static String describe(TopicMessage message) {
    return message.key().map(key -> key.toUtf8() + ":").orElse("")
        + message.value().toUtf8()
        + message.identity().map(name -> "=" + name).orElse("");
  }

  RandomStep next() {
    int choice = random.nextInt(100);
    String topic = anyOf(NAMES, random);
    if (choice < 20) {
      return read(topic);
    }
    if (choice < 25) {
      return goOn(topic);
    }
    if (choice < 50) {
      return group(topic);
    }
    if (choice < 65) {
      return seek(topic);
    }
    if (choice < 75) {
      return removeBefore(topic);
    }
    if (choice < 80) {
      return cancel(topic);
    }
    if (choice < 85) {
      return new RandomStep(
          "drop log " + topic,
          "dropped true"::equals,
          (store, at) -> "dropped " + store.topics().drop(topic));
    }
    return create(topic);
  }

  private static RandomStep create(String topic) {
    return new RandomStep(
        "create log " + topic,
        "new"::equals,
        (store, at) -> {
          String age = store.topics().find(topic).isPresent() ? "old" : "new";
          store.topics().createIfAbsent(topic, TOPICS.get(topic));
          return age;
        });
  }

  /** The effect of what is read is an item of a collection. */
  private RandomStep read(String topic) {
    String reader = anyOf(READERS, random);
    int limit = 1 + random.nextInt(5);
    String collection = anyOf(RandomVocabulary.COLLECTIONS, random);
    Optional<Seek> from = random.nextInt(5) == 0 ? Optional.of(randomSeek()) : Optional.empty();
    return new RandomStep(
        "read %d of log %s for %s from %s into %s"
            .formatted(limit, topic, reader, from, collection),
        RandomStep::unlessRefused,
        (store, at) ->
            store.transact(tx -> {
              from.ifPresent(seek -> tx.seek(topic, reader, seek));
              TopicPage page = tx.read(topic, reader, limit);
              tx.put(collection, Bytes.utf8("read"), Bytes.utf8(page.next().toString()));
              return "lapsed " + page.lapsed() + ", read " + page.messages().size();
            }));
  }

  /** A producer goes on behind its last message, or repeats some, or leaves one out. */
  private RandomStep goOn(String topic) {
    String producer = anyOf(READERS, random);
    int skipped = random.nextInt(6) - 2;
    int count = 1 + random.nextInt(3);
    Bytes value = Bytes.utf8("numbered " + ++messages);
    return new RandomStep(
        "append " + count + " to log " + topic + " as " + producer + " from " + skipped + " on",
        RandomStep::unlessRefused,
        (store, at) -> {
          Topic log = store.topics().get(topic);
          long first = log.lastProducerSequence(producer).orElse(7) + 1 + skipped;
          List<TopicMessage> numbered =
              LongStream.range(first, first + count)
                  .mapToObj(i -> TopicMessage.of(value).withSequence(producer, i))
                  .toList();
          Appended appended = log.append(numbered, CommitDurability.SYNC);
          return "from " + first + " at " + appended.first() + ", had " + appended.repeated();
        });
  }

  /** Deadlines pass at once, or never: the clock stands still. */
  private RandomStep group(String topic) {
    String name = anyOf(READERS, random) + "s";
    int choice = random.nextInt(20);
    if (choice < 2) {
      GroupOptions options =
          new GroupOptions(
              1000,
              1 + random.nextInt(4),
              2,
              Optional.of(NAMES.get(0)).filter(dead -> !dead.equals(topic)),
              List.of(0L, 9L));
      return new RandomStep(
          "create group " + name + " of log " + topic + " " + options,
          "new"::equals,
          (store, at) -> {
            Topic log = store.topics().get(topic);
            boolean old = log.info().groups().stream().anyMatch(group -> group.name().equals(name));
            log.createGroupIfAbsent(name, options);
            return old ? "old" : "new";
          });
    }
    if (choice == 2) {
      return new RandomStep(
          "drop group " + name + " of log " + topic,
          "dropped true"::equals,
          (store, at) -> {
            return "dropped " + store.topics().get(topic).group(name).drop();
          });
    }
    return choice < 12 ? poll(topic, name) : settle(topic, name);
  }

  private RandomStep poll(String topic, String group) {
    int limit = 1 + random.nextInt(3);
    return new RandomStep(
        "poll " + limit + " of log " + topic + " in " + group,
        RandomStep::notYet,
        (store, at) -> text(store.topics().get(topic).group(group).poll(limit)));
  }

  private static String text(Deliveries deliveries) {
    StringBuilder text = new StringBuilder("lapsed " + deliveries.lapsed());
    for (Delivery delivery : deliveries.messages()) {
      text.append(' ').append(delivery.position()).append('*').append(delivery.deliveries());
    }
    return text.toString();
  }

  /** One of those that are in flight, or were. */
  private RandomStep settle(String topic, String name) {
    int behind = 1 + random.nextInt(3);
    int choice = random.nextInt(3);
    return new RandomStep(
        List.of("give back ", "acknowledge ", "acknowledge in a transaction ").get(choice)
            + behind
            + " of log "
            + topic
            + " in "
            + name,
        "settled 1"::equals,
        (store, at) -> {
          ConsumerGroup group = store.topics().get(topic).group(name);
          List<Long> position = List.of(group.info().committed() + behind);
          return "settled "
              + switch (choice) {
                case 0 -> group.retry(position, 0);
                case 1 -> group.acknowledge(position);
                default -> store.transact(tx -> tx.acknowledge(topic, name, position));
              };
        });
  }

  private Seek randomSeek() {
    return random.nextBoolean() ? Seek.fromEnd(random.nextInt(5)) : Seek.after(5);
  }

  private RandomStep seek(String topic) {
    String reader = anyOf(READERS, random);
    boolean removes = random.nextInt(3) == 0;
    Seek to = randomSeek();
    return new RandomStep(
        (removes ? "remove " : to + " for ") + reader + " of log " + topic,
        answer -> !answer.startsWith(RandomStep.REFUSED) && !answer.equals("removed false"),
        (store, at) -> {
          Topic log = store.topics().get(topic);
          if (removes) {
            return "removed " + log.reader(reader).remove();
          }
          log.reader(reader).seek(to);
          return "placed";
        });
  }

  private RandomStep removeBefore(String topic) {
    int left = random.nextInt(12);
    return new RandomStep(
        "leave " + left + " in log " + topic,
        answer -> answer.startsWith("removed") && !answer.equals("removed 0"),
        (store, at) -> {
          Topic log = store.topics().get(topic);
          return "removed " + log.removeBefore(Math.max(0, log.info().last() + 1 - left));
        });
  }
}
