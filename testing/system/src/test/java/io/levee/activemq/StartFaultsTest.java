package io.levee.activemq;

import static io.levee.Tasks.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.Keys;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.system.TestBroker;
import io.levee.testkit.ForkedJvm;
import jakarta.jms.JMSException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Future;
import org.apache.activemq.store.kahadb.FilteredKahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores on which a broker should not start, or not as if nothing was: it says what is wrong. */
final class StartFaultsTest extends FaultCase {

  private static final StoreOptions EMBEDDED = StoreOptions.DEFAULT.withDiskReserveBytes(0);

  /** Another program that is no broker, and has the store in the directory that it is given. */
  static final class Program {
    public static void main(String[] args) throws Exception {
      try (MessageStore store = LevelDbMessageStore.open(Path.of(args[0]), EMBEDDED)) {
        System.out.println("has the store of " + store.destinations());
        System.in.read();
      }
    }
  }

  private void assertNothingIsLost() throws Exception {
    start();
    assertThat(drain()).containsExactly("stored");
  }

  @Test
  void aStoreOfANewerFormatIsRefusedAndLeftAsItIs() throws Exception {
    storeAMessage();
    byte[] key = Keys.store(FormatRecord.NAME);
    byte[] before = replace(key, new FormatRecord(7, new UUID(1, 2), 3).toBytes(key));

    assertThat(refusal())
        .hasStackTraceContaining("Cannot open the store in " + store() + ": NEWER_FORMAT")
        .hasStackTraceContaining("format version 7; this version of Levee reads up to 1");

    replace(key, before);
    assertNothingIsLost();
  }

  @Test
  void aStoreAsTheAdaptersDirectoryIsRefusedAndLeftAsItIs() throws Exception {
    storeAMessage();
    Path right = adapterDirectory();
    Path wrong = store();
    moveTo(wrong);

    assertThat(refusal()).hasStackTraceContaining(wrong + " is itself a store");
    assertThat(wrong.resolve("store")).doesNotExist();

    moveTo(right);
    assertNothingIsLost();
  }

  @Test
  void aSpringServicesDirectoryIsRefusedAndLeftAsItIs(@TempDir Path service) throws Exception {
    LevelDbMessageStore.open(service.resolve("store"), EMBEDDED).close();
    Path right = adapterDirectory();
    moveTo(service);

    for (String name : List.of("service", "node-id")) {
      Path marker = Files.createFile(service.resolve(name));
      assertThat(refusal()).hasStackTraceContaining("holds the jobs of a Spring service");
      assertThat(service.toFile().list()).containsExactlyInAnyOrder("store", name);
      Files.delete(marker);
    }

    moveTo(right);
    storeAMessage();
    assertNothingIsLost();
  }

  @Test
  void aBackupAsTheAdaptersDirectoryIsRefusedAndLeftAsItIs(@TempDir Path other) throws Exception {
    storeAMessage();
    Path backup = other.resolve("backup");
    try (LevelDbMessageStore open = LevelDbMessageStore.open(store(), StoreOptions.DEFAULT)) {
      open.backupTo(backup);
    }
    String[] files = backup.toFile().list();
    moveTo(backup);

    assertThat(refusal()).hasStackTraceContaining("levee restore " + backup + " NEWDIR/store");
    assertThat(backup.toFile().list()).containsExactlyInAnyOrder(files);
  }

  @Test
  void anMKahaDbAsTheAdaptersDirectoryIsRefusedAndLeftAsItIs(@TempDir Path other) throws Exception {
    MultiKahaDBPersistenceAdapter former = new MultiKahaDBPersistenceAdapter();
    FilteredKahaDBPersistenceAdapter each = new FilteredKahaDBPersistenceAdapter();
    each.setPerDestination(true);
    each.setPersistenceAdapter(new KahaDBPersistenceAdapter());
    former.setFilteredPersistenceAdapters(List.of(each));
    TestBroker.levee(other.resolve("data"))
        .storeIn(other)
        .start(TestBroker.bareService(), former)
        .stop();
    String[] files = other.toFile().list();
    moveTo(other);

    assertThat(refusal())
        .hasStackTraceContaining(other + " holds KahaDB's files")
        .hasStackTraceContaining("copyFrom");
    assertThat(other.toFile().list()).containsExactlyInAnyOrder(files);
  }

  @Test
  void kahaDbsFilesBesideAnExistingStoreAreAccepted() throws Exception {
    storeAMessage();
    Files.createFile(adapterDirectory().resolve("db.data"));

    assertNothingIsLost();
  }

  @Test
  void kahaDbsFilesAreAcceptedWithCopyFrom(@TempDir Path other) throws Exception {
    Files.createFile(Files.createDirectories(adapterDirectory()).resolve("db.data"));
    KahaDBPersistenceAdapter former = new KahaDBPersistenceAdapter();
    former.setDirectory(other.toFile());
    adapter.setCopyFrom(former);
    storeAMessage();

    assertNothingIsLost();
  }

  private byte[] replace(byte[] key, byte[] value) {
    EngineOptions options = EngineOptions.defaults().withDiskReserve(0, 0);
    try (Engine engine = LevelDbEngine.openExisting(store(), options).engine()) {
      byte[] before = engine.get(key).orElseThrow();
      Batch batch = new Batch();
      batch.put(key, value);
      engine.write(batch, Durability.SYNC);
      return before;
    }
  }

