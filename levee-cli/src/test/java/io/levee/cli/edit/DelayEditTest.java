package io.levee.cli.edit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.cli.message.Bookmark;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Sources;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.StoreEditor;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Browsing and editing delayed jobs, waiting retries and the delayed messages of log topics. */
final class DelayEditTest {

  private static final String FUTURE = "2999-01-31T12:00:00Z";
  private static final long DUE = Instant.parse(FUTURE).toEpochMilli();
  private static final Destination WORK = Destination.queue("work");
  private static final String LARGE = "x".repeat(300_000);

  @TempDir private Path directory;

  /** The store's clock stands in the past, so what it delays by a second is overdue. */
  @BeforeEach
  void fill() {
    try (MessageStore store = open()) {
      store.declare(WORK);
      Stream.of("retry", "ready").forEach(body -> BranchStore.put(store, WORK, message(body)));
      WorkQueue queue = store.workQueue(WORK);
      queue.retry(queue.receive(0).orElseThrow(), "busy", DUE - 1_000_000);
      Topic log = store.topics().create("log", TopicOptions.KEEP_ALL);
      log.append(TopicMessage.of(Bytes.utf8("old")));
      log.appendAt(TopicMessage.of(Bytes.utf8("overdue")).withIdentity("o"), 1_001_000);
      log.appendAt(TopicMessage.of(Bytes.utf8("future")).withIdentity("f"), DUE);
      StoreTransaction jobs = store.begin();
      jobs.enqueueAfter(WORK, message("overdue"), 1_000);
      jobs.enqueueAt(WORK, message("future").withIdentity(MessageIdentity.of("trial", 7)), DUE);
      jobs.enqueueAt(WORK, Message.of(Bytes.utf8("large"), Bytes.utf8(LARGE)), DUE);
      jobs.commit();
    }
  }

  private MessageStore open() {
    return LevelDbMessageStore.open(
        directory,
        StoreOptions.DEFAULT
            .withDiskReserveBytes(0)
            .withHousekeepingIntervalMillis(0)
            .withClock(new ManualClock(Instant.ofEpochMilli(1_000_000))));
  }

  private static Message message(String body) {
    return Message.of(Bytes.utf8(body), Bytes.utf8(body));
  }

  /** Runs a command line, split at spaces, in which DIR is the store. */
  private Levee.Result run(String line) {
    return Levee.run(Levee.words(line, directory));
  }

  private List<String> succeed(String line) {
    return run(line).assertDone().out();
  }

  private JsonNode json(String line) throws IOException {
    return run(line + " --json").assertDone().json();
  }

  private List<String> bodies(String source) throws IOException {
    return json("browse DIR " + source + " --max-body 1mb").findValues("body").stream()
        .map(body -> body.get("value").asText().replace(LARGE, "large"))
        .toList();
  }

  private void assertRefused(String line, int status, String text) {
    Levee.Result result = run(line);
    assertThat(result.status()).as("%s", result).isEqualTo(status);
    assertThat(result.err()).last().asString().contains(text);
  }

  @Test
  void browseMentionsListsAndPagesThem() throws IOException {
    assertThat(succeed("browse DIR work"))
        .contains("  retryAt: " + FUTURE)
        .endsWith(
            "That includes 1 waiting retry. To list only retries, add: --retries",
            "It also has 3 delayed messages. To list delayed ones, add: --delayed");
    assertThat(json("browse DIR work").get("retryCount").asInt()).isOne();
    assertThat(json("browse DIR log").get("delayedCount").asInt()).isEqualTo(2);
    assertThat(bodies("work --retries")).containsExactly("retry");
    assertThat(bodies("log --delayed")).containsExactly("overdue", "future");

    String next = json("browse DIR work --delayed --limit 1").get("next").asText();

    assertThat(bodies("work --delayed --after " + next)).containsExactly("future", "large");
    assertThat(bodies("work --id trial:7 --id 2 --id " + next))
        .containsExactly("ready", "overdue", "future");
    assertThat(bodies("work --delayed --selector dueAt<" + DUE)).containsExactly("overdue");
    String afterFirst = json("browse DIR log --id o --id f --limit 1").get("next").asText();
    assertThat(bodies("log --id o --id f --after " + afterFirst)).containsExactly("future");
    assertRefused("browse DIR log --retries", Exit.FAILED, "--retries needs a queue");
    assertRefused("browse DIR work --retries --delayed", Exit.USAGE, "not both");
  }

  @Test
  void deleteCancelsByIdAndSaysWhatASelectorKept() throws IOException {
    assertThat(succeed("delete DIR work --id trial:7 --yes"))
        .containsExactly("Deleted 1 message from queue://work.", "  including 1 delayed job");
    assertThat(succeed("delete DIR work --selector header='overdue' --yes"))
        .containsExactly(
            "Deleted 0 messages from queue://work.",
            "Kept 1 delayed message. To select delayed ones, run the command with --delayed.");
    succeed("delete DIR work --selector header='overdue' --delayed --yes");
    succeed("purge DIR work --retries --yes");

    assertThat(bodies("work")).containsExactly("ready");
    assertThat(bodies("work --delayed")).containsExactly("large");
    succeed("check DIR");
  }

