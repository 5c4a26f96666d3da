package io.levee.cli.edit;

import static io.levee.cli.BranchStore.ORDERS;
import static io.levee.cli.BranchStore.message;
import static io.levee.cli.BranchStore.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.BranchStore;
import io.levee.cli.FileTree;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits of a store that an application wrote. */
final class EditTest {

  private static final Destination NEWS = Destination.topic("news");
  private static final String HELD = "held by the in-doubt XA branch 7:747831:62";

  @TempDir private Path directory;

  /** orders: a, b (held), c. dead: late and bad from orders. news: x, y (held for one). */
  @BeforeEach
  void fill() throws IOException {
    new BranchStore(directory).change(EditTest::fill);
  }

  private static void fill(MessageStore store) {
    store.declare(Destination.deadLetterChannel("dead"));
    store.declare(NEWS);
    store.subscriptions().subscribe(NEWS, Bytes.utf8("one"), Bytes.EMPTY, Start.AT_FIRST);
    store.subscriptions().subscribe(NEWS, Bytes.utf8("two"), Bytes.EMPTY, Start.AT_FIRST);
    store.topics().create("log", TopicOptions.KEEP_ALL).append(TopicMessage.of(Bytes.utf8("l")));
    List<Position> orders =
        Stream.of("a", "b", "c", "late", "bad").map(it -> put(store, ORDERS, message(it))).toList();
    Stream.of("x", "y").forEach(body -> put(store, NEWS, message(body)));
    StoreTransaction failures = store.begin();
    failures.deadLetter(orders.get(3), "dead", "timeout");
    failures.deadLetter(orders.get(4), "dead", "invalid");
    failures.commit();
    BranchStore.prepare(
        store,
        BranchStore.branch(1),
        work -> {
          work.acknowledge(orders.get(1));
          work.settle(NEWS, Bytes.utf8("one"), 2);
        });
  }

  /** Runs a command line, split at spaces, in which DIR is the store and _ is a space. */
  private Levee.Result run(String line) {
    return Levee.run(
        Stream.of(line.split(" "))
            .map(word -> word.equals("DIR") ? directory : word.replace('_', ' '))
            .toArray());
  }

  private JsonNode json(String line) throws IOException {
    return run(line + " --json").json();
  }

  private List<String> bodies(String source) throws IOException {
    return json("browse DIR " + source).findValues("body").stream()
        .map(body -> body.get("value").asText())
        .toList();
  }

  @Test
  void dryRunsMistakesAndEmptySelectionsWriteNothing() throws IOException {
    Map<Path, String> before = FileTree.state(directory);

    assertThat(run("move DIR orders --to parked --all --dry-run").out())
        .containsExactly(
            "Would move 2 messages from queue://orders.",
            "  2 messages to queue://parked (new)",
            "Would leave 1 message: " + HELD + ".");
    assertThat(json("purge DIR dead --dry-run").get("changed").asInt()).isEqualTo(2);
    assertThat(run("dlq retry DIR dead --all --dry-run").status()).isEqualTo(Exit.DONE);
    assertThat(run("delete DIR orders --selector redeliveries>0 --yes").out())
        .containsExactly("Deleted 0 messages from queue://orders.");
    assertRefused("purge DIR orders", Exit.USAGE, "Pass --yes");
    assertRefused("delete DIR orders --yes", Exit.USAGE, "Specify --id, --selector, --contains");
    assertRefused("move DIR orders --to x --yes", Exit.USAGE, "Specify one of");
    assertRefused("delete DIR orders --selector a= --yes", Exit.USAGE, "not a JMS selector");
    assertRefused("delete DIR orders --id 1 --id 9 --yes", Exit.FAILED, "No message 9 in");
    assertRefused("delete DIR log --id 1 --yes", Exit.FAILED, "append-only");
    assertRefused("move DIR orders --to orders --all --yes", Exit.FAILED, "source and target");
    assertRefused("move DIR news --to orders --all --yes", Exit.FAILED, "with --subscription");
    assertRefused("dlq retry DIR ActiveMQ.DLQ --all --yes", Exit.FAILED, "has no ActiveMQ.DLQ");

    assertThat(FileTree.state(directory)).isEqualTo(before);
  }

