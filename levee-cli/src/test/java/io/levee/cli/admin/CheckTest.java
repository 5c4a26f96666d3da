package io.levee.cli.admin;

import static java.util.Comparator.comparingLong;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores that an application has made, looked into from outside. */
final class CheckTest {

  private static final Destination QUEUE = Destination.queue("orders");

  @TempDir private Path directory;

  @BeforeEach
  void storeThreeMessagesAndGiveUpOnOne() {
    try (MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT)) {
      store.declare(QUEUE);
      store.declare(Destination.deadLetterChannel("dead"));
      StoreTransaction sends = store.begin();
      for (int number = 0; number < 3; number++) {
        sends.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("message")));
      }
      StoreTransaction move = store.begin();
      move.deadLetter(
          sends.commit().outcomes().get(0).position().orElseThrow(), "dead", "rejected");
      move.commit();
    }
  }

  @Test
  void aWholeStoreHasNoFaults() {
    Levee.Result result = Levee.run("check", directory).assertDone();
    assertThat(result.out()).containsExactly("no faults in " + directory);
  }

  @Test
  void faultsAreListedAndABadResult() throws Exception {
    try (Engine engine = StorePlace.in(directory, System.err::println).openEngine()) {
      Batch stray = new Batch();
      stray.put(new byte[] {0x7E, 1}, new byte[] {1, 2, 3, 4, 5});
      engine.write(stray, Durability.SYNC);
    }
    Levee.Result result = Levee.run("check", directory);
    assertThat(result.out()).hasSize(2);
    assertThat(result.out().get(0)).contains("belongs to an unknown key family");
    assertThat(result.lastLine()).isEqualTo("1 fault in " + directory);
    assertThat(result.status()).isEqualTo(Exit.BAD);
  }

  @Test
  void faultsAreListedAsJson() throws IOException {
    Files.delete(directory.resolve("CURRENT"));

    Levee.Result result = Levee.run("check", directory, "--json");

    JsonNode report = result.json();
    assertThat(report.get("ok").asBoolean(true)).isFalse();
    assertThat(report.at("/faults/0").asText()).contains("CURRENT is missing");
    assertThat(result.err()).singleElement().asString().contains("levee repair");
  }

  @Test
  void aTableWithFlippedBytesIsDamaged() throws IOException {
    // Several blocks: without the first, which holds the checkpoint, the store does not open.
    try (MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT)) {
      StoreTransaction sends = store.begin();
      for (int number = 0; number < 1_000; number++) {
        sends.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("message " + number)));
      }
      sends.commit();
    }
    Path table = Collections.max(files(".*\\.sst"), comparingLong(file -> file.toFile().length()));
    byte[] bytes = Files.readAllBytes(table);
    bytes[bytes.length / 3] ^= 1;
    Files.write(table, bytes);

    Levee.Result result = Levee.run("check", directory);
    assertThat(result.out().get(0))
        .contains(" are unreadable: ", table + " cannot be read: Corruption");
    assertThat(result.lastLine()).endsWith(" in " + directory);
    assertThat(result.status()).isEqualTo(Exit.BAD);
  }

  @Test
  void aStoreThatIsTooDamagedToBeOpenedIsDamaged() throws IOException {
    Path table = only(".sst");
    Files.write(table, new byte[] {1});

    Levee.Result result = Levee.run("check", directory);
    assertThat(result.out().get(0)).startsWith(table + " has 1 bytes instead of ");
    assertThat(result.status()).isEqualTo(Exit.BAD);
  }

  @Test
  void aStoreWithoutItsCurrentOrItsManifestIsNoMissingStore() throws IOException {
    Path current = directory.resolve("CURRENT");
    String manifest = Files.readString(current).strip();
    Files.delete(directory.resolve(manifest));
    assertDamaged(
        manifest
            + ", named in CURRENT, is missing; put it back if you can; run 'levee repair' or restore a backup");

    Files.delete(current);
    assertDamaged(current + " is missing beside ", "put it back", "or restore a backup");
  }

  private void assertDamaged(String... said) {
    Levee.Result check = Levee.run("check", directory);
    assertThat(check.out()).hasSize(2);
    assertThat(check.out().get(0)).contains(said);
    assertThat(check.lastLine()).isEqualTo("1 fault in " + directory);
    assertThat(check.status()).isEqualTo(Exit.BAD);
    Levee.run("stats", directory).assertRefused(Exit.FAILED, said);
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "stats"})
  void aKilledStoreWithATornLogIsWarnedOf(String command) throws IOException {
    Files.delete(directory.resolve("levee.closed"));
    // The tail of an open store has one more byte, which promises an end mark in the log.
    Files.write(directory.resolve("levee.tail"), new byte[] {1}, StandardOpenOption.APPEND);
    byte[] startOfARecord = {1, 2, 3, 4, 5};
    Files.write(Collections.max(files("segment.*")), startOfARecord, StandardOpenOption.APPEND);

    Levee.Result result = Levee.run(command, directory).assertDone();
    assertThat(result.err())
        .singleElement()
        .asString()
        .startsWith("The store in " + directory + " was not closed properly: ");
    LevelDbMessageStore.open(directory, StoreOptions.DEFAULT).close();
    assertThat(Levee.run(command, directory).err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "stats"})
  void lookingChangesNoFile(String command) throws IOException {
    List<Path> before = files(".*");

    Levee.run(command, directory).assertDone();
    assertThat(files(".*")).as("a writer renames the epoch and the manifest").isEqualTo(before);
  }

  @Test
  void aLogThatWasCutAfterACloseIsDamage() throws IOException {
    try (Engine engine = StorePlace.in(directory, System.err::println).openEngine()) {
      writeARecordAgain(engine);
    }
    Path log = only(".log");
    long bytes = Files.size(log);
    Files.write(log, new byte[0]);

    assertDamaged(log + " has 0 bytes instead of the " + bytes + " that it had when the store");
  }

  private static void writeARecordAgain(Engine engine) {
    byte[] key = Keys.store(FormatRecord.NAME);
    Batch same = new Batch();
    same.put(key, engine.get(key).orElseThrow());
    engine.write(same, Durability.SYNC);
  }

  private List<Path> files(String name) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().matches(name)).sorted().toList();
    }
  }

  private Path only(String ending) throws IOException {
    List<Path> found = files(".*" + Pattern.quote(ending));
    assertThat(found).hasSize(1);
    return found.get(0);
  }

  @Test
  void deadLettersAreCountedByTheirOrigin() {
    assertThat(Levee.run("stats", directory).text())
        .contains(
            """
            Queue   Messages  Bytes  Enqueued
            orders         2     14         3

            Dead-letter channel  Messages  Bytes  Enqueued
            dead                        1      7         1

            Dead letters from  Channel  Messages
            queue://orders     dead            1
            """);
  }
}
