package io.levee.cli.message;

import static io.levee.cli.BranchStore.bodies;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All commands choose the same messages of an application's store. */
final class FiltersTest {

  private static final Destination WORK = Destination.queue("work");
  private static final List<String> BODIES = List.of("red-a", "blue-a", "red-b", "blue-b");

  private final ManualClock clock = new ManualClock(Instant.parse("2020-03-01T12:00:00Z"));

  @TempDir private Path root;

  /** One message a minute. */
  @BeforeEach
  void fill() {
    try (MessageStore store = open("data")) {
      store.declare(WORK);
      Topic log = store.topics().create("log", TopicOptions.KEEP_ALL);
      for (String body : BODIES) {
        BranchStore.put(store, WORK, message(body));
        log.append(TopicMessage.of(Bytes.utf8(body)));
        clock.advance(Duration.ofMinutes(1));
      }
    }
  }

  private static Message message(String body) {
    return Message.of(Bytes.utf8("h"), Bytes.utf8(body));
  }

  private MessageStore open(String name) {
    return LevelDbMessageStore.open(
        root.resolve(name),
        StoreOptions.DEFAULT
            .withDiskReserveBytes(0)
            .withHousekeepingIntervalMillis(0)
            .withClock(clock));
  }

  /** Runs a command line, split at spaces, in which {@code /NAME} is a file of the test. */
  private Levee.Result run(String line) {
    return Levee.run(
        Stream.of(line.split(" "))
            .map(word -> word.startsWith("/") ? root.resolve(word.substring(1)) : word)
            .toArray());
  }

  private Levee.Result succeed(String line) {
    return run(line).assertDone();
  }

  private List<String> browse(String line, String field) throws IOException {
    List<String> values = new ArrayList<>();
    succeed("browse " + line + " --json")
        .json()
        .get("messages")
        .forEach(message -> values.add(message.at(field).asText()));
    return values;
  }

  @ParameterizedTest
  @CsvSource({
    "--contains red, red-a red-b",
    "--contains red --limit 1, red-a",
    "--contains blue --contains=-b, blue-b",
    "--contains red --id 2 --id 3, red-b",
    "--since 2020-03-01T12:01:00Z --until 2020-03-01T12:02:00Z, blue-a red-b",
    "--selector header='h' --since 2020-03-01T12:00:01Z --contains blue, blue-a blue-b"
  })
  void everyCommandChoosesTheSame(String filters, String expected) throws IOException {
    List<String> chosen = List.of(expected.split(" "));
    List<String> others = BODIES.stream().filter(body -> !chosen.contains(body)).toList();

    assertThat(browse("/data work " + filters, "/body/value")).isEqualTo(chosen);
    succeed("backup /data /backup");
    assertThat(browse("/backup work " + filters, "/body/value")).isEqualTo(chosen);
    succeed("restore /backup /restored");
    succeed("delete /restored work --yes " + filters);
    assertThat(browse("/restored work", "/body/value")).isEqualTo(others);
    try (MessageStore running = open("data")) {
      assertThat(browse("/data work " + filters, "/body/value")).isEqualTo(chosen);
      succeed("export /data /part.jsonl --destination work " + filters);
      succeed("move /data work --to parked --online --yes " + filters);
      assertThat(bodies(running, Destination.queue("parked"))).isEqualTo(chosen);
      assertThat(bodies(running, WORK)).isEqualTo(others);
    }
    succeed("import /part.jsonl /copy --create");
    try (MessageStore copy = open("copy")) {
      assertThat(bodies(copy, WORK)).isEqualTo(chosen);
    }
  }

  @Test
  void aLimitedExportHasWhatTheSameDeletionTakes() throws IOException {
    Files.writeString(
        root.resolve("mixed.jsonl"),
        """
        {"destination": "q", "body": "low", "priority": 1, "prioritized": true}
        {"destination": "q", "body": "usual"}
        {"destination": "q", "body": "urgent", "priority": 9, "prioritized": true}
        """);
    succeed("import /mixed.jsonl /broker --create");

    succeed("export /broker /part.jsonl --destination q --contains u --limit 1");
    succeed("delete /broker q --yes --contains u --limit 1");
    succeed("import /part.jsonl /broker");

    assertThat(browse("/broker q", "/body/value")).containsExactly("urgent", "usual", "low");
  }

