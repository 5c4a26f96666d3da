package io.levee.activemq.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.AdapterInternals;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.store.Bytes;
import jakarta.jms.Message;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.FilteredKahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A migration with the wrong settings says so, and the corrected one copies everything. */
final class UnreadJournalsTest extends MigrationCase {

  private boolean scheduler;

  @Override
  void configure(BrokerService service) {
    service.setSchedulerSupport(scheduler);
  }

  /** "plain", or an mKahaDB's filters: a queue, "rest", or "each" for {@code perDestination}. */
  private PersistenceAdapter element(String kind) {
    if (kind.equals("plain")) {
      return stockKahaDb();
    }
    List<FilteredKahaDBPersistenceAdapter> filters = new ArrayList<>();
    for (String name : kind.split(" ", -1)) {
      KahaDBPersistenceAdapter store = new KahaDBPersistenceAdapter();
      store.setJournalMaxFileLength(1 << 20);
      FilteredKahaDBPersistenceAdapter filter = new FilteredKahaDBPersistenceAdapter();
      filter.setPersistenceAdapter(store);
      filter.setPerDestination(name.equals("each"));
      if (!name.matches("each|rest")) {
        filter.setQueue(name);
      }
      filters.add(filter);
    }
    MultiKahaDBPersistenceAdapter multi = new MultiKahaDBPersistenceAdapter();
    multi.setDirectory(stockKahaDb().getDirectory());
    multi.setJournalMaxFileLength(1 << 20);
    multi.setFilteredPersistenceAdapters(filters);
    return multi;
  }

  private void startOnce(PersistenceAdapter source) throws Exception {
    adapter.setCopyFrom(source);
    start();
    stop();
  }

  private void assertMigrates(PersistenceAdapter source) throws Exception {
    copyAndRetire(source);
    start();
    assertThat(drain()).containsExactly("old");
    assertThat(log.has("Copied queue://orders: 1 messages")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"each, plain", "plain, each", "orders rest, rest", "rest, orders rest"})
  void wrongElementIsRefused(String right, String wrong) throws Exception {
    sendThrough(element(right), "old");

    copyAndRetire(element(wrong));
    assertThat(refusal()).hasMessageContaining("has not read the journals in");

    // That a filter hides a store shows only once the copy has begun.
    assertThat(Files.exists(adapterDirectory())).isEqualTo(wrong.equals("orders rest"));
    assertMigrates(element(right));
  }

  @Test
  void neighbourStopsTheCopyAndTheRetirementUnlessIgnored() throws Exception {
    sendThrough(stockKahaDb(), "old");
    sendThrough(kahaDb("data/other"), "another broker's");
    String other = directory.toRealPath().resolve("data/other").toString();

    adapter.setCopyFrom(stockKahaDb());
    assertThat(refusal()).hasMessageContainingAll(other, "copyFromIgnores");
    adapter.setCopyFromIgnores("unrelated, " + other);
    startOnce(stockKahaDb());
    startOnce(stockKahaDb());
    assertThat(log.has("may be incomplete")).isTrue();
    copyAndRetire(stockKahaDb());
    assertThat(refusal()).hasMessageContainingAll("Cannot retire", other);

    adapter.setCopyFromIgnores(other);
    assertMigrates(stockKahaDb());
  }

