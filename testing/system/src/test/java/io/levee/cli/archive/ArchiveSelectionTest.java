package io.levee.cli.archive;

import static io.levee.Commands.succeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.BranchStore;
import io.levee.cli.console.Exit;
import io.levee.cli.message.RawBody;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.select.MessageQuery;
import io.levee.leveldb.archive.select.SelectedMessages;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.Position;
import io.levee.store.PriorityLanes;
import io.levee.store.ProgressListener;
import io.levee.store.Subscriptions.Start;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which messages {@code browse} and {@code export} take from an archive. */
@Tag("slow")
final class ArchiveSelectionTest extends ArchivedStoreCase {

  private static final Destination OTHER = Destination.queue("other");

  private List<String> between(String source, Instant since, Instant until, Object... options)
      throws IOException {
    return browse(archive, source, line(Stream.of("--since", since, "--until", until), options));
  }

  private List<JsonNode> export(Object... options) throws IOException {
    Path file = Files.createTempFile(root, "export", ".jsonl");
    succeed(line(Stream.of("export", archive, file), options));
    try (MappingIterator<JsonNode> lines =
        new ObjectMapper().readerFor(JsonNode.class).readValues(file.toFile())) {
      return lines.readAll().stream().filter(record -> record.has("body")).toList();
    }
  }

  private static List<String> bodies(List<JsonNode> records) {
    return records.stream().map(record -> record.get("body").asText()).toList();
  }

  @Test
  void aPurgeIsDatedByItsWatermarkAndNotByItsErasure() throws Exception {
    startWithoutArchive();
    send(ORDERS, "purged before the base");
    store.purge(ORDERS);
    Position older = send(ORDERS, "older");
    Instant beforeBase = step();
    send(ORDERS, "old");
    start(live);
    Instant sent = step();
    Position updated = send(ORDERS, "updated");
    commit(tx -> tx.enqueueAfter(ORDERS, BranchStore.message("job"), 86_400_000));
    Instant consumed = step();
    commit(tx -> tx.updateHeader(updated, Bytes.utf8("head 2")));
    commit(tx -> tx.acknowledge(older));
    Instant purged = step();
    store.purge(ORDERS);
    send(ORDERS, "still there");
    Instant erased = step();
    store.runHousekeeping();
    archived();

    assertThat(browse(archive, "orders")).containsExactly("older", "old", "updated", "still there");
    assertThat(between("orders", beforeBase, sent)).containsExactly("old", "updated");
    assertThat(between("orders", consumed, erased)).containsExactly("still there");
    assertThat(between("orders", consumed, consumed, "--removed")).containsExactly("older");
    assertThat(between("orders", erased, erased, "--removed")).isEmpty();
    assertThat(succeed("browse", archive, "orders", "--removed").text())
        .contains("the archive's selection of queue://orders has 3 messages.");
    assertThat(json("browse", archive, "orders", "--removed").findValuesAsText("removedAt"))
        .containsExactly(consumed.toString(), purged.toString(), purged.toString());

    Path file = root.resolve("purged.jsonl");
    assertThat(succeed("export", archive, file, "--removed", "--since", purged).err())
        .anyMatch(line -> line.contains("delayed jobs that were purged with queue://orders: 1"));
    assertThat(Files.readString(file)).contains("head 2");
    store.close();
    succeed("import", file, live);
    assertThat(browse(live, "orders")).containsExactly("still there", "old", "updated");
    assertThat(fail(Exit.FAILED, "browse", archive, "typo")).contains("no destination", "typo");
    assertThat(fail(Exit.USAGE, "browse", archive, "orders", "--since", erased, "--until", sent))
        .contains("later than");
  }

  @Test
  void lanesThatAQueueGotDuringTheRangeAreSelected() throws Exception {
    start(live);
    send(ORDERS, "normal");
    store.addPriorityLanes(ORDERS);
    commit(tx -> tx.enqueue(ORDERS, BranchStore.message("low").inLane(PriorityLanes.LOW)));
    archived();

    assertThat(bodies(export())).containsExactly("normal", "low");
  }