  @Test
  void moveSaysWhatItKeptAndMovesJobsWithTheirTimes() throws IOException {
    assertThat(succeed("move DIR work --to parked --all --yes"))
        .containsExactly(
            "Moved 2 messages from queue://work.",
            "  including 1 waiting retry, due at once in the target",
            "  2 messages to queue://parked (new)",
            "Kept 3 delayed messages. To select delayed ones, run the command with --delayed.");
    List<String> times = json("browse DIR work --delayed").findValuesAsText("dueAt");
    Levee.Result toChannel = run("move DIR work --to dlc://dead --delayed --all --yes");
    assertThat(toChannel.status()).isEqualTo(Exit.BAD);
    assertThat(toChannel.lastLine()).startsWith("Left 3 messages: cannot stay delayed");

    assertThat(json("move DIR work --to later --delayed --all --yes").get("delayed").asInt())
        .isEqualTo(3);

    assertThat(bodies("work --delayed")).isEmpty();
    assertThat(bodies("later --delayed")).containsExactly("overdue", "future", "large");
    assertThat(json("browse DIR later --delayed").findValuesAsText("dueAt")).isEqualTo(times);
    succeed("check DIR");
  }

  @Test
  void moveCanSelectOnlyTheWaitingRetries() throws IOException {
    succeed("move DIR work --to parked --retries --all --yes");

    assertThat(bodies("parked")).containsExactly("retry");
    assertThat(bodies("work")).containsExactly("ready");
  }

  @Test
  void runNowMakesJobsAndRetriesAvailable() throws IOException {
    assertRefused("run-now DIR work --id 2 --yes", Exit.FAILED, "No message 2 in retry schedule");
    assertRefused("run-now DIR work --yes", Exit.USAGE, "Specify one of");
    assertThat(succeed("run-now DIR work --id trial:7 --yes"))
        .containsExactly("Made 1 message available in queue://work.", "  including 1 delayed job");

    JsonNode result = json("run-now DIR work --all --yes");

    assertThat(
            Stream.of("changed", "delayed", "retries", "delayedKept")
                .map(field -> result.get(field).asInt()))
        .containsExactly(3, 2, 1, 0);
    succeed("check DIR");
    try (MessageStore store = open()) {
      WorkQueue queue = store.workQueue(WORK);
      assertThat(
              Stream.generate(() -> queue.receive(0))
                  .takeWhile(Optional::isPresent)
                  .map(delivery -> delivery.orElseThrow().message().header().toUtf8()))
          .containsExactly("retry", "ready", "future", "overdue", "large");
    }
  }

  @Test
  void aLogTopicKeepsItsDelayedMessagesUntilTheyAreSelected() throws IOException {
    assertThat(succeed("purge DIR log --yes"))
        .containsExactly(
            "Deleted 1 message from log://log.",
            "Kept 2 delayed messages. To select delayed ones, run the command with --delayed.");

    succeed("run-now DIR log --id f --yes");
    succeed("delete DIR log --id o --yes");

    assertThat(bodies("log")).containsExactly("future");
    assertThat(bodies("log --delayed")).isEmpty();
    succeed("check DIR");
  }

  @Test
  void whatChangedSinceItWasSelectedIsReportedAndTheRestIsApplied() throws IOException {
    try (MessageStore store = open()) {
      MessageSource work = Sources.resolve(store, "work", Optional.empty(), false).all().getFirst();
      List<FoundMessage> selected =
          Stream.of(work.retries(), work.delayed())
              .flatMap(part -> part.orElseThrow().after(Bookmark.START).stream())
              .toList();
      StoreTransaction meanwhile = store.begin();
      for (FoundMessage message : selected.subList(0, 2)) {
        Subject wait = message.delay().orElseThrow();
        new StoreEditor(store).add(Operation.of(Operation.Action.RUN_NOW, wait), meanwhile);
      }
      meanwhile.commit();
      EditRun.Plan plan = new EditRun.Plan();
      selected.forEach(plan.selected()::add);
      selected.forEach(plan.changed()::add);
      EditReport report = new EditReport("work", false);
      EditRun run =
          new EditRun(
              store,
              Action.DELETE,
              plan,
              Optional.of(new EditWriter.Offline(store, () -> {})),
              report);

      for (FoundMessage message : selected) {
        run.add(message);
      }

      run.finish();
      assertThat(report.changed).isEqualTo(2);
      assertThat(report.left.values()).containsExactly(2L);
    }
    assertThat(bodies("work")).containsExactly("retry", "ready", "overdue");
  }

  @Test
  void dlqRetryUsesTheOnlyChannelAndNamesSeveral() {
    assertRefused("dlq retry DIR --all --yes", Exit.FAILED, "has no queue://ActiveMQ.DLQ");
    succeed("move DIR work --to dlc://a --id 2 --yes");

    assertThat(succeed("dlq retry DIR --all --yes")).startsWith("Retried 1 message from dlc://a.");

    succeed("move DIR work --to dlc://b --id 1 --yes");
    assertRefused("dlq retry DIR --all --yes", Exit.FAILED, "Name one of dlc://a, dlc://b.");
  }
}
