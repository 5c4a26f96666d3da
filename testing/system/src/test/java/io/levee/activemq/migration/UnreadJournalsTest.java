package io.levee.activemq.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.AdapterInternals;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.store.Bytes;
import jakarta.jms.Message;
import java.nio.file.Path;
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
    assertThat(log.has("works, and set createIfMissing=false")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"each, plain", "plain, each", "orders rest, rest", "rest, orders rest"})
  void wrongElementIsRefused(String right, String wrong) throws Exception {
    sendThrough(element(right), "old");

    copyAndRetire(element(wrong));
    assertThat(refusal()).hasMessageContaining("has not read the journals in");

    adapter.setCreateIfMissing(false);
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

  @Test
  void renamedBrokerDoesNotLeaveItsJobsBehind() throws Exception {
    scheduler = true;
    startOld(stockKahaDb());
    send("old");
    inSession(
        session -> {
          Message job = session.createMessage();
          job.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);
          session.createProducer(QUEUE).send(job);
        });
    stopOld();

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

    startOnce(kahaDb("far/typo"));
    assertThat(log.lines()).anyMatch(line -> line.matches(".*WARN.*has no data.*away.*"));
    startOnce(stockKahaDb());
    assertThat(log.lines()).anyMatch(line -> line.matches(".*WARN.*Copied 0 messages.*"));

    assertMigrates(kahaDb("far/away"));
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
    FormerDirectory old = new FormerDirectory(directory.resolve("data/kahadb"));
    old.mark(old.checksum(), store());
    start();
    MigrationNotes.write(
        AdapterInternals.handle(adapter).gate().unguarded(),
        MigrationNotes.STATE,
        Bytes.utf8(old.checksum()));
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
}