  @Test
  void aPartialExportSaysSoAndKeepsTheLogsPositions() throws IOException {
    assertThat(succeed("export /data /part.jsonl --contains red").text()).contains("is partial");

    assertThat(Files.readAllLines(root.resolve("part.jsonl")).get(0)).contains("\"partial\":true");
    assertThat(succeed("import /part.jsonl /copy --create").err())
        .anyMatch(line -> line.contains("partial export"));
    try (MessageStore copy = open("copy")) {
      Topic log = copy.topics().get("log");
      log.append(TopicMessage.of(Bytes.utf8("new")));
      assertThat(log.read(Seek.beginning(), 10).messages())
          .map(each -> each.position() + " " + each.message().value().toUtf8())
          .containsExactly("1 red-a", "3 red-b", "5 new");
    }
    assertThat(succeed("export /data /all.jsonl").text()).doesNotContain("is partial");
    assertThat(Files.readString(root.resolve("all.jsonl"))).doesNotContain("partial");
    assertThat(run("export /data /none.jsonl --id a:1").status()).isEqualTo(Exit.BAD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--contains red", "--limit 9", "--since 1h", "--id 1", "--delayed"})
  void kahaDbTakesNoFilter(String filter) {
    Levee.Result result = run("export /data --kahadb /kahadb --allow-incomplete " + filter);

    assertThat(result.status()).isEqualTo(Exit.USAGE);
    assertThat(result.err()).last().asString().contains("--kahadb takes no filter");
    assertThat(root.resolve("kahadb")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--contains=", "--limit 2", "--since 7", "--since 1h --until 2h"})
  void aDeletionNeedsARealFilter(String filter) {
    assertThat(run("delete /data work --yes " + filter).status()).isEqualTo(Exit.USAGE);

    try (MessageStore store = open("data")) {
      assertThat(bodies(store, WORK)).isEqualTo(BODIES);
    }
  }

  /** A broker makes a job for each part of a composite name, but an import does not. */
  @Test
  void aJobIsNotDeletedForOneOfItsDestinations() throws IOException {
    Files.writeString(
        root.resolve("jobs.jsonl"),
        """
        {"type": "job", "destination": "a,b", "body": "both", "dueAt": "2999-01-01T00:00:00Z"}
        {"type": "job", "destination": "a", "body": "own", "dueAt": "2999-01-02T00:00:00Z"}
        """);
    succeed("import /jobs.jsonl /broker --create");
    assertThat(browse("/broker a --delayed", "/body/value")).containsExactly("both", "own");

    Levee.Result result = run("purge /broker a --delayed --yes");

    assertThat(result.status()).isEqualTo(Exit.BAD);
    assertThat(result.text()).contains("Deleted 1 message", "delete it from scheduler://JMS");
    assertThat(browse("/broker scheduler://JMS", "/body/value")).containsExactly("both");
    assertThat(browse("/broker b --delayed", "/body/value")).containsExactly("both");
  }

  @Test
  void findsATextThatCrossesAnyBorderOfALargeBody() throws IOException {
    try (MessageStore store = open("data")) {
      StoreTransaction sends = store.begin();
      for (int border : List.of(1 << 16, 1 << 18, 1 << 20)) {
        for (int before : List.of(1, 5)) {
          sends.enqueue(WORK, message("x".repeat(border - before) + "needle" + "x".repeat(9)));
        }
      }
      sends.enqueue(WORK, message("needl".repeat(100_000)));
      sends.commit();
    }

    assertThat(browse("/data work --contains needle", "/position"))
        .containsExactly("5", "6", "7", "8", "9", "10");
  }
}
