package io.levee.cli.archive;

import static io.levee.Commands.exitWith;
import static io.levee.Commands.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.select.MessageQuery;
import io.levee.leveldb.archive.select.SelectedMessages;
import io.levee.leveldb.edit.StoreEditor;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.Subscriptions.Start;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that {@code purge} and {@code delete} print for an application's store. */
@Tag("slow")
final class UndoEditTest extends ArchivedStoreCase {

  private static final long YEARS = 1L << 40;
  private static final Destination EVENTS = Destination.topic("events");

  private List<Object[]> edit(String verb, Object... options) {
    return Archiving.undoCommands(
        succeed(line(Stream.of(verb, live, "--yes", "--online"), options)), root);
  }

  private static List<String> exported(List<Object[]> undo) throws IOException {
    succeed(undo.get(0));
    List<String> bodies = new ArrayList<>();
    for (String record : Files.readAllLines((Path) undo.get(0)[2])) {
      bodies.addAll(new ObjectMapper().readTree(record).findValuesAsText("body"));
    }
    return bodies;
  }

  @Test
  void editsOfAStoppedStoreReachTheArchiveWithoutAGap() throws Exception {
    start(live);
    String large = "j".repeat(300_000);
    Stream.of("a", "b", "c").forEach(body -> send(ORDERS, body));
    commit(tx -> tx.enqueueAfter(ORDERS, BranchStore.message(large), YEARS));
    store.close();
    List<Object[]> delete = edit("delete", "orders", "--id", 2);
    List<Object[]> purge = edit("purge", "orders");
    assertThat(fail(Exit.FAILED, purge.get(0))).contains("does not have the whole edit yet");

    start(live);
    store.runHousekeeping();
    assertThat(exported(delete)).containsExactly("b");
    assertThat(exported(purge)).containsExactly("a", "c", large);
    store.close();
    succeed(purge.get(1));
    assertThat(fail(Exit.FAILED, purge.get(0)))
        .contains("would duplicate")
        .doesNotContain("Delete it");
    start(live);
    assertThat(browse(live, "orders")).containsExactly("a", "c");
    assertThat(store.find(ORDERS).orElseThrow().delayedCount()).isOne();
    assertThat(store.archiveStatus().orElseThrow().gaps()).isZero();
    succeed("restore", archive, root.resolve("copy"));
    succeed("check", root.resolve("copy"));
    assertThat(fail(Exit.FAILED, "browse", archive, "orders", "--edit", "abc"))
        .contains("nothing of the edit abc");
  }

