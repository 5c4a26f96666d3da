package io.levee.cli.transfer;

import static io.levee.cli.BranchStore.commit;
import static io.levee.cli.transfer.Transfers.OPTIONS;
import static io.levee.cli.transfer.Transfers.fail;
import static io.levee.cli.transfer.Transfers.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.BranchStore;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import io.levee.store.Subscriptions;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Export and import of what applications store through the Java API. */
final class EmbeddedRoundTripTest {

  private static final Destination WORK = Destination.queue("work");
  private static final Destination FEED = Destination.topic("feed");
  private static final Bytes BINARY = Bytes.fromHex("00ff80");

  @TempDir Path root;
  private final ManualClock clock = new ManualClock(Instant.now().minus(Duration.ofDays(1)));

  private LevelDbMessageStore open(String name) {
    return LevelDbMessageStore.open(root.resolve(name), OPTIONS.withClock(clock));
  }

  private void copy(Object... options) throws IOException {
    Path file = root.resolve("all.jsonl");
    succeed(
        Stream.concat(Stream.of("export", root.resolve("source"), file), Stream.of(options))
            .toArray());
    succeed("import", file, root.resolve("copy"));
    assertThat(Transfers.renumbered(Transfers.records(root.resolve("copy"))))
        .isEqualTo(Transfers.renumbered(Transfers.records(root.resolve("source"), options)));
  }

  /** A mark whose message a filter or damage has left out would make the starter delete a row. */
  @Test
  void theMarksOfTheSpringStarterAreNeitherExportedNorImported() throws IOException {
    try (MessageStore store = open("source")) {
      for (String name : List.of("levee.jobs", "levee.jobs/queue://work", "levee.jobs2")) {
        store.collections().declare(name);
        commit(store, tx -> tx.put(name, BINARY, BINARY));
      }
    }
    assertThat(Transfers.records(root.resolve("source")))
        .hasSize(2)
        .allMatch(line -> line.contains("collection://levee.jobs2"));

    Path older =
        Transfers.write(
            root,
            "{'type':'item','destination':'collection://levee.jobs','key':'owner','body':'a 1 b'}");
    succeed("import", older, root.resolve("source"));
    try (MessageStore store = open("source")) {
      assertThat(store.collections().get("levee.jobs", Bytes.utf8("owner"))).isEmpty();
    }
  }

  /** Its jobs would all look undecodable, and be moved out of their queue. */
  @Test
  void skipRefusesTheStoreOfAService() throws IOException {
    open("service/store").close();
    Files.createFile(root.resolve("service").resolve(BrokerLayout.SERVICE_FILE));

    assertThat(Transfers.fail("skip", root.resolve("service"), "20000000010000000000000000000001"))
        .contains("is not a broker's store. Use 'levee repair'.");
  }

