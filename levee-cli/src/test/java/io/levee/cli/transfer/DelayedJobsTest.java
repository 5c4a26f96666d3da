package io.levee.cli.transfer;

import static io.levee.cli.BranchStore.commit;
import static io.levee.cli.BranchStore.message;
import static io.levee.cli.transfer.Transfers.OPTIONS;
import static io.levee.cli.transfer.Transfers.fail;
import static io.levee.cli.transfer.Transfers.importLines;
import static io.levee.cli.transfer.Transfers.records;
import static io.levee.cli.transfer.Transfers.renumbered;
import static io.levee.cli.transfer.Transfers.succeed;
import static io.levee.cli.transfer.Transfers.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.BranchStore;
import io.levee.cli.Main;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.PriorityLanes;
import io.levee.store.QueueDelivery;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands do with delayed jobs and waiting retries. */
final class DelayedJobsTest {

  private static final Destination WORK = Destination.queue("work");
  private static final MessageIdentity ID = MessageIdentity.of("p", 7);
  private static final long DAY = Duration.ofDays(1).toMillis();

  @TempDir Path root;

  /** A day ago, so a job that is delayed by less than a day is overdue for the commands. */
  private final long start = System.currentTimeMillis() - DAY;

  private final ManualClock clock = new ManualClock(Instant.ofEpochMilli(start));

  private Path source() {
    return root.resolve("source");
  }

  private LevelDbMessageStore open(Path directory) {
    return LevelDbMessageStore.open(directory, OPTIONS.withClock(clock));
  }

  private void fill(Consumer<MessageStore> work) {
    try (MessageStore store = open(source())) {
      store.declare(WORK, DestinationOptions.DEFAULT.withLanes(2));
      work.accept(store);
    }
  }

  private static void failOnce(MessageStore store, Destination name, long delayMillis) {
    WorkQueue queue = store.workQueue(name, WorkQueueOptions.DEFAULT);
    assertThat(queue.retry(queue.receive(0).orElseThrow(), "busy", delayMillis)).isTrue();
  }

  /** One waiting retry, one overdue job and one future job. */
  private void fillWithEachKind() {
    fill(store -> {
      BranchStore.put(store, WORK, message("retried"));
      failOnce(store, WORK, 2 * DAY);
      commit(store, tx -> tx.enqueueAfter(WORK, message("overdue"), 1_000));
      commit(store, tx -> tx.enqueueAfter(WORK, message("future").withIdentity(ID), 3 * DAY));
    });
  }

  private Path copy() throws IOException {
    Path file = root.resolve("all.jsonl");
    Path copy = root.resolve("copy");
    succeed("export", source(), file);
    succeed("import", file, copy);
    assertThat(renumbered(records(copy))).isEqualTo(renumbered(records(source())));
    return copy;
  }

  @Test
  void priorityLanesAreAddedToTheQueueThatTakesTheirJobs() throws IOException {
    Path other = root.resolve("other");
    try (MessageStore store = open(source());
        MessageStore target = open(other)) {
      target.declare(WORK);
      BranchStore.put(target, WORK, message("there"));
      store.declare(WORK);
      store.addPriorityLanes(WORK);
      BranchStore.put(store, WORK, message("low").inLane(PriorityLanes.LOW));
      commit(store, tx -> tx.enqueueAfter(WORK, message("high").inLane(PriorityLanes.HIGH), 1));
    }
    Path file = root.resolve("all.jsonl");
    succeed("export", source(), file);
    succeed("import", file, other);

    try (MessageStore store = open(other)) {
      store.declare(WORK);
      assertThat(receiveAt(store, start + 2 * DAY))
          .extracting(Bytes::toUtf8)
          .containsExactly("high", "there", "low");
    }
  }

  private List<Bytes> receiveAt(MessageStore store, long millis) {
    clock.set(Instant.ofEpochMilli(millis));
    WorkQueue queue = store.workQueue(WORK, WorkQueueOptions.DEFAULT);
    List<Bytes> bodies = new ArrayList<>();
    for (Optional<QueueDelivery> next = queue.receive(0);
        next.isPresent();
        next = queue.receive(0)) {
      bodies.add(store.readBody(next.get().message()));
      queue.acknowledge(next.get());
    }
    return bodies;
  }

