package io.levee.cli.edit;

import static io.levee.cli.BranchStore.message;
import static io.levee.cli.BranchStore.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wildcards in the sources of every command, on an application's store. */
final class WildcardTest {

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);

  @TempDir private Path directory;
  private MessageStore store;

  @BeforeEach
  void fill() {
    store = LevelDbMessageStore.open(directory, OPTIONS);
    send("DLQ.a", "a1", "a2");
    send("DLQ.b.eu", "b1");
    send("DLQ.empty");
    send("DLQX", "x1");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void send(String queue, String... bodies) {
    store.declare(Destination.queue(queue));
    Stream.of(bodies).forEach(body -> put(store, Destination.queue(queue), message(body)));
  }

  private Levee.Result run(String line) {
    return Levee.run(Levee.words(line, directory));
  }

  private List<String> bodies(String source) throws IOException {
    return run("browse DIR " + source + " --json").json().findValues("body").stream()
        .map(body -> body.get("value").asText())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPurgeListsItsMatchesAndKeepsTheOthers(boolean stopped) throws IOException {
    if (stopped) {
      store.close();
    }
    assertThat(run("purge DIR DLQ.> --dry-run --online").out())
        .startsWith(
            "Would delete 2 messages from queue://DLQ.a.",
            "Would delete 1 message from queue://DLQ.b.eu.",
            "Would delete 0 messages from queue://DLQ.empty.",
            "Would delete 3 messages in all, from 3 matches of DLQ.>.");

    JsonNode report = run("purge DIR DLQ.> --yes --json --online").assertDone().json();

    assertThat(report.findValuesAsText("changed")).containsExactly("3", "2", "1", "0");
    assertThat(bodies(">")).containsExactly("x1");
  }

  @Test
  void whatArrivesAfterThePlanStays() throws IOException {
    Levee.Result result =
        Levee.answering(
            () -> {
              send("DLQ.a", "late");
              send("DLQ.empty", "first");
              send("DLQ.new", "new");
              return "yes\n";
            },
            Levee.words("move DIR DLQ.> --to parked --all --online", directory));

    assertThat(result.lastLine()).startsWith("Moved 3 messages in all");
    assertThat(bodies("DLQ.>")).containsExactly("late", "first", "new");
    assertThat(bodies("parked")).containsExactly("a1", "a2", "b1");
  }

  @Test
  void aQueueWithTheWildcardsNameIsTakenAlone() throws IOException {
    send("DLQ.>", "literal");
    store.close();
    assertThat(run("export DIR " + directory + ".jsonl --destination DLQ.>").text())
        .contains(" 1 message");
    Files.delete(Path.of(directory + ".jsonl"));

    Levee.Result purge = run("purge DIR DLQ.> --yes");

    assertThat(purge.out()).containsExactly("Deleted 1 message from queue://DLQ.>.");
    assertThat(purge.err()).singleElement().asString().contains("'wildcard:DLQ.>'");
    assertThat(bodies("wildcard:DLQ.>")).containsExactly("a1", "a2", "b1");
    run("purge DIR exact:DLQ.* --yes").assertRefused(Exit.FAILED, "has no DLQ.*");
  }

  @Test
  void aTargetThatMatchesIsNoSourceAndTheLimitIsForAll() throws IOException {
    send("DLQ.c", "c1", "c2");
    store.close();

    Levee.Result move = run("move DIR DLQ.> --to DLQ.b.eu --all --limit 3 --yes").assertDone();

    assertThat(move.err()).singleElement().asString().contains("DLQ.b.eu matches too");
    assertThat(bodies("DLQ.b.eu")).containsExactly("b1", "a1", "a2", "c1");
    assertThat(bodies("DLQ.c")).containsExactly("c2");
  }

  @Test
  void mistakesChangeNothing() throws IOException {
    store.declare(Destination.topic("DLQ.news"));
    store.close();

    run("purge DIR DLQ. --yes").assertRefused(Exit.FAILED, "'DLQ.>', put it in quotes");
    run("purge DIR DLQ.*. --yes").assertRefused(Exit.FAILED, "'DLQ.*.>', put it in quotes");
    run("purge DIR DQL.> --yes").assertRefused(Exit.FAILED, "no match for DQL.>");
    run("purge DIR DLQ.> --yes").assertRefused(Exit.FAILED, "queue://DLQ.>, topic://DLQ.>");
    run("delete DIR queue://DLQ.> --id 1 --yes").assertRefused(Exit.USAGE, "needs one source");
    run("delete DIR queue://DLQ.> --id p:1 --yes").assertRefused(Exit.FAILED, "No message p:1");
    assertThat(bodies("queue://>")).containsExactly("a1", "a2", "b1", "x1");
  }

  @Test
  void browsePagesThroughAllMatchesAndExportWritesThem(@TempDir Path other) throws IOException {
    store.close();
    List<String> seen = new ArrayList<>();
    for (String after = ""; after != null; ) {
      JsonNode page = run("browse DIR DLQ.> --limit 1 --json" + after).assertDone().json();
      seen.add(
          page.at("/messages/0/fields/source").asText()
              + " "
              + page.at("/messages/0/body/value").asText());
      after = page.get("next").isNull() ? null : " --after " + page.get("next").asText();
    }
    Path file = other.resolve("dead.jsonl");
    run("export DIR " + file + " --destination DLQ.*.eu").assertDone();

    assertThat(seen).containsExactly("queue://DLQ.a a1", "queue://DLQ.a a2", "queue://DLQ.b.eu b1");
    assertThat(file).content().contains("DLQ.b.eu").doesNotContain("DLQ.a", "DLQX");
  }

  @Test
  void retriesDelayedJobsAndSubscriptionsTakeAWildcard() throws IOException {
    StoreTransaction work = store.begin();
    for (String name : List.of("a", "b")) {
      Destination jobs = Destination.queue("jobs." + name);
      Destination topic = Destination.topic("news." + name);
      store.declare(jobs);
      store.declare(topic);
      store.declare(Destination.deadLetterChannel("dead." + name));
      store.subscriptions().subscribe(topic, Bytes.utf8(name), Bytes.EMPTY, Start.AT_FIRST);
      work.enqueue(topic, message("news-" + name));
      work.enqueueAfter(jobs, message("later-" + name), 3_600_000);
      work.enqueueDeadLetter(jobs, message("dead-" + name), 1, "dead." + name, "failed");
    }
    work.commit();
    store.close();

    run("dlq retry DIR dead.* --all --yes").assertDone();
    run("run-now DIR jobs.* --all --yes").assertDone();
    run("purge DIR news.> --subscription a --yes").assertDone();

    assertThat(bodies("jobs.*")).containsExactly("dead-a", "later-a", "dead-b", "later-b");
    assertThat(bodies("news.*")).containsExactly("news-b");
  }
}
