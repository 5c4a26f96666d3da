package io.levee.activemq.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.limit.Quotas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.FilteredKahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter;
import org.apache.activemq.usage.StoreUsage;
import org.junit.jupiter.api.Test;

/** {@code retireCopyFrom} with KahaDB and mKahaDB. */
final class RetirementTest extends MigrationCase {

  private PersistenceAdapter multi() {
    KahaDBPersistenceAdapter template = new KahaDBPersistenceAdapter();
    template.setJournalMaxFileLength(1 << 20);
    FilteredKahaDBPersistenceAdapter each = new FilteredKahaDBPersistenceAdapter();
    each.setPerDestination(true);
    each.setPersistenceAdapter(template);
    MultiKahaDBPersistenceAdapter store = new MultiKahaDBPersistenceAdapter();
    store.setDirectory(directory.resolve("data/kahadb").toFile());
    store.setFilteredPersistenceAdapters(new ArrayList<>(List.of(each)));
    return store;
  }

  private PersistenceAdapter withOutsideStore() {
    return oneFilter(false, "disk2");
  }

  /** An mKahaDB whose one filter has its own directory. */
  private PersistenceAdapter oneFilter(boolean perDestination, String path) {
    FilteredKahaDBPersistenceAdapter filter = new FilteredKahaDBPersistenceAdapter();
    filter.setPerDestination(perDestination);
    filter.setPersistenceAdapter(kahaDb(path));
    MultiKahaDBPersistenceAdapter store = new MultiKahaDBPersistenceAdapter();
    store.setDirectory(directory.resolve("data/kahadb").toFile());
    store.setJournalMaxFileLength(1 << 20);
    store.setFilteredPersistenceAdapters(new ArrayList<>(List.of(filter)));
    return store;
  }

  @Test
  void limitOfAnMKahaDbIsReportedUntilThereAreQuotas() throws Exception {
    FilteredKahaDBPersistenceAdapter filter = new FilteredKahaDBPersistenceAdapter();
    filter.setQueue("orders.>");
    filter.setUsage(new StoreUsage());
    filter.setPersistenceAdapter(kahaDb("disk2"));
    MultiKahaDBPersistenceAdapter limited = new MultiKahaDBPersistenceAdapter();
    limited.setDirectory(directory.resolve("data/kahadb").toFile());
    limited.setFilteredPersistenceAdapters(new ArrayList<>(List.of(filter)));
    String warning = "The usage limits of the mKahaDB in copyFrom do not apply";

    FormerLimits.warnIfAny(oneFilter(true, "disk2"));
    adapter.setCopyFrom(limited);
    adapter.setStoreQuotas(List.of(Quotas.shared("orders.>", "1gb")));
    start();
    stop();
    assertThat(log.has(warning)).isFalse();

    adapter.setCopyFrom(limited);
    start();
    assertThat(log.has(warning)).isTrue();
  }

  private void migrate(PersistenceAdapter store) throws Exception {
    adapter.setCopyFrom(store);
    adapter.setRetireCopyFrom(false);
    start();
    assertThat(drain()).containsExactly("old");
    stop();
  }

  private void retire(PersistenceAdapter store) throws Exception {
    copyAndRetire(store);
    start();
    stop();
  }

  private void undoAsDocumented() throws IOException {
    undoRetirement("data/kahadb");
  }

