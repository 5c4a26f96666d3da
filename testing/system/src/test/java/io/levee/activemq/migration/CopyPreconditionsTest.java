package io.levee.activemq.migration;

import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.memory.MemoryPersistenceAdapter;
import org.junit.jupiter.api.Test;

/** A KahaDB is copied once, only while nothing uses it, and only into an unused store. */
final class CopyPreconditionsTest extends KahaDbCopyCase {

  @Test
  void itIsCopiedOnce() throws Exception {
    sendBefore("before");
    startWithACopyOf(kahaDb());
    assertThat(drain()).containsExactly("before");
    stop();

    startWithACopyOf(kahaDb());
    assertThat(drain()).isEmpty();
    assertThat(log.has("was already copied into this store")).isTrue();
  }

  @Test
  void anotherKindOfStoreIsRefusedByNameBeforeAStoreIsCreated() throws Exception {
    adapter.setCopyFrom(new MemoryPersistenceAdapter());

    assertThat(refusal())
        .hasStackTraceContaining("mKahaDB store, not " + MemoryPersistenceAdapter.class.getName());
    assertThat(store()).doesNotExist();
  }

  @Test
  void aDirectoryThatWasMovedWithoutItsTimesIsTheSame() throws Exception {
    sendBefore("before");
    adapter.setRetireCopyFrom(false);
    startWithACopyOf(kahaDb());
    assertThat(drain()).containsExactly("before");
    stop();
    Path journal = directory.resolve("kahadb").resolve("db-1.log");
    Files.setLastModifiedTime(journal, FileTime.from(Instant.now().plusSeconds(60)));

    startWithACopyOf(kahaDb());
    assertThat(drain()).isEmpty();
  }

  @Test
  void anotherFormerStoreIsNotTakenForTheOneThatWasCopied() throws Exception {
    sendBefore("before");
    startWithACopyOf(kahaDb());
    stop();
    Path kahaDb = directory.resolve("kahadb");
    Files.move(kahaDb, directory.resolve("kahadb-before"));
    sendBefore("after a step back");

    adapter.setCopyFrom(kahaDb());
    assertThat(refusal()).hasStackTraceContaining("or is a different store");
    assertThat(kahaDb.resolve(FormerSource.COPIED)).doesNotExist();
  }

  @Test
  void aCopyThatFailsTakesNothingOfAStoreWithIt() throws Exception {
    sendBefore("before");
    Files.createDirectories(adapterDirectory());
    try (io.levee.store.MessageStore used =
        LevelDbMessageStore.open(store(), StoreOptions.DEFAULT.withDiskReserveBytes(0))) {
      used.topics()
          .create("news", TopicOptions.KEEP_ALL)
          .append(TopicMessage.of(Bytes.utf8("yesterday")));
    }
    for (int start = 0; start < 2; start++) {
      adapter.setCopyFrom(kahaDb());
      assertThat(refusal()).hasStackTraceContaining("has already held messages, subscriptions");
    }
    start();
    long kept = handle(adapter).gate().call(store -> store.topics().get("news").info().count());
    assertThat(kept).isEqualTo(1);
  }

  @Test
  void nothingIsCopiedIntoAStoreWithADelayedJob() throws Exception {
    sendBefore("before");
    try (LevelDbMessageStore used =
        LevelDbMessageStore.open(store(), StoreOptions.DEFAULT.withDiskReserveBytes(0))) {
      Destination reminders = Destination.queue("reminders");
      used.declare(reminders);
      StoreTransaction transaction = used.begin();
      transaction.enqueueAt(
          reminders, io.levee.store.Message.of(Bytes.EMPTY, Bytes.EMPTY), Long.MAX_VALUE);
      transaction.commit();
    }

    adapter.setCopyFrom(kahaDb());
    assertThat(refusal()).hasStackTraceContaining("has already held messages");
  }

  @Test
  void nothingIsCopiedIntoAStoreThatIsInUse() throws Exception {
    sendBefore("before");
    start();
    send("after");
    stop();

    adapter.setCopyFrom(kahaDb());
    assertThat(refusal())
        .hasStackTraceContaining("the Levee store has already held messages, subscriptions");

    start();
    assertThat(drain()).containsExactly("after");
  }

  @Test
  void whatWasCopiedIsNotCopiedToAnotherStoreByMistake() throws Exception {
    sendBefore("before");
    startWithACopyOf(kahaDb());
    stop();
    moveTo(directory.resolve("another"));
    adapter.setCopyFrom(kahaDb());
    assertThat(refusal())
        .hasStackTraceContaining("store; a second copy would deliver its messages again");

    sendBefore("after a step back");
    moveTo(directory.resolve("one more"));
    startWithACopyOf(kahaDb());
    assertThat(drain()).containsExactly("before", "after a step back");
  }

  @Test
  void aFormerSlaveDoesNotGetWhatWasCopied() throws Exception {
    sendBefore("before");
    startWithACopyOf(kahaDb());

    KahaDBPersistenceAdapter slave = kahaDb();
    slave.getLocker().setFailIfLocked(true);
    assertThatThrownBy(slave::start).isInstanceOf(IOException.class);
    stop();
    slave.start();
    slave.stop();
  }

  @Test
  void withoutAFormerStoreThereIsNothingToCopy() throws Exception {
    startWithACopyOf(kahaDb());
    assertThat(log.has("Skipping the migration: " + kahaDb() + " has no data")).isTrue();
    assertThat(directory.resolve("kahadb")).doesNotExist();
  }

  @Test
  void whatIsToBeDeletedAtTheStartIsNotCopied() throws Exception {
    sendBefore("before");
    broker.setDeleteAllMessagesOnStartup(true);
    startWithACopyOf(kahaDb());
    assertThat(drain()).isEmpty();
    stop();

    startWithACopyOf(kahaDb());
    assertThat(drain()).isEmpty();
  }

  @Test
  void aStoreThatAnotherBrokerHasIsNotCopied() throws Exception {
    KahaDBPersistenceAdapter former = kahaDb();
    former.start();
    adapter.setCopyFrom(kahaDb());
    assertThat(refusal())
        .hasStackTraceContaining("The migration from")
        .hasStackTraceContaining("lock");
    former.stop();

    startWithACopyOf(kahaDb());
  }
}