  @Test
  void theStoreOfABrokerOfAnotherNameIsTakenOverWithAWarning() throws Exception {
    storeAMessage();
    broker = newBroker("renamed");

    assertNothingIsLost();
    assertThat(log.has("belonged to broker 'fault' and now belongs to 'renamed'")).isTrue();
    assertThat(adapterDirectory().resolve("broker")).hasContent("renamed");
  }

  @Test
  void theStoreOfABrokerOfAnotherNameIsRefusedIfAskedTo() throws Exception {
    storeAMessage();
    broker = newBroker("other");
    adapter.setOtherBroker("refuse");

    assertThat(refusal())
        .hasStackTraceContaining("belongs to broker 'fault', not to 'other'")
        .hasStackTraceContaining("set otherBroker to adopt");

    adapter.setOtherBroker("refuse");
    assertNothingIsLost();
  }

  @Test
  void aDamagedBrokerNameCountsAsAnotherBrokers() throws Exception {
    storeAMessage();
    Files.write(adapterDirectory().resolve("broker"), new byte[] {(byte) 0xff, 0x1b, 'x'});
    adapter.setOtherBroker("refuse");

    assertThat(refusal()).hasStackTraceContaining("\\u001bx', not to 'fault'");

    assertNothingIsLost();
    assertThat(adapterDirectory().resolve("broker")).hasContent("fault");
  }

  @Test
  void aStoreThatDidNotOpenStillBelongsToTheBrokerBefore() throws Exception {
    storeAMessage();
    byte[] key = Keys.store(FormatRecord.NAME);
    byte[] before = replace(key, new FormatRecord(7, new UUID(1, 2), 3).toBytes(key));
    broker = newBroker("renamed");

    assertThat(refusal()).hasStackTraceContaining("NEWER_FORMAT");
    assertThat(adapterDirectory().resolve("broker")).hasContent("fault");

    replace(key, before);
    adapter.setOtherBroker("refuse");
    assertNothingIsLost();
  }

  @Test
  void aBrokerThatIsRefusedDeletesNothing() throws Exception {
    storeAMessage();
    broker = newBroker("other");
    adapter.setOtherBroker("refuse");
    broker.setDeleteAllMessagesOnStartup(true);

    assertThat(refusal()).hasStackTraceContaining("belongs to broker 'fault'");
    assertNothingIsLost();
  }

  @Test
  void aStoreThatIsOnlyNewerIsNotDeletedWithItsMessages() throws Exception {
    storeAMessage();
    byte[] key = Keys.store(FormatRecord.NAME);
    byte[] before = replace(key, new FormatRecord(7, new UUID(1, 2), 3).toBytes(key));
    broker.setDeleteAllMessagesOnStartup(true);

    assertThat(refusal())
        .hasStackTraceContaining("Cannot delete the messages in " + store() + ": ")
        .hasStackTraceContaining("NEWER_FORMAT");
    replace(key, before);
    assertNothingIsLost();
  }

  @Test
  void aProgramThatHasTheStoreIsWaitedFor() throws Exception {
    storeAMessage();
    try (ForkedJvm program = ForkedJvm.start(Program.class, store().toString())) {
      program.awaitLine("has the store");
      Future<Void> starting = inBackground(this::start);
      await().until(() -> log.has("Waiting for another process to close the store."));
      assertThat(log.has("is open in another process, process " + program.pid())).isTrue();
      assertThat(starting).isNotDone();
      program.sendLine("");
      starting.get();
    }
    assertThat(drain()).containsExactly("stored");
  }

  @Test
  void aBrokerThatIsStoppedWhileItWaitsForAProgramGoes() throws Exception {
    storeAMessage();
    try (MessageStore program = LevelDbMessageStore.open(store(), EMBEDDED)) {
      Future<Void> starting = inBackground(this::start);
      await().until(() -> log.has("Waiting for another process to close the store."));
      broker.stop();
      assertThatThrownBy(starting::get)
          .hasStackTraceContaining("was stopped while waiting for the store");
      assertThat(program.destinations()).hasSize(1);
    }
    stop();
    assertNothingIsLost();
  }

  /** ActiveMQ itself takes a directory that it cannot write for one that another broker has. */
  @Test
  void aDirectoryThatCannotBeWrittenIsNamedAndNotWaitedFor() throws Exception {
    for (String unwritable : new String[] {"/proc/self/levee", "/proc/self"}) {
      moveTo(Path.of(unwritable));
      assertThat(refusal())
          .hasStackTraceContaining("Cannot write to " + unwritable)
          .hasStackTraceContaining("Mount the disk read-write");
    }
  }

  @Test
  void aQueueThatAnotherProgramMadeIsLeftAloneAndNamed() throws Exception {
    try (MessageStore store = LevelDbMessageStore.open(store(), EMBEDDED)) {
      store.declare(Destination.queue("orders"));
    }
    start();
    String words = "queue://orders was created in the store by another program";
    assertThat(log.has(words)).isTrue();
    assertThatThrownBy(() -> send("refused"))
        .isInstanceOf(JMSException.class)
        .hasMessageContaining(words);
    inSession(session -> session.createProducer(session.createQueue("others")).close());
    stop();
    try (MessageStore store = LevelDbMessageStore.open(store(), EMBEDDED)) {
      assertThat(store.find(Destination.queue("orders")).orElseThrow().messageCount()).isZero();
    }
  }
}