  @Test
  void queuesDeadLettersSubscriptionsAndCollections() throws IOException {
    DestinationOptions options =
        DestinationOptions.DEFAULT.withLanes(2).deadLetteringExpiredTo("dead");
    Message urgent =
        Message.of(BINARY, BINARY)
            .inLane(1)
            .withIdentity(MessageIdentity.of("p", 7))
            .expiringAt(clock.millis() + 1_000);
    Message retained = BranchStore.message("last value");
    try (MessageStore store = open("source")) {
      store.declare(WORK, options);
      store.declare(Destination.queue("gone"));
      store.declare(Destination.deadLetterChannel("dead"));
      for (Destination origin : List.of(WORK, Destination.queue("gone"))) {
        Position failed =
            BranchStore.put(
                store, origin, urgent.inLane(0).withIdentity(MessageIdentity.of(origin.name(), 1)));
        commit(store, tx -> tx.recordRedelivery(failed));
        commit(store, tx -> tx.deadLetter(failed, "dead", "poison"));
      }
      store.remove(Destination.queue("gone"));
      Position position = BranchStore.put(store, WORK, urgent);
      commit(store, tx -> tx.recordRedelivery(position));
      BranchStore.put(
          store, WORK, BranchStore.message("again").withIdentity(MessageIdentity.of("work", 1)));
      store.declare(FEED);
      store.subscriptions().subscribe(FEED, BINARY, Bytes.EMPTY, Subscriptions.Start.AFTER_LAST);
      store
          .subscriptions()
          .subscribe(FEED, Bytes.utf8("slow"), BINARY, Subscriptions.Start.AFTER_LAST);
      List.of("a", "b", "c")
          .forEach(body -> BranchStore.put(store, FEED, BranchStore.message(body)));
      store.collections().declare("empty");
      store.collections().declare("state");
      commit(
          store,
          tx -> {
            tx.settle(FEED, BINARY, 2);
            tx.retain(FEED, retained);
            tx.put("state", BINARY, Bytes.utf8("value"));
          });
    }
    copy();

    try (MessageStore store = open("copy")) {
      assertThat(store.destinations())
          .map(info -> info.destination().name())
          .containsExactly("work", "feed", "dead");
      assertThat(store.find(WORK).orElseThrow().options()).isEqualTo(options);
      StoredMessage stored = store.browse(WORK, PageRequest.first(9).inLane(1)).items().get(0);
      assertThat(stored)
          .isEqualTo(
              new StoredMessage(
                  stored.position(),
                  BINARY,
                  Optional.of(BINARY),
                  3,
                  urgent.identity(),
                  urgent.expiresAtMillis(),
                  clock.millis(),
                  1));
      assertThat(store.deadLetters().list("dead", 0, 9).items())
          .map(letter ->
              List.of(
                  letter.origin().name(),
                  letter.reason(),
                  letter.redeliveries(),
                  letter.deadLetteredAtMillis()))
          .containsExactly(
              List.of("work", "poison", 1, clock.millis()),
              List.of("gone", "poison", 1, clock.millis()));
      assertThat(store.subscriptions().browse(FEED, BINARY, PageRequest.first(9)).items())
          .map(message -> message.body().orElseThrow().toUtf8())
          .containsExactly("a", "c");
      assertThat(store.retained(FEED)).contains(retained);
      assertThat(store.collections().get("state", BINARY)).contains(Bytes.utf8("value"));
      assertThat(store.collections().find("empty")).isPresent();
    }
    assertThat(
            succeed(
                    "export",
                    root.resolve("source"),
                    "--kahadb",
                    root.resolve("kahadb"),
                    "--allow-incomplete")
                .err())
        .anyMatch(line ->
            line.contains("queue://work, which a broker did not create: left out 2 messages"))
        .anyMatch(line -> line.contains("collection state: left out 1 item"));
  }

  @Test
  void logTopicsKeepPositionsTimesReadersAndGroups() throws IOException {
    Random random = new Random(28);
    List<String> names = List.of("compacted", "trimmed", "drained", "letters");
    Map<String, List<Object>> expected = new HashMap<>();
    try (LevelDbMessageStore store = open("source")) {
      Topic compacted =
          store.topics().create("compacted", TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT));
      Topic trimmed =
          store
              .topics()
              .create(
                  "trimmed",
                  TopicOptions.KEEP_ALL.retainingMessages(10).deduplicatingMillis(5_000));
      Topic drained = store.topics().create("drained", TopicOptions.KEEP_ALL);
      store.topics().create("letters", TopicOptions.KEEP_ALL);
      for (int i = 0; i < 60; i++) {
        clock.advance(Duration.ofMillis(random.nextInt(2)));
        TopicMessage message =
            TopicMessage.of(Bytes.utf8("v" + i)).withHeader("h", BINARY).withEventAt(i);
        TopicMessage keyed =
            message.withKey(Bytes.utf8("k" + random.nextInt(15))).withSequence("p", i);
        TopicMessage named =
            message.withIdentity("i" + i).withDeduplicationKey(Bytes.utf8("d" + i));
        commit(
            store,
            tx -> {
              tx.append("compacted", keyed);
              tx.append("trimmed", named);
              tx.append("drained", message);
            });
      }
      drained.removeBefore(61);
      compacted.reader("r").seek(Seek.after(50));
      trimmed.appendAt(
          TopicMessage.of(BINARY), Instant.now().plus(Duration.ofDays(1)).toEpochMilli());
      ConsumerGroup group =
          trimmed.createGroup(
              "g",
              GroupOptions.withAckDeadlineMillis(500)
                  .holding(5)
                  .givingUpAfter(3)
                  .deadLetteringTo("letters"));
      group.poll(3).messages().forEach(group::acknowledge);
      for (int round = 0; round < 5; round++) {
        clock.advance(Duration.ofMillis(10));
        store.runHousekeeping();
      }
      assertThat(compacted.info().count()).isLessThanOrEqualTo(15);
      names.forEach(name -> expected.put(name, state(store, name)));
    }
    copy();