  private void scheduleAndSend(String... texts) throws Exception {
    scheduler = true;
    startOld(stockKahaDb());
    send(texts);
    inSession(session -> {
      Message job = session.createMessage();
      job.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);
      session.createProducer(QUEUE).send(job);
    });
    stopOld();
    scheduler = false;
  }

  @Test
  void renamedBrokerDoesNotLeaveItsJobsBehind() throws Exception {
    scheduleAndSend("old");

    broker = newBroker("renamed");
    adapter.setCopyFrom(stockKahaDb());
    assertThat(refusal()).hasMessageContaining(Path.of("fault", "scheduler").toString());

    startOnce(stockKahaDb());
    assertThat(log.has("and 1 scheduled messages")).isTrue();
    broker = newBroker("renamed");
    assertMigrates(stockKahaDb());
  }

  @Test
  void missingAndEmptySourcesDoNotBlockTheRightOne() throws Exception {
    sendThrough(kahaDb("far/away"), "old");
    sendThrough(stockKahaDb());

    adapter.setCopyFrom(kahaDb("far/typo"));
    assertThat(refusal()).hasMessageContainingAll("has no data", "away", "copyFromIgnores");
    assertThat(store()).doesNotExist();
    startOnce(stockKahaDb());
    assertThat(log.lines()).anyMatch(line -> line.matches(".*WARN.*Copied 0 messages.*"));

    assertMigrates(kahaDb("far/away"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"data/kahdb", "dta/kahadb"})
  void mistypedSourceIsRefusedAlsoByAStoreInUse(String typo) throws Exception {
    sendThrough(stockKahaDb(), "old");
    start();
    send("new");
    stop();

    adapter.setCopyFrom(kahaDb(typo));
    assertThat(refusal()).hasMessageContainingAll("has no data", "data/kahadb");

    adapter.setCopyFrom(kahaDb(typo));
    adapter.setCopyFromIgnores(directory.resolve("data/kahadb").toString());
    start();
    assertThat(drain()).containsExactly("new");
  }

  @Test
  void copyIsNotRepeatedAfterItsQueuesWereRemoved() throws Exception {
    sendThrough(stockKahaDb(), "old");
    adapter.setCopyFrom(stockKahaDb());
    start();
    broker.removeDestination(QUEUE);
    stop();

    adapter.setCopyFrom(stockKahaDb());
    start();
    assertThat(drain()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void earlierReleasesCopyOfNothingIsRepeatedOrNotRetired(boolean usedSince) throws Exception {
    sendThrough(element("each"), "old");
    sendThrough(stockKahaDb());
    startAsCopiedByEarlierRelease();
    if (usedSince) {
      send("new");
    }
    stop();

    copyAndRetire(stockKahaDb());
    assertThat(refusal()).hasMessageContainingAll("Cannot retire", "orders");
    if (usedSince) {
      copyAndRetire(element("each"));
      assertThat(refusal()).hasMessageContaining("read none of its messages");
      adapter.setCopyFrom(element("each"));
      start();
      assertThat(drain()).containsExactly("new");
    } else {
      assertMigrates(element("each"));
    }
  }

  private void startAsCopiedByEarlierRelease() throws Exception {
    FormerDirectory old = new FormerDirectory(directory.resolve("data/kahadb"));
    old.mark(old.checksum(), store());
    start();
    MigrationNotes.write(
        AdapterInternals.handle(adapter).gate().unguarded(),
        MigrationNotes.STATE,
        Bytes.utf8(old.checksum()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void correctedSettingsDoNotHideWhatAnEarlierReleaseLeftOut(boolean renamed) throws Exception {
    String right = renamed ? "plain" : "orders rest";
    if (renamed) {
      scheduleAndSend("old");
    } else {
      sendThrough(element(right), "old");
    }
    startAsCopiedByEarlierRelease();
    send("new");
    stop();
    broker = newBroker(renamed ? "renamed" : "fault");
    adapter.setRetireCopyFrom(false);
    startOnce(element(renamed ? "plain" : "rest"));
    assertThat(log.has("may be incomplete")).isTrue();

    copyAndRetire(element(right));
    assertThat(refusal())
        .hasMessageContainingAll("Cannot retire", "left out", renamed ? "scheduler" : "orders");

    adapter.setCopyFromIgnores(directory.resolve("data").toString());
    copyAndRetire(element(right));
    start();
    assertThat(drain()).containsExactly("new");
  }

  @Test
  void emptySourceIsCopiedOnceAndGuardsAgainstAnUnmountedDisk() throws Exception {
    sendThrough(stockKahaDb());
    startOnce(stockKahaDb());
    sendThrough(kahaDb("data/other"), "another broker's");
    startOnce(stockKahaDb());
    assertThat(log.lines()).filteredOn(line -> line.contains("Starting the migration")).hasSize(1);

    moveTo(directory.resolve("unmounted"));
    adapter.setCopyFrom(stockKahaDb());
    assertThat(refusal()).hasMessageContaining("was already copied to");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusedSecondCopyLeavesNoStoreBelowTheMountPoint(boolean retired) throws Exception {
    sendThrough(stockKahaDb(), "old");
    if (retired) {
      adapter.setRetireCopyFrom(true);
    }
    startOnce(stockKahaDb());

    moveTo(directory.resolve("unmounted"));
    adapter.setCopyFrom(stockKahaDb());
    assertThat(refusal()).hasMessageContaining("is mounted");

    adapter.setCreateIfMissing(false);
    assertThat(refusal()).hasMessageContaining("There is no store in");
  }

  @Test
  void scheduledJobsDoNotHideAnEmptySource() throws Exception {
    scheduleAndSend();

    startOnce(stockKahaDb());

    assertThat(log.lines())
        .anyMatch(
            line -> line.matches(".*WARN.*Copied 0 messages.* 1 scheduled.*Correct a migration.*"));
  }

  @Test
  void copyOfNothingIsRepeatedWithOtherFilters() throws Exception {
    sendThrough(element("orders rest"), "old");
    adapter.setCopyFromIgnores(directory.resolve("data").toString());
    startOnce(element("rest"));

    assertMigrates(element("orders rest"));
  }

  @Test
  void changedFileTimesCauseNoSecondCopy() throws Exception {
    sendThrough(stockKahaDb());
    sendThrough(element("each"), "old");
    startAsCopiedByEarlierRelease();
    stop();
    Files.setLastModifiedTime(
        directory.resolve("data/kahadb/db-1.log"), FileTime.from(Instant.now().plusSeconds(60)));
    startOnce(element("each"));
    startOnce(element("each"));
    assertThat(log.lines())
        .noneMatch(line -> line.matches(".*(Starting the migration|may be incomplete).*"));

    moveTo(directory.resolve("unmounted"));
    adapter.setCopyFrom(element("each"));
    adapter.setCreateIfMissing(true);
    assertThat(refusal()).hasMessageContaining("was already copied to");
  }

  @Test
  void searchStaysOutOfTheArchivesMount() throws Exception {
    sendThrough(stockKahaDb(), "old");
    sendThrough(kahaDb("data/mount"), "found only by listing the mount");
    adapter.setArchiveDirectory(directory.resolve("data/mount/archive").toString());

    assertMigrates(stockKahaDb());
  }

  @Test
  void rollbackOfAnEarlierReleaseMigratesAgain() throws Exception {
    scheduleAndSend("outdated");
    JournalBlocker.block(new FormerDirectory(directory.resolve("data/kahadb")), store());
    sendThrough(kahaDb("data/kahadb-new"), "old");
    broker.setSchedulerDirectoryFile(directory.resolve("data/kahadb-new/scheduler").toFile());

    assertMigrates(kahaDb("data/kahadb-new"));
  }
}