  @Test
  void bodiesFollowMovesDeadLettersAndXaCommits() throws Exception {
    String chunked = "c".repeat(300_000);
    String streamed = "s".repeat(200_000);
    start(live);
    store.declare(OTHER);
    store.declare(Destination.deadLetterChannel("dead"));
    Position source = send(OTHER, chunked);
    Content content = RawBody.of(Bytes.utf8(streamed)).copyInto(store);
    BranchStore.prepare(
        store, BranchStore.branch(1), tx -> tx.enqueue(ORDERS, BranchStore.message("committed")));
    BranchStore.prepare(
        store, BranchStore.branch(2), tx -> tx.enqueue(ORDERS, BranchStore.message("in doubt")));
    Instant arrived = step();
    Position moved =
        commit(tx -> tx.move(source, ORDERS)).outcomes().get(0).position().orElseThrow();
    Position large = BranchStore.put(store, ORDERS, Message.of(Bytes.EMPTY, content));
    store.dtx().commit(BranchStore.branch(1));
    BranchStore.put(store, ORDERS, BranchStore.message("expired").expiringAt(clock.millis() + 1));
    Instant left = step();
    commit(tx -> tx.recordRedelivery(moved));
    Position letter =
        commit(tx -> tx.deadLetter(moved, "dead", "why"))
            .outcomes()
            .get(0)
            .position()
            .orElseThrow();
    commit(tx -> tx.acknowledge(letter));
    commit(tx -> tx.acknowledge(large));
    store.expire(clock.millis(), 10);
    archived();

    assertThat(bodies(export("--destination", "orders", "--since", arrived)))
        .containsExactly(chunked, streamed, "committed", "expired");
    assertThat(bodies(export("--destination", "orders", "--since", left, "--removed")))
        .containsExactly(chunked, streamed, "expired");
    assertThat(bodies(export("--destination", "other", "--removed"))).containsExactly(chunked);
    assertThat(export("--destination", "dlc://dead", "--since", left))
        .singleElement()
        .satisfies(record -> {
          assertThat(record.get("body").asText()).isEqualTo(chunked);
          assertThat(record.get("reason").asText()).isEqualTo("why");
          assertThat(record.get("redeliveryCount").asInt()).isEqualTo(1);
        });
  }

  @Test
  void aRemovedDestinationPrecedesItsSuccessor() throws Exception {
    start(live);
    store.declare(OTHER, DestinationOptions.DEFAULT.withLanes(3));
    BranchStore.put(store, OTHER, BranchStore.message("first").inLane(2));
    send(OTHER, "second");
    Instant removed = step();
    store.remove(OTHER);
    store.runHousekeeping();
    Instant again = step();
    store.declare(OTHER);
    send(OTHER, "third");
    archived();

    assertThat(bodies(export())).containsExactly("first", "second", "third");
    assertThat(bodies(export("--removed", "--since", removed))).containsExactly("first", "second");
    assertThat(between("other", again, again)).containsExactly("third");
  }

  @Test
  void aJmsTopicsMessageLeavesWithItsLastSubscription() throws Exception {
    Destination topic = Destination.topic("events");
    start(live);
    store.declare(topic);
    for (String name : List.of("a", "b")) {
      store.subscriptions().subscribe(topic, Bytes.utf8(name), Bytes.EMPTY, Start.AFTER_LAST);
    }
    long both = send(topic, "both").sequence();
    long one = send(topic, "one").sequence();
    commit(tx -> tx.settle(topic, Bytes.utf8("a"), both));
    commit(tx -> tx.settle(topic, Bytes.utf8("b"), both));
    commit(tx -> tx.settle(topic, Bytes.utf8("a"), one));
    archived();

    assertThat(browse(archive, "events")).containsExactly("both", "one");
    assertThat(browse(archive, "topic://events", "--removed")).containsExactly("both");
  }