    try (LevelDbMessageStore store = open("copy")) {
      names.forEach(name -> assertThat(state(store, name)).isEqualTo(expected.get(name)));
      Topic compacted = store.topics().get("compacted");
      Bytes key =
          compacted.read(Seek.beginning(), 1).messages().get(0).message().key().orElseThrow();
      long count = compacted.info().count();
      assertThat(compacted.append(TopicMessage.of(BINARY).withKey(key).withSequence("p", 60)))
          .isEqualTo(61);
      assertThat(
              store
                  .topics()
                  .get("trimmed")
                  .append(TopicMessage.of(BINARY).withDeduplicationKey(Bytes.utf8("d58"))))
          .isEqualTo(59);
      assertThat(store.topics().get("drained").append(TopicMessage.of(BINARY))).isEqualTo(61);
      for (int round = 0; round < 5; round++) {
        clock.advance(Duration.ofMillis(10));
        store.runHousekeeping();
      }
      assertThat(compacted.info().count()).as("compaction goes on").isEqualTo(count);
    }
    succeed("check", root.resolve("copy"));

    succeed(
        "export",
        root.resolve("source"),
        root.resolve("one.jsonl"),
        "--destination",
        "log://trimmed");
    succeed("import", root.resolve("one.jsonl"), root.resolve("one"));
    assertThat(fail("import", root.resolve("one.jsonl"), root.resolve("copy")))
        .contains("Line 2: Log topic trimmed is in use");
  }

  private static List<Object> state(MessageStore store, String name) {
    Topic topic = store.topics().get(name);
    TopicInfo info = topic.info();
    TopicPage page = topic.read(Seek.after(0), 100);
    return List.of(
        info.options(),
        info.first(),
        info.last(),
        info.count(),
        info.bytes(),
        info.delayed(),
        info.readers(),
        info.groups(),
        page.lapsed(),
        page.messages().stream()
            .map(stored ->
                List.of(
                    stored.position(),
                    stored.appendedAtMillis(),
                    stored.message().anonymous(),
                    stored.message().identity()))
            .toList());
  }

  @ParameterizedTest
  @CsvSource({"commit, kept sent", "rollback, taken kept"})
  void inDoubtBranchesNeedAnOutcome(String outcome, String bodies) throws IOException {
    try (MessageStore store = open("source")) {
      store.declare(BranchStore.ORDERS);
      Position taken = BranchStore.put(store, BranchStore.ORDERS, BranchStore.message("taken"));
      BranchStore.put(store, BranchStore.ORDERS, BranchStore.message("kept"));
      BranchStore.prepare(
          store,
          BranchStore.branch(1),
          tx -> {
            tx.acknowledge(taken);
            tx.enqueue(BranchStore.ORDERS, BranchStore.message("sent"));
          });
    }
    Path source = root.resolve("source");
    List<String> before = Transfers.files(source);
    assertThat(fail("export", source, root.resolve("all.jsonl")))
        .contains("1 in-doubt XA branch", "--in-doubt");
    assertThat(root.resolve("all.jsonl")).doesNotExist();

    succeed("export", source, root.resolve("all.jsonl"), "--in-doubt", outcome);
    succeed("import", root.resolve("all.jsonl"), root.resolve("copy"));

    assertThat(new BranchStore(root.resolve("copy")).bodies()).containsExactly(bodies.split(" "));
    assertThat(Transfers.files(source)).isEqualTo(before);
  }
}
