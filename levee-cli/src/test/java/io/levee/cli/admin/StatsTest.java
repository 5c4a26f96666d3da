package io.levee.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who holds the disk, as {@code levee stats} tells it. */
class StatsTest {

  private static final Destination NEWS = Destination.topic("news");

  @TempDir private Path directory;

  @Test
  void theLargestHoldersComeFirst() throws IOException {
    new BranchStore(directory).change(StatsTest::fill);

    assertThat(Levee.run("stats", directory).text())
        .contains(
            """
            Largest disk users  Type             Bytes
            queue://orders      destination         34
            topic://news        destination         14
            topic://news desk   subscription        14
            effects             collection           9
            7:747831:62         branch in doubt      7
            """)
        .contains(
            """
            JMS topic  Messages  Bytes  Enqueued
            news              1     14         1

            Subscription  JMS topic  Pending messages  Pending bytes
            desk          news                      1             14

            Collection  Items  Bytes
            effects         1      9
            """)
        .doesNotContain("Dead-letter channel");
  }

  @Test
  void keptFilesCountOnceAndNotAsTheLog() throws IOException {
    new BranchStore(directory).change(StatsTest::fill);
    Path segment;
    try (Stream<Path> files = Files.walk(directory)) {
      segment =
          files
              .filter(file -> file.getFileName().toString().startsWith("segment-"))
              .findAny()
              .orElseThrow();
    }
    JsonNode before = Levee.run("stats", directory, "--json").json();
    Path kept = Files.createDirectory(segment.resolveSibling("levee.kept"));
    Files.createLink(kept.resolve(segment.getFileName()), segment);
    Files.write(kept.resolve("segment-0000000099"), new byte[1000]);

    JsonNode after = Levee.run("stats", directory, "--json").json();
    assertThat(after.at("/disk/log")).isEqualTo(before.at("/disk/log"));
    assertThat(after.at("/disk/kept for repair").asLong()).isEqualTo(1000);
  }

  @Test
  void programsAreToldTheSame() throws IOException {
    new BranchStore(directory).change(StatsTest::fill);

    JsonNode stats = Levee.run("stats", directory, "--json").json();
    assertThat(stats.at("/holders/0/kind").asText()).isEqualTo("destination");
    assertThat(stats.at("/holders/0/name").asText()).isEqualTo("queue://orders");
    assertThat(stats.at("/holders/0/count").asLong()).isEqualTo(1);
    assertThat(stats.at("/holders/0/bytes").asLong()).isEqualTo(34);
    assertThat(stats.at("/keyBytes/entry").isNumber()).isTrue();
    assertThat(stats.at("/collections/0/name").asText()).isEqualTo("effects");
    assertThat(stats.at("/collections/0/bytes").asLong()).isEqualTo(9);
  }

  @Test
  void logTopicsAreListedWithTheirReadersAndGroups() throws IOException {
    new BranchStore(directory).change(StatsTest::fillLogTopics);

    assertThat(Levee.run("stats", directory).text())
        .contains(
            """
            Log topic    Messages  Bytes  First  Last  Delayed
            clicks              3      3      1     3        0
            quiet\\u001b         0      0      1     0        0

            Reader   Log topic  Position  Lag
            billing  clicks            1    2

            Consumer group  Log topic  Committed  Lag  In flight
            workers         clicks             0    3          1
            """,
            "Messages  3 (3 bytes)");
    JsonNode stats = Levee.run("stats", directory, "--json").json();
    assertThat(stats.at("/logTopics/0/readers/0/lag").asLong()).isEqualTo(2);
    assertThat(stats.at("/logTopics/0/groups/0/inFlight").asLong()).isEqualTo(1);
    assertThat(stats.at("/logTopics/1/messageCount").isNumber()).isTrue();
  }

  @Test
  void aDeadLetterThatABranchHoldsCountsForItsOrigin() throws IOException {
    new BranchStore(directory).change(StatsTest::holdADeadLetter);

    JsonNode stats = Levee.run("stats", directory, "--json").json();

    assertThat(stats.at("/destinations/1/deadLettersByOrigin").toString())
        .isEqualTo("{\"queue://orders\":1}");
    assertThat(stats.at("/destinations/1/heldCount").asLong()).isEqualTo(1);
  }

  private static void fillLogTopics(MessageStore store) {
    store.topics().create("quiet\u001b", TopicOptions.KEEP_ALL);
    Topic clicks = store.topics().create("clicks", TopicOptions.KEEP_ALL);
    Stream.of("a", "b", "c").forEach(value -> clicks.append(TopicMessage.of(Bytes.utf8(value))));
    clicks.reader("billing").read(1);
    clicks.createGroup("workers", GroupOptions.withAckDeadlineMillis(86_400_000)).poll(1);
  }

  private static void holdADeadLetter(MessageStore store) {
    store.declare(Destination.deadLetterChannel("dead"));
    StoreTransaction failure = store.begin();
    failure.deadLetter(
        BranchStore.put(store, BranchStore.ORDERS, BranchStore.message("x")), "dead", "invalid");
    Position letter = failure.commit().outcomes().get(0).position().orElseThrow();
    BranchStore.prepare(store, BranchStore.branch(1), work -> work.acknowledge(letter));
  }

  private static void fill(MessageStore store) {
    store.declare(NEWS);
    store.subscriptions().subscribe(NEWS, Bytes.utf8("4:desk"), Bytes.EMPTY, Start.AT_FIRST);
    BranchStore.put(store, BranchStore.ORDERS, BranchStore.message("x".repeat(30)));
    BranchStore.put(store, NEWS, BranchStore.message("0123456789"));
    store.collections().declare("effects");
    StoreTransaction effect = store.begin();
    effect.put("effects", Bytes.utf8("paid"), Bytes.utf8("12345"));
    effect.commit(CommitDurability.SYNC);
    BranchStore.prepare(
        store,
        BranchStore.branch(1),
        work -> work.enqueue(BranchStore.ORDERS, BranchStore.message("new")));
  }
}