  @Test
  void aCorrectionAndARemovalAreUndone() throws Exception {
    start(live);
    store.declare(Destination.deadLetterChannel("dead"));
    Position failed = send(ORDERS, "wrong");
    commit(tx -> tx.deadLetter(failed, "dead", "invalid"));
    String large = "r".repeat(2_000_000);
    Path file = Files.writeString(root.resolve("body"), large);
    assertThat(
            exitWith(
                    Exit.BAD,
                    "dlq",
                    "retry",
                    live,
                    "--all",
                    "--online",
                    "--yes",
                    "--set-property",
                    "a=b")
                .text())
        .contains("only a JMS message has properties");

    List<Object[]> correction =
        Archiving.undoCommands(
            succeed("dlq", "retry", live, "--all", "--online", "--yes", "--body-file", file), root);
    List<Object[]> removal = edit("remove", "orders");

    archived();
    assertThat(store.find(ORDERS)).isEmpty();
    assertThat(exported(correction)).containsExactly("wrong");
    succeed(removal.get(0));
    store.close();
    succeed(removal.get(1));
    succeed(correction.get(1));
    assertThat(browse(live, "dead")).containsExactly("wrong");
    succeed("dlq", "retry", live, "--all", "--yes", "--body", "right");
    assertThat(browse(live, "orders", "--max-body", "5")).containsExactly("rrrrr", "right");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatOthersRemoveDuringAnEditIsNotSelected(boolean purge) throws Exception {
    start(live);
    send(ORDERS, "first");
    Position consumed = send(ORDERS, "consumed");
    send(ORDERS, "last");
    AdapterHooks.acceptEdits(
        store,
        (edits, client) -> {
          if (!edits.isEmpty()) {
            commit(tx -> tx.acknowledge(consumed));
            new StoreEditor(store).apply(edits, client);
            send(ORDERS, "purged by the application");
            store.purge(ORDERS);
            store.runHousekeeping();
          }
        });
    Levee.Result result =
        purge
            ? Levee.run("purge", live, "orders", "--online", "--yes")
            : Levee.run("delete", live, "orders", "--selector", "true", "--online", "--yes");

    assertThat(exported(Archiving.undoCommands(result, root))).containsExactly("first", "last");
  }

  @Test
  void theFirstLineSufficesAfterAnInterruption() throws Exception {
    start(live);
    send(ORDERS, "deleted");
    send(ORDERS, "kept");
    AdapterHooks.acceptEdits(
        store,
        (edits, client) -> {
          if (!edits.isEmpty()) {
            new StoreEditor(store).apply(edits.subList(0, 1), client);
            throw new IOException("Interrupted.");
          }
        });
    Levee.Result result =
        Levee.run("delete", live, "orders", "--selector", "true", "--online", "--yes");
    archived();

    assertThat(result.status()).isEqualTo(Exit.BAD);
    String first =
        result.err().stream()
            .filter(line -> line.startsWith("If this is interrupted"))
            .findFirst()
            .orElseThrow();
    assertThat(exported(List.<Object[]>of(Archiving.command(first, root))))
        .containsExactly("deleted");
  }

  @Test
  void anAbandonedTimelineWithTheSameCommitsIsNoObstacle() throws Exception {
    start(live);
    send(ORDERS, "restored");
    long commit = archived();
    for (int i = 0; i < 10; i++) {
      send(ORDERS, "abandoned");
    }
    archived();
    live = root.resolve("restored");
    succeed("restore", archive, live, "--until", commit);
    start(live);

    assertThat(exported(edit("purge", "orders"))).containsExactly("restored");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void anotherStoreInTheSameArchiveIsNoObstacle(int otherCommits) throws Exception {
    start(live);
    Stream.of("a", "b", "c").forEach(body -> send(ORDERS, body));
    List<Object[]> undo = edit("purge", "orders");
    archived();
    start(root.resolve("other"));
    for (int i = 0; i < otherCommits; i++) {
      send(ORDERS, "the other store's");
    }
    archived();

    assertThat(exported(undo)).containsExactly("a", "b", "c");
  }

  @Test
  void aToolDoesNotHideCommitsThatWereMadeWithoutTheArchive() throws Exception {
    start(live);
    send(ORDERS, "archived");
    store.close();
    assertThat(edit("purge", "orders")).isNotEmpty();
    startWithoutArchive();
    send(ORDERS, "not archived");
    store.close();
    assertThat(edit("purge", "orders")).isEmpty();

    start(live);
    assertThat(store.archiveStatus().orElseThrow().gaps()).isOne();
  }

  @Test
  void subscriptionsLogTopicsAndDelayedMessagesAreSelected() throws Exception {
    start(live);
    store.declare(EVENTS);
    Stream.of("a", "b").forEach(this::subscribe);
    long processed = send(EVENTS, "processed").sequence();
    send(EVENTS, "pending");
    commit(tx -> tx.settle(EVENTS, Bytes.utf8("a"), processed));
    Topic log = store.topics().create("log", TopicOptions.KEEP_ALL);
    Stream.of("trimmed", "kept").forEach(text -> log.append(TopicMessage.of(Bytes.utf8(text))));
    log.removeBefore(2);
    commit(tx -> tx.appendAt("log", TopicMessage.of(Bytes.utf8("later")), clock.millis() + YEARS));
    commit(tx -> tx.enqueueAfter(ORDERS, BranchStore.message("job"), YEARS));

    assertThat(exported(edit("purge", "events", "--subscription", "a"))).containsExactly("pending");
    assertThat(exported(edit("purge", "log"))).containsExactly("kept");
    assertThat(exported(edit("purge", "log", "--delayed"))).containsExactly("later");
    assertThat(exported(edit("purge", "orders", "--delayed"))).containsExactly("job");
    assertThat(json("purge", live, "events", "--online", "--yes").at("/undo/commands")).hasSize(2);

    startWithoutArchive();
    send(ORDERS, "not archived");
    assertThat(edit("purge", "orders")).isEmpty();
  }

  /** Edits and undoes a topic whose subscriptions have each settled other messages. */
  @ParameterizedTest
  @CsvSource({
    "purge, true",
    "purge, false",
    "delete, true",
    "delete, false",
    "one, true",
    "one, false"
  })
  void eachSubscriptionGetsBackWhatItLost(String kind, boolean running) throws Exception {
    long seed = Long.getLong("levee.seed", System.nanoTime());
    Random random = new Random(seed);
    start(live);
    store.declare(EVENTS);
    Stream.of("a", "b", "c", "removed").forEach(this::subscribe);
    for (int number = 0; number < 40; number++) {
      MessageIdentity identity = new MessageIdentity(Bytes.utf8("producer"), number);
      Message message = BranchStore.message("m" + number).withIdentity(identity);
      commit(tx -> tx.enqueue(EVENTS, message));
    }
    for (String name : List.of("a", "b", "c", "removed")) {
      random
          .longs(20, 1, 40)
          .forEach(sequence -> commit(tx -> tx.settle(EVENTS, Bytes.utf8(name), sequence)));
    }
    Map<String, List<String>> before = pending("a", "b", "c");
    if (!running) {
      store.close();
    }

    List<Object[]> undo =
        switch (kind) {
          case "purge" -> edit("purge", "events");
          case "delete" -> edit("delete", "events", "--selector", "true");
          default -> edit("purge", "events", "--subscription", "a");
        };
    if (!running) {
      start(live);
    }
    assertThat(pending("a")).containsEntry("a", List.of());
    subscribe("later");
    store.subscriptions().unsubscribe(EVENTS, Bytes.utf8("removed"));
    succeed(undo.get(0));
    store.close();
    Levee.Result imported = succeed(undo.get(1));
    Files.delete((Path) undo.get(0)[2]);
    succeed(undo.get(0));
    assertThat(fail(Exit.FAILED, undo.get(1))).contains("imported the same input");
    succeed("check", live);

    start(live);
    assertThat(pending("a", "b", "c")).as("-Dlevee.seed=" + seed).isEqualTo(before);
    assertThat(pending("later")).containsEntry("later", List.of());
    assertThat(imported.err())
        .filteredOn(line -> line.contains("no subscription removed on"))
        .hasSize(kind.equals("one") ? 0 : 1);
    assertThat(fail(Exit.FAILED, "import", undo.get(1)[1], root.resolve("elsewhere")))
        .contains("create the subscription first");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatOnlyARemovedSubscriptionWaitedForIsNotSelected(boolean running) throws Exception {
    start(live);
    store.declare(EVENTS);
    Stream.of("current", "removed").forEach(this::subscribe);
    long sequence = send(EVENTS, "processed").sequence();
    commit(tx -> tx.settle(EVENTS, Bytes.utf8("current"), sequence));
    store.subscriptions().unsubscribe(EVENTS, Bytes.utf8("removed"));
    if (!running) {
      store.close();
    }

    List<Object[]> undo = edit("purge", "events");
    start(live);

    assertThat(exported(undo)).isEmpty();
  }

  @Test
  void anEditThatARestoreHasUndoneIsNotSelected() throws Exception {
    start(live);
    send(ORDERS, "restored");
    long commit = archived();
    List<Object[]> undo = edit("purge", "orders");
    archived();
    succeed("restore", archive, root.resolve("restored"), "--until", commit);
    start(root.resolve("restored"));
    Stream.of("a", "b", "c").forEach(body -> send(ORDERS, body));
    archived();

    assertThat(fail(Exit.FAILED, undo.get(0))).contains("Several timelines", "--timeline ID");
    Files.createFile(
        Path.of(json("backup", "--verify", archive).at("/timelines/0/retirementFile").asText()));
    assertThat(fail(Exit.FAILED, undo.get(0))).contains("nothing of the edit");
  }

  private void subscribe(String name) {
    store.subscriptions().subscribe(EVENTS, Bytes.utf8(name), Bytes.EMPTY, Start.AFTER_LAST);
  }

  private Map<String, List<String>> pending(String... names) {
    Map<String, List<String>> bodies = new HashMap<>();
    for (String name : names) {
      bodies.put(
          name,
          store
              .subscriptions()
              .browse(EVENTS, Bytes.utf8(name), PageRequest.first(100))
              .items()
              .stream()
              .map(message -> store.readBody(message).toUtf8())
              .toList());
    }
    return bodies;
  }

  @Test
  void theBodiesOfOtherQueuesAreNotCopied() throws Exception {
    start(live);
    Destination other = Destination.queue("other");
    store.declare(other);
    send(other, "FOREIGN".repeat(100_000));
    send(ORDERS, "WANTED".repeat(100_000));
    archived();
    Path temporary = Files.createDirectory(root.resolve("tmp"));
    MessageQuery query =
        new MessageQuery(Optional.empty(), RestorePoint.NEWEST, false, "queue://orders"::equals);
    List<Boolean> foreign = new ArrayList<>();

    try (SelectedMessages selected =
        SelectedMessages.read(
            archive,
            query,
            temporary,
            (phase, done, total) -> {
              if (phase.startsWith("Selecting")) {
                foreign.add(holds(temporary, "FOREIGN"));
              }
            })) {
      assertThat(selected.addresses()).containsExactly("queue://orders");
      assertThat(foreign).containsOnly(false);
      assertThat(holds(temporary, "WANTED")).isTrue();
      assertThat(holds(temporary, "FOREIGN")).isFalse();
    }
  }

  private static boolean holds(Path directory, String text) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file :
          files.filter(it -> it.getFileName().toString().startsWith("segment-")).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