  @Test
  void aLogTopicKeepsWhatCompactionRetentionAndADropRemoved() throws Exception {
    start(live);
    Topic topic =
        store.topics().create("log", TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT));
    Instant appended = step();
    topic.append(
        Stream.of("a1", "b1", "c1", "b2", "d1")
            .map(
                text -> TopicMessage.of(Bytes.utf8(text)).withKey(Bytes.utf8(text.substring(0, 1))))
            .toList(),
        CommitDurability.SYNC);
    topic.append(TopicMessage.of(Bytes.utf8("d2")).withKey(Bytes.utf8("d")));
    Instant compacted = step();
    store.runHousekeeping();
    assertThat(topic.info().count()).isEqualTo(4);
    Instant trimmed = step();
    topic.removeBefore(4);
    Instant dropped = step();
    store.topics().drop("log");
    store.runHousekeeping();
    store.topics().create("log", TopicOptions.KEEP_ALL).append(TopicMessage.of(Bytes.utf8("new")));
    archived();

    assertThat(bodies(export("--since", appended)))
        .containsExactly("a1", "b1", "c1", "b2", "d1", "d2", "new");
    assertThat(between("log", compacted, trimmed)).isEmpty();
    assertThat(bodies(export("--removed", "--since", trimmed, "--until", trimmed)))
        .containsExactly("a1", "c1");
    assertThat(bodies(export("--removed", "--since", dropped))).containsExactly("b2", "d2");
    Path file = root.resolve("compacted.jsonl");
    succeed("export", archive, file, "--removed", "--until", compacted);
    succeed("import", file, root.resolve("copy"));
    assertThat(browse(root.resolve("copy"), "log")).containsExactly("b1", "d1");
  }

  @Test
  void theTemporaryStoreIsDeletedAfterSuccessAndFailure() throws Exception {
    start(live);
    send(ORDERS, "one");
    archived();
    Path temporary = Files.createDirectory(root.resolve("tmp"));
    MessageQuery query =
        new MessageQuery(Optional.empty(), RestorePoint.NEWEST, false, any -> true);

    try (SelectedMessages selected =
        SelectedMessages.read(archive, query, temporary, ProgressListener.NONE)) {
      assertThat(selected.addresses()).containsExactly("queue://orders");
    }
    ProgressListener failing =
        (phase, done, total) -> {
          if (phase.startsWith("Selecting")) {
            throw new IllegalStateException("stop");
          }
        };
    assertThatThrownBy(() -> SelectedMessages.read(archive, query, temporary, failing))
        .hasMessage("stop");
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void theTemporaryStoreOfAKilledCommandIsDeletedByTheNextAndOneInUseIsNot() throws Exception {
    start(live);
    send(ORDERS, "one");
    archived();
    Path temporary = Files.createDirectory(root.resolve("tmp"));
    Process other =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-cp",
                System.getProperty("java.class.path"),
                Selector.class.getName(),
                archive.toString(),
                temporary.toString())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(other.inputReader().lines().anyMatch("selected"::equals)).isTrue();
      try (SelectedMessages _ = Selector.select(archive, temporary)) {
        Selector.select(archive, temporary).close();
        assertThat(temporary.toFile().list()).hasSize(2);
      }
    } finally {
      other.destroyForcibly().waitFor();
    }
    assertThat(temporary).isNotEmptyDirectory();

    Selector.select(archive, temporary).close();

    assertThat(temporary).isEmptyDirectory();
  }

  /** Keeps a selection open until it is killed, or its input ends. */
  static final class Selector {
    public static void main(String[] args) throws IOException {
      try (SelectedMessages _ = select(Path.of(args[0]), Path.of(args[1]))) {
        System.out.println("selected");
        var _ = System.in.readAllBytes();
      }
    }

    static SelectedMessages select(Path archive, Path temporary) throws IOException {
      MessageQuery all = new MessageQuery(Optional.empty(), RestorePoint.NEWEST, false, _ -> true);
      return SelectedMessages.read(archive, all, temporary, ProgressListener.NONE);
    }
  }
}