  private void assertRefused(String line, int status, String reason) {
    run(line).assertRefused(status, reason);
  }

  @Test
  void heldMessagesAreShownReportedAndLeft() throws IOException {
    assertThat(bodies("orders")).containsExactly("a", "b", "c");
    assertThat(json("browse DIR orders").findValuesAsText("heldBy")).containsExactly("7:747831:62");

    Levee.Result purge = run("purge DIR orders --yes");

    assertThat(purge.out())
        .containsExactly(
            "Deleted 2 messages from queue://orders.", "Left 1 message: " + HELD + ".");
    assertThat(purge.status()).isEqualTo(Exit.BAD);
    assertThat(json("delete DIR orders --id 2 --yes").at("/left").get(HELD).asInt()).isEqualTo(1);
    run("xa rollback DIR --all --yes");
    assertThat(new BranchStore(directory).bodies()).containsExactly("b");
  }

  @Test
  void purgesASubscriptionATopicAndALogTopic() throws IOException {
    assertThat(run("purge DIR news --subscription two --yes").status()).isEqualTo(Exit.DONE);
    assertThat(bodies("news --subscription two")).isEmpty();
    assertThat(bodies("news --subscription one")).containsExactly("x", "y");

    assertThat(run("purge DIR news --yes").status()).isEqualTo(Exit.BAD);
    assertThat(bodies("news")).containsExactly("y");

    assertThat(bodies("log")).containsExactly("l");
    assertThat(run("purge DIR log --yes").out())
        .containsExactly("Deleted 1 message from log://log.");
    assertThat(bodies("log")).isEmpty();
  }

  @Test
  void retriesAndMovesDeadLetters() throws IOException {
    JsonNode report = json("dlq retry DIR dead --selector reason_=_'timeout' --yes");

    assertThat(report.get("targets").toString()).isEqualTo("{\"queue://orders\":1}");
    assertThat(new BranchStore(directory).bodies()).containsExactly("a", "c", "late");

    run("move DIR orders --to dlc://dead --all --limit 1 --yes");
    run("move DIR dead --to parked --all --yes");
    assertThat(bodies("parked")).containsExactly("bad", "a");
    assertThat(bodies("dead")).isEmpty();
  }

  @Test
  void leavesADeadLetterWhoseOriginIsGone() throws IOException {
    run("xa rollback DIR --all --yes");
    new BranchStore(directory).open(store -> store.remove(ORDERS));

    Levee.Result result = run("dlq retry DIR dead --all --yes");

    assertThat(result.lastLine())
        .startsWith("Left 2 messages: the origin queue://orders no longer");
    assertThat(result.status()).isEqualTo(Exit.BAD);
  }

  @Test
  void asksAtATerminal() throws IOException {
    Levee.Result cancelled = Levee.answering(() -> "no\n", "purge", directory, "dead");
    assertThat(cancelled.err().get(0)).isEqualTo("Would delete 2 messages from dlc://dead.");
    assertThat(cancelled.status()).isEqualTo(Exit.FAILED);

    assertThat(Levee.answering(() -> "yes\n", "purge", directory, "dead").out())
        .containsExactly("Deleted 2 messages from dlc://dead.");
    assertThat(json("stats DIR").findValues("deadLettersByOrigin")).isEmpty();
  }

  @Test
  void anArgumentThatBeginsWithAnAtSignIsText(@TempDir Path elsewhere) throws IOException {
    String name = "@" + Files.writeString(elsewhere.resolve("retry"), "orders");
    new BranchStore(directory).open(store -> store.declare(Destination.queue(name)));

    assertThat(Levee.run("purge", directory, name, "--yes").text())
        .isEqualTo("Deleted 0 messages from queue://" + name + ".");
    assertThat(bodies("orders")).containsExactly("a", "b", "c");
  }
}