  private Map<Path, Integer> storeFiles() throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory.resolve("data/kahadb"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (file.getFileName().toString().startsWith("db")) {
          hashes.put(
              Path.of(file.toString().replace(JournalBlocker.SET_ASIDE, "")),
              Arrays.hashCode(Files.readAllBytes(file)));
        }
      }
    }
    return hashes;
  }

  @Test
  void kahaDbRefusesToStartUntilTheRetirementIsUndone() throws Exception {
    sendThrough(stockKahaDb(), "old");
    migrate(stockKahaDb());
    Map<Path, Integer> before = storeFiles();

    copyAndRetire(stockKahaDb());
    start();
    assertThat(oldRefusal(stockKahaDb())).hasMessageContaining(JournalBlocker.NOTICE);
    stop();

    assertThat(storeFiles()).isNotEmpty().isEqualTo(before);
    assertThat(directory.resolve("data/kahadb/" + JournalBlocker.NOTICE + "/README.txt"))
        .content()
        .contains(store().toString());
    retire(stockKahaDb());
    adapter.setCopyFrom(stockKahaDb());
    start();
    assertThat(drain()).isEmpty();
    stop();

    undoAsDocumented();
    assertThat(drain(startOld(stockKahaDb()), QUEUE)).containsExactly("old");
  }

  @Test
  void withoutSymbolicLinksADirectoryBlocksKahaDb() throws Exception {
    assertBlockedUntilUndone(List.of(JournalBlocker.Marker.DIRECTORY));
  }

  /** Root can write to the read-only file, so for root this tests the renamed journals. */
  @Test
  void kahaDbIsBlockedWhereDirectoriesHaveNoSize() throws Exception {
    assertBlockedUntilUndone(List.of());
  }

  private void assertBlockedUntilUndone(List<JournalBlocker.Marker> markers) throws Exception {
    sendThrough(stockKahaDb(), "old");
    Path root = directory.resolve("data/kahadb");
    FormerDirectory old = new FormerDirectory(root);
    String checksum = old.checksum();
    Map<Path, Integer> before = storeFiles();
    Files.createFile(root.resolve("RETIRED-unfinished")); // as a kill leaves it

    for (int attempt = 0; attempt < 2; attempt++) {
      JournalBlocker.block(old, store(), markers);
      assertThat(oldRefusal(stockKahaDb())).hasMessageContaining(root.resolve("db").toString());
      assertThat(JournalBlocker.isBlocked(root)).isTrue();
      assertThat(old.checksum()).isEqualTo(checksum);
    }

    undoAsDocumented();
    assertThat(JournalBlocker.isBlocked(root)).isFalse();
    assertThat(storeFiles()).isEqualTo(before);
    assertThat(drain(startOld(stockKahaDb()), QUEUE)).containsExactly("old");
  }

  /** Each state that a kill can leave lacks the last of the same steps. */
  @Test
  void mKahaDbIsRetiredAndAnInterruptedRetirementIsCompleted() throws Exception {
    sendThrough(multi(), "old");
    migrate(multi());
    Path root = directory.resolve("data/kahadb");
    Path notice = Files.createDirectory(root.resolve(JournalBlocker.NOTICE));
    Files.createFile(notice.resolve("README.txt"));
    retire(multi());
    assertThat(notice.resolve("README.txt")).isNotEmptyFile();
    Files.delete(root.resolve(JournalBlocker.LINK));
    retire(multi());

    assertThat(oldRefusal(multi())).hasStackTraceContaining(JournalBlocker.NOTICE);
    assertThat(oldRefusal(stockKahaDb())).hasMessageContaining(JournalBlocker.NOTICE);
    retire(multi());

    undoAsDocumented();
    assertThat(drain(startOld(multi()), QUEUE)).containsExactly("old");
  }

  @Test
  void firstCommitRetiresAnMKahaDb() throws Exception {
    sendThrough(withOutsideStore(), "old");
    adapter.setCopyFrom(withOutsideStore());
    start();

    send("new");

    assertThat(oldRefusal(withOutsideStore())).hasStackTraceContaining(JournalBlocker.NOTICE);
  }

  @Test
  void theDefaultDirectoryIsBlockedTooAndTheOldStoreCanBeRemoved() throws Exception {
    sendThrough(kahaDb("elsewhere"), "old");
    retire(kahaDb("elsewhere"));
    assertThat(oldRefusal(stockKahaDb())).hasMessageContaining(JournalBlocker.NOTICE);

    Files.move(directory.resolve("elsewhere"), directory.resolve("archive"));
    copyAndRetire(kahaDb("elsewhere"));
    start();
    assertThat(drain()).containsExactly("old");
  }

  @Test
  void anotherStoreIsNeverRetired() throws Exception {
    sendThrough(kahaDb("elsewhere"), "old");
    sendThrough(stockKahaDb(), "another broker's");
    migrate(kahaDb("elsewhere"));

    copyAndRetire(stockKahaDb());
    assertThat(refusal()).hasMessageContaining("or is a different store");
    copyAndRetire(kahaDb("missing"));
    assertThat(refusal()).hasMessageContainingAll("Cannot retire", "It has no data");
    retire(kahaDb("elsewhere"));

    assertThat(log.has("holds another store and is not retired")).isTrue();
    assertThat(JournalBlocker.isBlocked(directory.resolve("data/kahadb"))).isFalse();
  }

  @Test
  void nothingIsRetiredWithoutACompleteCopy() throws Exception {
    sendThrough(stockKahaDb(), "x".repeat(5_000));

    copyAndRetire(stockKahaDb());
    adapter.setMaxMessageSize("4kb");
    assertThat(refusal()).hasMessageContaining("MESSAGE_TOO_LARGE");
    copyAndRetire(stockKahaDb());
    broker.setDeleteAllMessagesOnStartup(true);
    assertThat(refusal()).hasMessageContaining("cannot be used with deleteAllMessagesOnStartup");
    adapter.setRetireCopyFrom(true);
    assertThat(refusal()).hasMessageContaining("retireCopyFrom is set without copyFrom");

    assertThat(JournalBlocker.isBlocked(directory.resolve("data/kahadb"))).isFalse();
  }

  @Test
  void aRetiredStoreIsNotCopiedIntoANewOne() throws Exception {
    sendThrough(stockKahaDb(), "old");
    retire(stockKahaDb());

    moveTo(directory.resolve("unmounted"));
    adapter.setCreateIfMissing(true);
    adapter.setCopyFrom(stockKahaDb());
    assertThat(refusal()).hasMessageContainingAll("There is no store", "in copyFrom was retired");

    for (Path file : storeFiles().keySet()) {
      Files.deleteIfExists(file);
      Files.deleteIfExists(Path.of(file + JournalBlocker.SET_ASIDE));
    }
    adapter.setCreateIfMissing(true);
    adapter.setCopyFrom(stockKahaDb());
    assertThat(refusal()).hasMessageContainingAll("There is no store", "in copyFrom was retired");
  }

  @Test
  void perDestinationStoresThatMKahaDbWouldMissAreNotRetired() throws Exception {
    sendThrough(oneFilter(true, "disk2"), "old");

    copyAndRetire(oneFilter(true, "disk2"));
    assertThat(refusal()).hasMessageContainingAll("disk2", "would miss", "orders");

    migrate(oneFilter(true, "data/kahadb"));
  }

  @Test
  void storesOutsideTheRootAreCheckedAndBlocked() throws Exception {
    sendThrough(withOutsideStore(), "old");
    migrate(withOutsideStore());
    Path store = new FormerDirectory(directory.resolve("disk2")).stores().get(0);
    String outside = directory.relativize(store).toString();
    sendThrough(kahaDb(outside), "never copied");

    copyAndRetire(withOutsideStore());
    assertThat(refusal()).hasMessageContaining("has changed since the migration");

    moveTo(directory.resolve("again"));
    adapter.setCreateIfMissing(true);
    retire(withOutsideStore());
    assertThat(oldRefusal(withOutsideStore())).hasStackTraceContaining(JournalBlocker.NOTICE);
    assertThat(oldRefusal(kahaDb(outside))).hasMessageContaining(JournalBlocker.NOTICE);

    undoAsDocumented();
    undoRetirement("disk2");
    assertThat(drain(startOld(withOutsideStore()), QUEUE)).containsExactly("old", "never copied");
  }

  @Test
  void aChecksumWithoutTheOutsideStoresIsAcceptedButRetiresNothing() throws Exception {
    sendThrough(withOutsideStore(), "old");
    Path root = directory.resolve("data/kahadb");
    String earlier = new FormerDirectory(root).checksum();

    try (KahaDbSource source = new KahaDbSource(withOutsideStore(), null)) {
      assertThat(source.isStill(earlier)).isTrue();
      assertThatThrownBy(() -> source.retire(earlier, store()))
          .hasMessageContainingAll("disk2", "an earlier release");
      assertThat(source.isRetired()).isFalse();
    }
  }
}
