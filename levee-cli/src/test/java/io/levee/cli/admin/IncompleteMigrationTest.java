package io.levee.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No command takes a store for whole that a broker's migration has only begun to fill. */
final class IncompleteMigrationTest {

  private static final String NOTICE = "holds an incomplete migration";
  private static final Destination QUEUE = Destination.queue("orders");

  @TempDir private Path directory;
  private Path broker;

  @BeforeEach
  void beginAMigration() throws IOException {
    broker = Files.createDirectory(directory.resolve("levee"));
    Files.createFile(broker.resolve("lock"));
    try (MessageStore store = open()) {
      note(store, BrokerCollections.MIGRATION, "begun");
      store.declare(QUEUE);
      StoreTransaction copy = store.begin();
      copy.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("first")));
      copy.commit();
      assertThat(MigrationNotes.isIncomplete(store)).isTrue();
    }
  }

  private MessageStore open() {
    return LevelDbMessageStore.open(broker.resolve("store"), StoreOptions.DEFAULT);
  }

  private static void note(MessageStore store, String collection, String state) {
    store.collections().declare(collection);
    StoreTransaction note = store.begin();
    note.put(collection, Bytes.utf8("state"), Bytes.utf8(state));
    note.commit();
  }

  private static void assertNotice(int status, Object... command) {
    Levee.Result result = Levee.run(command);
    assertThat(result.err()).as("%s", command[0]).anyMatch(line -> line.contains(NOTICE));
    assertThat(result.status()).as("%s", command[0]).isEqualTo(status);
  }

  @Test
  void commandsThatReadOrRewriteTheStoreWarn() {
    assertNotice(Exit.DONE, "stats", broker);
    assertNotice(Exit.DONE, "browse", broker, "orders");
    assertNotice(Exit.DONE, "xa", "list", broker);
    assertNotice(Exit.DONE, "purge", broker, "orders", "--dry-run");
    assertNotice(
        Exit.DONE, "convert", broker, "--to", Platform.hasLevelDb() ? "leveldb" : "rocksdb");
    assertNotice(Exit.DONE, "repair", broker, "--to", directory.resolve("repaired"));
    assertThat(Levee.run("repair", broker, "--to", directory.resolve("again")).text())
        .contains("Wrote the repaired store")
        .doesNotContain("Nothing is lost");
  }

  @Test
  void commandsWhoseResultWouldBeLostOrPartialRefuse() {
    assertNotice(Exit.FAILED, "purge", broker, "orders", "--yes");
    assertNotice(Exit.FAILED, "export", broker);
    assertNotice(Exit.FAILED, "backup", broker, directory.resolve("backup"));

    assertThat(Levee.run("backup", "--verify", directory.resolve("backup")).status())
        .isNotEqualTo(Exit.DONE);
    try (MessageStore store = open()) {
      assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(1);
    }
  }

  @Test
  void checkReportsAFaultButDoesNotAdviseARepair() {
    Levee.Result result = Levee.run("check", broker);

    assertThat(result.text()).contains(NOTICE);
    assertThat(result.err()).doesNotContain(CheckCommand.ADVICE);
    assertThat(result.status()).isEqualTo(Exit.BAD);
  }

  @Test
  void aRunningStoreIsBackedUpOnlyAfterItsMigration() {
    try (MessageStore store = open()) {
      assertNotice(Exit.FAILED, "backup", broker, directory.resolve("backup"));

      note(store, BrokerCollections.MIGRATION, "c0ffe");
      note(store, "deployments", "begun"); // an application's own item

      Levee.run("backup", broker, directory.resolve("backup")).assertDone();
    }
    assertThat(Levee.run("stats", broker).err()).isEmpty();
    Levee.run("check", broker).assertDone();
  }

  @Test
  void aPartialDirectoryBesideAnApplicationsStoreMeansNothing() throws IOException {
    Path orders = directory.resolve("orders");
    LevelDbMessageStore.open(orders, StoreOptions.DEFAULT).close();
    Files.createDirectory(directory.resolve("orders.partial"));

    Levee.run("check", orders).assertDone();
  }

  @Test
  void aStoreThatWasKilledBeforeItsFirstRecordHasNoFault() {
    Path empty = directory.resolve("empty");
    LevelDbEngine.open(empty, EngineOptions.defaults()).engine().close();

    Levee.run("check", empty).assertDone();
  }

  @Test
  void theRemainsOfAnEarlierAttemptCountToo() throws IOException {
    try (MessageStore store = open()) {
      store.collections().remove(BrokerCollections.MIGRATION);
    }
    Files.createDirectory(broker.resolve("store.partial"));

    assertNotice(Exit.DONE, "stats", broker);
    assertNotice(Exit.FAILED, "export", broker);
    assertNotice(Exit.FAILED, "backup", broker, directory.resolve("backup"));
  }
}
