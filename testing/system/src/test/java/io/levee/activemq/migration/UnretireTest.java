package io.levee.activemq.migration;

import static io.levee.Commands.exitWith;
import static io.levee.Commands.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.testkit.process.Launcher;
import jakarta.jms.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.Test;

/** {@code levee unretire} destroys no journal, and mixes no two stores. */
final class UnretireTest extends MigrationCase {

  private Path kahaDb() {
    return directory.resolve("data/kahadb");
  }

  private void retire() throws Exception {
    copyAndRetire(stockKahaDb());
    start();
    stop();
  }

  private void copy(Path from, Path to) throws IOException {
    Launcher.of("cp", "-a", from + "/.", Files.createDirectories(to).toString()).run();
  }

  private List<Integer> journalHashes() throws IOException {
    List<Integer> hashes = new ArrayList<>();
    for (Path file : DurableFiles.list(kahaDb())) {
      if (Files.isRegularFile(file) && file.getFileName().toString().startsWith("db-")) {
        hashes.add(Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  /** Two of them fill a journal. */
  private static String[] large(int count) {
    return IntStream.range(0, count).mapToObj(n -> n + "x".repeat(500_000)).toArray(String[]::new);
  }

  /** Sends a message and schedules another on the old host, and copies its data directory. */
  private void sendAndCopy(String text) throws Exception {
    BrokerService old = oldBroker(kahaDb("elsewhere/old-host/kahadb"));
    old.setDataDirectoryFile(directory.resolve("elsewhere/old-host").toFile());
    old.setSchedulerSupport(true);
    old.addConnector(address());
    old.start();
    send(text);
    inSession(session -> {
      Message later = session.createTextMessage(text);
      later.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);
      session.createProducer(QUEUE).send(later);
    });
    stopOld();
    copy(directory.resolve("elsewhere/old-host"), directory.resolve("data"));
  }

  @Test
  void currentStoreOverARehearsalIsMigratedWholeAndBothKeepTheirJournals() throws Exception {
    sendAndCopy("before");
    retire();
    sendAndCopy("after");
    adapter.setCopyFrom(stockKahaDb());
    assertThat(refusal()).hasMessageContaining("After a rehearsal");
    Files.move(adapterDirectory(), directory.resolve("rehearsal"));
    List<Integer> journals = journalHashes();

    adapter.setCopyFrom(stockKahaDb());
    assertThat(refusal())
        .hasMessageContainingAll("levee unretire", "--keep-current", "scheduler is retired")
        .hasMessageNotContaining("create-store");
    assertThat(exitWith(3, "unretire", kahaDb()).err().toString())
        .contains("two stores", "db-1.log.retired", "--keep-current");
    assertThat(journalHashes()).isEqualTo(journals).hasSize(2);

    for (String line : documented("After a rehearsal", "sh").strip().lines().toList()) {
      String[] words = line.strip().replace("localhost", "fault").split(" ", -1);
      succeed(words[1], directory.resolve(words[2]), words[3]);
    }
    assertThat(journalHashes()).containsExactlyInAnyOrderElementsOf(journals);

    copyAndRetire(stockKahaDb());
    broker.setSchedulerSupport(true);
    start();
    assertThat(drain()).containsExactly("before", "after");
    assertThat(broker.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs()).hasSize(2);
  }

  @Test
  void journalsOfAnotherStoreAreRefusedEvenIfNoNameClashes() throws Exception {
    sendThrough(stockKahaDb(), "retired");
    retire();
    Path other = directory.resolve("elsewhere/other/kahadb");
    sendThrough(kahaDb(other.toString()), "other");
    Files.copy(other.resolve("db-1.log"), kahaDb().resolve("db-7.log"));

    assertThat(exitWith(3, "unretire", kahaDb()).err().toString()).contains("two stores");
    assertThat(kahaDb().resolve("db-1.log")).doesNotExist();
  }

  /** As when a rollback's export, which begins with db-1.log, is copied over a long-used store. */
  @Test
  void journalsOfAnotherStoreAreRefusedEvenIfTheirNumbersAreLower() throws Exception {
    sendThrough(stockKahaDb(), large(5));
    retire();
    Files.delete(kahaDb().resolve("db-1.log.retired")); // KahaDB deletes a consumed journal
    Path other = directory.resolve("elsewhere/other/kahadb");
    sendThrough(kahaDb(other.toString()), "current");
    copy(other, kahaDb());

    assertThat(exitWith(3, "unretire", kahaDb()).err().toString()).contains("two stores");

    succeed("unretire", kahaDb(), "--keep-current");
    assertThat(drain(startOld(stockKahaDb()), QUEUE)).containsExactly("current");
  }

  @Test
  void interruptedRunIsCompletedAndAThirdChangesNothing() throws Exception {
    String[] texts = large(5);
    sendThrough(stockKahaDb(), texts);
    retire();
    Map<Path, Path> renames = RetirementUndo.plan(kahaDb(), false).renames();
    assertThat(renames).hasSizeGreaterThan(1);
    Map.Entry<Path, Path> first = renames.entrySet().iterator().next();
    Files.move(first.getKey(), first.getValue());

    undoRetirement("data/kahadb");

    assertThat(succeed("unretire", kahaDb()).out().toString()).contains("is not retired");
    assertThat(drain(startOld(stockKahaDb()), QUEUE).equals(List.of(texts))).isTrue();
  }

  @Test
  void foreignFileInAMarkerStays() throws Exception {
    sendThrough(stockKahaDb(), "old");
    retire();
    Path own = Files.writeString(kahaDb().resolve(JournalBlocker.NOTICE).resolve("mine"), "kept");

    assertThat(exitWith(3, "unretire", kahaDb()).err().toString()).contains("move your own files");

    assertThat(own).hasContent("kept");
  }

  @Test
  void missingDirectoryIsNoSuccess() {
    assertThat(exitWith(3, "unretire", kahaDb()).err().toString()).contains("is not a directory");
  }
}