  private static Bytes random(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  @Test
  void jobsAndRetriesKeepTheirTimes() throws IOException {
    Bytes chunked = random(300_000);
    Bytes streamed = random(3_000_000);
    long due = start + 3 * DAY;
    Message urgent = message("urgent").inLane(1).withIdentity(ID).expiringAt(due + DAY);
    fill(store -> {
      BranchStore.put(store, WORK, message("retried"));
      failOnce(store, WORK, 2 * DAY);
      commit(
          store,
          tx -> {
            tx.enqueueAt(WORK, message("never"), Long.MAX_VALUE);
            tx.enqueueAt(WORK, Message.of(Bytes.EMPTY, streamed), due);
            tx.enqueueAt(WORK, Message.of(Bytes.EMPTY, chunked), due);
            tx.enqueueAt(WORK, urgent, due + 1);
            tx.enqueueAt(WORK, message("expired").expiringAt(start + 9), Long.MAX_VALUE - 1);
            tx.enqueueAt(WORK, message("overdue"), start + 1_000);
          });
    });

    try (LevelDbMessageStore store = open(copy())) {
      assertThat(receiveAt(store, start + 2 * DAY - 1)).containsExactly(Bytes.utf8("overdue"));
      assertThat(store.browse(WORK, PageRequest.first(9)).items())
          .map(StoredMessage::redeliveries)
          .containsExactly(1);
      assertThat(receiveAt(store, start + 2 * DAY)).containsExactly(Bytes.utf8("retried"));
      assertThat(receiveAt(store, due - 1)).isEmpty();
      assertThat(receiveAt(store, due)).containsExactly(streamed, chunked);
      clock.advance(Duration.ofMillis(1));
      store.runHousekeeping();
      StoredMessage stored = store.read(store.locate(WORK, ID).orElseThrow()).orElseThrow();
      assertThat(stored.position().lane()).isEqualTo(1);
      assertThat(stored.header()).isEqualTo(urgent.header());
      assertThat(stored.expiresAtMillis()).isEqualTo(due + DAY);
      assertThat(store.find(WORK).orElseThrow().delayedCount()).isEqualTo(2);
    }
  }

  @Test
  void whatWasStoredAfterItsExpiryIsImportedAndExpires() throws IOException {
    Destination expiring = Destination.queue("expiring");
    Message late = message("late").expiringAt(start + 500);
    fill(store -> {
      store.declare(expiring, DestinationOptions.DEFAULT.deadLetteringExpiredTo("dead"));
      commit(store, tx -> tx.enqueueAt(expiring, late, start + 100));
      BranchStore.prepare(
          store,
          BranchStore.branch(1),
          tx -> {
            tx.enqueue(expiring, late);
            tx.enqueueAt(expiring, late, start + 2 * DAY);
          });
      clock.advance(Duration.ofMillis(500));
      store.dtx().commit(BranchStore.branch(1));
    });
    Path file = root.resolve("all.jsonl");
    Path copy = root.resolve("copy");

    succeed("export", source(), file);
    succeed("import", file, copy);

    try (LevelDbMessageStore store = open(copy)) {
      clock.advance(Duration.ofDays(2));
      store.runHousekeeping();
      store.runHousekeeping();
      assertThat(store.browse(expiring, PageRequest.first(9)).items()).isEmpty();
      assertThat(store.browse(Destination.deadLetterChannel("dead"), PageRequest.first(9)).items())
          .hasSize(3);
    }
  }

  @Test
  void onlyAQueueThatRefusesExpiredMessagesChangesTheirStoredTime() throws IOException {
    importLines(
        root,
        source(),
        "{'type':'destination','destination':'keeps','options':{'lanes':1,'expiry':'keep'}}",
        "{'type':'destination','destination':'work','options':{'lanes':1,'expiry':'discard'}}",
        "{'type':'entry','destination':'keeps','storedAt':900,'expiration':500}",
        "{'type':'entry','destination':'work','storedAt':900,'expiration':1}",
        job(",'storedAt':900,'expiration':500"));

    assertThat(exportOf("keeps")).contains("\"storedAt\":900");
    assertThat(exportOf("work")).contains("\"expiration\":2", "\"storedAt\":499");
  }

  @Test
  @Tag("slow")
  void severalPagesOfJobsKeepTheirOrderAndPurgedOnesStayOut() throws IOException {
    List<String> bodies = IntStream.range(0, 2_500).mapToObj(i -> "job " + i).toList();
    fill(store -> {
      commit(store, tx -> tx.enqueueAfter(WORK, message("purged"), 2 * DAY));
      store.purge(WORK);
      commit(store, tx -> bodies.forEach(body -> tx.enqueueAfter(WORK, message(body), 2 * DAY)));
    });

    try (LevelDbMessageStore store = open(copy())) {
      clock.advance(Duration.ofDays(2));
      store.runHousekeeping();
      assertThat(store.browse(WORK, PageRequest.first(3_000)).items())
          .map(stored -> store.readBody(stored).toUtf8())
          .isEqualTo(bodies);
    }
  }

  @Test
  void anExportHasOnlyTheDelaysOfItsDestination() throws IOException {
    Destination retries = Destination.queue("retries");
    fill(store -> {
      commit(store, tx -> tx.enqueueAfter(WORK, message("job"), 2 * DAY));
      store.declare(Destination.queue("plain"));
      store.declare(retries);
      BranchStore.put(store, retries, message("retried"));
      failOnce(store, retries, 2 * DAY);
    });

    assertThat(exportOf("work"))
        .contains("\"version\":2", "delayed-entry")
        .doesNotContain("retryAt");
    assertThat(exportOf("retries"))
        .contains("\"version\":2", "retryAt")
        .doesNotContain("delayed-entry");
    assertThat(exportOf("plain"))
        .contains("\"version\":2")
        .doesNotContain("retryAt", "delayed-entry");
  }

  private String exportOf(String destination) throws IOException {
    Path file = root.resolve(destination + ".jsonl");
    succeed("export", source(), file, "--destination", destination);
    return Files.readString(file);
  }

  @Test
  void aPreparedJobFollowsTheChosenOutcome() throws IOException {
    fill(store ->
        BranchStore.prepare(
            store,
            BranchStore.branch(1),
            tx -> tx.enqueueAfter(WORK, message("promised"), 2 * DAY)));

    assertThat(records(source(), "--in-doubt=rollback")).hasSize(1);
    assertThat(records(source(), "--in-doubt=commit"))
        .last()
        .asString()
        .contains("delayed-entry", "\"dueAt\":" + (start + 2 * DAY), "promised");
  }

  private static String job(String fields) {
    return "{'type':'delayed-entry','destination':'work','dueAt':'2999-01-01T00:00:00Z'"
        + fields
        + "}";
  }

  private static final List<String> ADDITIONS =
      List.of(
          job(",'body':'" + "x".repeat(2 << 20) + "'"),
          job(",'producer':'other','producerSequence':1"),
          job("").replace("work", "fresh"),
          "{'type':'delayed-entry','destination':'work','dueAt':2,'storedAt':1}",
          "{'type':'entry','destination':'work','retryAt':'2999-01-01T00:00:00Z'}",
          "{'type':'entry','destination':'work','storedAt':1}"); // commits the lines above

  @Test
  void aFailedImportRemovesItsJobsAndKeepsThoseOfTheStore() throws IOException {
    fillWithEachKind();
    List<String> before = records(source());

    assertThat(
            fail(
                "import",
                write(
                    root,
                    String.join("\n", ADDITIONS),
                    "{'type':'delayed-entry','destination':'work'}"),
                source()))
        .contains("dueAt", "Nothing was imported");

    assertThat(records(source())).isEqualTo(before);
  }

  @Test
  @Tag("slow")
  void undoingAKilledImportDoesTheSame() throws Exception {
    fillWithEachKind();
    List<String> before = records(source());
    try (ForkedJvm child = ForkedJvm.start(Main.class, "import", "-", source().toString())) {
      for (String line : ADDITIONS) {
        child.sendLine(line.replace('\'', '"'));
      }
      child.sendLine(" ".repeat(2 << 20)); // more than a pipe holds
      child.kill();
    }

    assertThat(succeed("import", "--undo", source()).text()).startsWith("Removed");

    assertThat(records(source())).isEqualTo(before);
  }

  @Test
  void anIdentityIsStoredOnceButHidesNoDeadLetter() throws IOException {
    fillWithEachKind();
    String reserved = ",'producer':'p','producerSequence':7";
    String stored = ",'header':'head','body':'future'";
    String fresh = ",'producer':'p','producerSequence':8";
    Path file =
        write(
            root,
            job(reserved + stored),
            job(fresh),
            job(fresh),
            "{'type':'entry','destination':'work'" + reserved + stored + "}",
            "{'type':'dead-letter','destination':'dead','origin':'work'" + reserved + "}");

    assertThat(succeed("import", file, source(), "--json").json().get("duplicates").asLong())
        .isEqualTo(3);

    assertThat(records(source())).filteredOn(line -> line.contains("delayed-entry")).hasSize(3);
    assertThat(records(source())).anyMatch(line -> line.contains("\"origin\":\"queue://work\""));
  }

  @Test
  void theSummarySaysHowManyMessagesAreDelayedJobs() throws IOException {
    fillWithEachKind();
    Path file = root.resolve("all.jsonl");
    Path copy = root.resolve("copy");
    String counts =
        "3 messages (including 2 delayed jobs), 1 destination, 0 subscriptions and 0 scheduled jobs";

    assertThat(succeed("export", source(), file).out())
        .containsExactly("Exported " + counts + " to " + file);
    assertThat(succeed("import", file, copy).out())
        .startsWith("Imported " + counts + " into " + copy);
    // The job with an identity is now a duplicate.
    assertThat(succeed("import", file, copy, "--again").text())
        .startsWith("Imported 2 messages (including 1 delayed job), ");
    assertThat(succeed("import", write(root, "{'destination':'q','body':'b'}"), copy).text())
        .startsWith("Imported 1 message, 1 destination, ");
    assertThat(
            succeed("export", source(), root.resolve("again.jsonl"), "--json").json().fieldNames())
        .toIterable()
        .containsExactly(
            "source",
            "target",
            "destinations",
            "messages",
            "subscriptions",
            "jobs",
            "items",
            "duplicates",
            "warnings");
  }

  @Test
  void aDueTimeInSecondsIsRefused() throws IOException {
    for (String line :
        List.of(
            "{'type':'delayed-entry','destination':'work','dueAt':1900000000}",
            "{'type':'entry','destination':'work','retryAt':1900000000}",
            "{'type':'job','destination':'work','body':'b','dueAt':'1900000000'}",
            "{'type':'log-topic','destination':'log://l'}\n"
                + "{'type':'delayed-message','destination':'log://l','dueAt':1900000000}")) {
      assertThat(fail("import", write(root, line), source()))
          .contains(
              "is 1900000000, which looks like seconds",
              "2030-03-17T17:46:40Z",
              "Nothing was imported");
    }

    importLines(
        root,
        source(),
        "{'type':'delayed-entry','destination':'work','dueAt':1900000000000}",
        "{'type':'delayed-entry','destination':'work','dueAt':'1970-01-22T23:46:40Z'}",
        "{'type':'delayed-entry','destination':'work','dueAt':0}");
  }

  @Test
  void anExpirationInSecondsInAnExportGetsOneWarning() throws IOException {
    String line = "{'destination':'work','body':'b','expiration':1900000000}";

    String header = "{'type':'header','format':'levee-export','version':1,'exportedAt':1}";

    assertThat(succeed("import", write(root, header, line, line, "{'type':'end'}"), source()).err())
        .singleElement()
        .asString()
        .contains("Line 2", "\"expiration\" is 1900000000, which looks like seconds");
  }

  @Test
  void aTopicTakesNoDelays() throws IOException {
    assertThat(fail("import", write(root, job("").replace("work", "topic://t")), source()))
        .contains("topic://t");
    assertThat(
            fail(
                "import",
                write(root, "{'type':'entry','destination':'topic://t','retryAt':5}"),
                source()))
        .contains("retryAt", "topic://t is not a queue");
  }

  @Test
  void kahaDbRefusesTheDelaysOfABrokersQueue() throws IOException {
    importLines(
        root,
        source(),
        "{'destination':'work','body':'b','retryAt':'2999-01-01T00:00:00Z'}",
        job(""));
    Path kahaDb = root.resolve("kahadb");

    assertThat(fail("export", source(), "--kahadb", kahaDb))
        .contains("queue://work has 1 delayed job and 1 waiting retry");
    assertThat(kahaDb).doesNotExist();
    assertThat(records(copy()))
        .anyMatch(line -> line.contains("\"message\"") && line.contains("retryAt"));
  }

  @Test
  void kahaDbCountsTheJobsOfAQueueThatItLeavesOut() {
    fillWithEachKind();

    assertThat(
            succeed("export", source(), "--kahadb", root.resolve("kahadb"), "--allow-incomplete")
                .err())
        .anyMatch(line -> line.contains("queue://work") && line.contains("left out 3 messages"));
  }

  @Test
  void statsShowsThem() throws IOException {
    fillWithEachKind();

    assertThat(succeed("stats", source()).out())
        .map(line -> line.replaceAll(" +", " "))
        .containsSequence("Delayed in queue Jobs Bytes Waiting retries", "work 2 21 1");
    JsonNode queue = succeed("stats", source(), "--json").json().at("/destinations/0");
    assertThat(List.of("messageCount", "delayedCount", "delayedBytes", "retryCount"))
        .map(field -> queue.get(field).asLong())
        .containsExactly(1L, 2L, 21L, 1L);
  }

  @Test
  void purgeCountsTheJobs() throws IOException {
    fillWithEachKind();

    assertThat(succeed("purge", source(), "work", "--dry-run").out())
        .containsExactly(
            "Would delete 3 messages from queue://work.",
            "  including 2 delayed jobs",
            "The store has no archive, so the deletion is final.");
    JsonNode result = succeed("purge", source(), "work", "--yes", "--json").json();

    assertThat(result.get("changed").asLong()).isEqualTo(3);
    assertThat(result.get("delayed").asLong()).isEqualTo(2);
    assertThat(records(source())).hasSize(1);
  }

  @Test
  void purgeDeletesTheJobsBesideAnInDoubtBranch() throws IOException {
    fillWithEachKind();
    fill(store ->
        BranchStore.prepare(
            store, BranchStore.branch(1), tx -> tx.enqueue(WORK, message("promised"))));

    assertThat(succeed("purge", source(), "work", "--yes").out())
        .containsExactly("Deleted 3 messages from queue://work.", "  including 2 delayed jobs");

    assertThat(records(source(), "--in-doubt=rollback")).hasSize(1);
  }
}
