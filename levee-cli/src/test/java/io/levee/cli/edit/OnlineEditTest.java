package io.levee.cli.edit;

import static io.levee.cli.BranchStore.ORDERS;
import static io.levee.cli.BranchStore.bodies;
import static io.levee.cli.BranchStore.branch;
import static io.levee.cli.BranchStore.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import io.levee.cli.browse.BrowseCommand;
import io.levee.cli.console.Exit;
import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Leadership;
import io.levee.leveldb.cluster.Replica;
import io.levee.leveldb.edit.StoreEditor;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.process.Ports;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The edits with {@code --online} on an application's store. */
final class OnlineEditTest {

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);
  private static final Destination PARKED = Destination.queue("parked");

  private static final long HOUR = 3_600_000;

  @TempDir private Path directory;

  private MessageStore open(String... bodies) {
    return fill(LevelDbMessageStore.open(directory, OPTIONS), bodies);
  }

  private static MessageStore fill(MessageStore store, String... bodies) {
    store.declare(ORDERS);
    Stream.of(bodies).forEach(body -> BranchStore.put(store, ORDERS, message(body)));
    return store;
  }

  private Levee.Result run(String line) {
    return Levee.run(Levee.words(line, directory));
  }

  private String succeed(String line) {
    return run(line + " --online").assertDone().text();
  }

  private void assertRefused(String line, String... words) {
    run(line).assertRefused(Exit.FAILED, words);
  }

  @Test
  void aRunningStoreIsChangedOnlyWithTheOption() {
    try (MessageStore store = open("a", "b")) {
      assertRefused("purge DIR orders --yes", "--online");
      assertRefused("xa forget DIR --all", "--online");
      assertThat(succeed("purge DIR orders --dry-run")).startsWith("Would delete 2 ");
      assertThat(bodies(store, ORDERS)).hasSize(2);

      assertThat(succeed("delete DIR orders --id 1 --yes")).startsWith("Deleted 1 ");
      assertThat(directory).isDirectoryNotContaining("glob:**/levee.backup*");
    }
    assertThat(succeed("purge DIR orders --yes")).as("stopped").startsWith("Deleted 1 ");
  }

  @Test
  @Tag("slow")
  void workersSeeEachEdit() throws InterruptedException {
    try (MessageStore store = open("a", "b", "c")) {
      QueueDelivery leased = store.workQueue(ORDERS).receive(60_000).orElseThrow();
      StoreTransaction later = store.begin();
      later.enqueueAfter(ORDERS, message("later"), 3_600_000);
      later.commit();

      succeed("move DIR orders --to parked --id 1 --yes");
      succeed("move DIR orders --to dlc://dead --id 2 --yes");
      succeed("dlq retry DIR --all --yes");
      succeed("run-now DIR orders --all --yes");

      StoreTransaction acknowledgement = store.begin();
      acknowledgement.acknowledge(leased);
      assertThatThrownBy(acknowledgement::commit)
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("DELIVERY_LAPSED");
      assertThat(bodies(store, PARKED)).containsExactly("a");
      assertThat(bodies(store, ORDERS)).containsExactly("c", "b", "later");
      assertThat(succeed("purge DIR orders --yes")).startsWith("Deleted 3 ");
      assertThat(store.workQueue(ORDERS).receive(0)).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void branchesAreResolved() throws IOException {
    new BranchStore(directory).prepare("first", "second");
    try (MessageStore store = open()) {
      succeed("xa commit DIR " + branch(1) + " --yes");
      succeed("xa rollback DIR " + branch(2) + " --yes");
      assertThat(succeed("xa forget DIR --all")).contains("2 branches forgotten");

      assertThat(bodies(store, ORDERS)).containsExactly("first");
      assertThat(store.dtx().find(branch(1))).isEmpty();
    }
  }

  @Test
  void aMessageThatArrivesAfterThePlanIsNotSelected() {
    try (LevelDbMessageStore store = LevelDbMessageStore.open(directory, OPTIONS)) {
      fill(store, "planned");
      AdapterHooks.acceptEdits(
          store,
          (edits, client) -> {
            if (edits.isEmpty()) { // the command's first request follows its plan's snapshot
              fill(store, "later");
            }
            new StoreEditor(store).apply(edits, client);
          });

      succeed("move DIR orders --to parked --all --yes");

      assertThat(bodies(store, ORDERS)).containsExactly("later");
    }
  }

  /** Confirms an edit after {@code meanwhile} has run. */
  private Levee.Result confirm(String line, Runnable meanwhile) {
    return Levee.answering(
        () -> {
          meanwhile.run();
          return "yes";
        },
        Levee.words(line, directory));
  }

  private static void delay(MessageStore store, String body, long millis) {
    StoreTransaction later = store.begin();
    later.enqueueAfter(ORDERS, message(body), millis);
    later.commit();
  }

  private static long delayedCount(MessageStore store) {
    return store.find(ORDERS).orElseThrow().delayedCount();
  }

  @Test
  void aPurgeKeepsWhatArrivesDuringTheQuestion() {
    try (MessageStore store = open("a", "b")) {
      Levee.Result first = confirm("purge DIR orders --online", () -> fill(store, "later"));
      assertThat(first.out()).containsExactly("Deleted 2 messages from queue://orders.");
      assertThat(bodies(store, ORDERS)).containsExactly("later");

      Levee.Result second = confirm("purge DIR orders --online", () -> delay(store, "job", HOUR));
      assertThat(second.out()).containsExactly("Deleted 1 message from queue://orders.");
      assertThat(bodies(store, ORDERS)).isEmpty();
      assertThat(delayedCount(store)).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "purge DIR orders",
        "purge DIR orders --delayed",
        "delete DIR orders --delayed --selector redeliveries=0",
        "move DIR orders --delayed --all --to parked",
        "run-now DIR orders --all"
      })
  void aJobThatIsScheduledDuringTheQuestionStays(String line) {
    try (MessageStore store = open()) {
      delay(store, "planned", 2 * HOUR);

      Levee.Result result = confirm(line + " --online", () -> delay(store, "new", HOUR));

      assertThat(result.text()).contains(" 1 message ");
      assertThat(delayedCount(store)).isOne();
      assertThat(run("browse DIR orders --delayed").text())
          .contains("new")
          .doesNotContain("planned");
    }
  }

  @Test
  void aLogTopicKeepsWhatIsAppendedDuringTheQuestion() {
    try (MessageStore store = open()) {
      Topic log = store.topics().create("log", TopicOptions.KEEP_ALL);
      Runnable append = () -> log.append(TopicMessage.of(Bytes.utf8("x")));
      append.run();

      assertThat(confirm("purge DIR log --online", append).text()).startsWith("Deleted 1 ");
      assertThat(log.info().first()).isEqualTo(2);
      assertThat(log.info().count()).isOne();
    }
  }

  @Test
  void aMessageThatThePlanLeftStaysAlthoughItsBranchHasEnded() {
    try (MessageStore store = open("free")) {
      Position held = BranchStore.put(store, ORDERS, message("held"));
      BranchStore.prepare(store, branch(1), work -> work.acknowledge(held));

      Levee.Result result =
          confirm("purge DIR orders --online", () -> store.dtx().rollback(branch(1)));

      assertThat(result.text()).contains("Deleted 1 ", "Left 1 message: not available when");
      assertThat(bodies(store, ORDERS)).containsExactly("held");
    }
  }

  @Test
  void aStoppedStoreThatIsWrittenDuringTheQuestionIsNotEdited() {
    open("a").close();

    Levee.Result result = confirm("purge DIR orders", () -> open("later").close());

    assertThat(result.status()).isEqualTo(Exit.FAILED);
    assertThat(result.err().toString()).contains("changed the store since the plan");
    assertThat(confirm("purge DIR orders", () -> open().close()).text()).startsWith("Deleted 2 ");
  }

  @Test
  void thePlanSaysThatADeletionWithoutAnArchiveIsFinal() {
    open("a").close();
    String line = "The store has no archive, so the deletion is final.";

    assertThat(run("purge DIR orders --dry-run").out()).contains(line);
    assertThat(run("move DIR orders --all --to parked --dry-run").out()).doesNotContain(line);
    assertThat(confirm("delete DIR orders --id 1", () -> {}).err()).contains(line);
  }

  /** The test plays the pager, and closes the store when it gets the first output. */
  @Test
  @SuppressWarnings("try") // closed early on purpose
  void aListingIsPrintedOnlyAfterItsLastRead() {
    StringWriter shown = new StringWriter();
    try (MessageStore store = open("a", "b".repeat(600_000), "c".repeat(600_000))) {
      Writer pager =
          new FilterWriter(shown) {
            @Override
            public void write(String text, int offset, int length) throws IOException {
              store.close();
              super.write(text, offset, length);
            }
          };
      int status =
          new CommandLine(new BrowseCommand())
              .setOut(new PrintWriter(pager))
              .setErr(new PrintWriter(new StringWriter()))
              .execute(directory.toString(), "orders");

      assertThat(status).isEqualTo(Exit.DONE);
      assertThat(shown.toString()).contains("ccc");
    }
  }

  /** The broker has copies of the messages, so it must not be bypassed while it starts. */
  @Test
  void aBrokersStoreAcceptsNoEditWithoutItsBroker() throws IOException {
    Files.writeString(directory.resolve("broker"), "test");
    try (MessageStore store =
        fill(LevelDbMessageStore.open(directory.resolve("store"), OPTIONS), "a")) {
      assertRefused("purge DIR orders --yes --online", "starting or stopping");
      assertThat(bodies(store, ORDERS)).hasSize(1);
    }
  }

  /** The election timeout outlasts a pause of a loaded machine. */
  private static Replica start(Path root, String id, ClusterOptions peers) {
    ReplicaOptions node = ReplicaOptions.of(id, peers).withElectionTimeout(Duration.ofSeconds(3));
    return Replica.start(root.resolve(id), node, OPTIONS);
  }

  @Test
  @Tag("slow")
  void theLeaderAppliesAnEditAndAStandbyNamesIt() throws Exception {
    Path root = directory;
    ClusterOptions peers =
        ClusterOptions.of(
            List.of(
                new Peer("a", "127.0.0.1", Ports.free()),
                new Peer("b", "127.0.0.1", Ports.free())));
    try (Replica a = start(root, "a", peers);
        Replica b = start(root, "b", peers);
        Leadership leader = a.awaitLeadership(Duration.ofMinutes(2)).orElseThrow()) {
      fill(leader.store(), "a", "b");
      await().until(() -> b.status().appliedIndex() >= a.status().commitIndex());

      directory = root.resolve("b");
      assertRefused(
          "purge DIR orders --yes --online", "Node b is a standby", "node a on 127.0.0.1");
      directory = root.resolve("a");
      assertRefused("purge DIR orders --yes", "--online");
      succeed("move DIR orders --to parked --id 1 --yes");

      assertThat(bodies(leader.store(), PARKED)).containsExactly("a");

      succeed("move DIR orders --to parked --id 2 --body fixed --yes");
      assertThat(bodies(leader.store(), PARKED)).containsExactly("a", "fixed");
      succeed("remove DIR * --yes");
      assertThat(leader.store().destinations()).isEmpty();
    }
  }
}
