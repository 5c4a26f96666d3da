package io.levee.activemq;

import static io.levee.BrokerSetups.adapterView;
import static io.levee.BrokerSetups.leveeIn;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.Jms;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.Catalog;
import io.levee.leveldb.archive.files.CommitFile;
import io.levee.leveldb.archive.files.CommitReader;
import io.levee.leveldb.archive.files.Timeline;
import io.levee.leveldb.key.TimelineRecord.Commit;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real brokers that write an archive. */
@Tag("slow")
@Timeout(300)
final class ArchivedBrokerTest {

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final Pattern TEXT = Pattern.compile("<order \\d+>");

  @TempDir private Path root;
  private Path directory;
  private Path archive;
  private final Deque<BrokerService> brokers = new ArrayDeque<>();

  @BeforeEach
  void nameDirectories() {
    directory = root.resolve("levee");
    archive = root.resolve("archive");
  }

  @AfterEach
  void stopBrokers() throws Exception {
    for (BrokerService broker : brokers) {
      broker.stop();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "jms.sendAcksAsync=false", "jms.useAsyncSend=true"})
  void messagesThatAreConsumedAtOnceAreArchived(String client) throws Exception {
    LeveePersistenceAdapter adapter = archiving();
    BrokerService broker = start(adapter);
    archived(adapter);
    List<String> texts = orders(0, 200);
    CountDownLatch consumed = new CountDownLatch(texts.size());
    try (Connection connection = connect(broker, client)) {
      connection
          .createSession()
          .createConsumer(ORDERS)
          .setMessageListener(message -> consumed.countDown());
      send(broker, client, texts);
      consumed.await();
    }
    broker.stop();
    archived(restarted());

    assertThat(textsInArchive()).containsExactlyElementsOf(texts);
    assertThat(messagesAt(RestorePoint.NEWEST)).isZero();
  }

  @Test
  void aStartWithoutTheArchiveIsRefusedUntilItIsSwitchedOff() throws Exception {
    BrokerService first = start(archiving());
    send(first, "", orders(0, 3));
    first.stop();

    for (boolean wipes : List.of(false, true)) {
      LeveePersistenceAdapter forgetful = leveeIn(directory);
      forgetful.setArchiveDirectory("");
      BrokerService refused = broker(forgetful);
      refused.setDeleteAllMessagesOnStartup(wipes);
      assertThatThrownBy(refused::start)
          .hasMessageContainingAll("has an archive in " + archive, "archiveDirectory=none");
    }

    LeveePersistenceAdapter off = leveeIn(directory);
    off.setArchiveDirectory("none");
    start(off).stop();
    assertThat(receive(start(leveeIn(directory)), 3)).isEqualTo(orders(0, 3));
  }

  @Test
  void aKahaDbThatArchivedIsMigratedOnlyAfterADecision() throws Exception {
    Callable<KahaDBPersistenceAdapter> kahaDb =
        () -> {
          KahaDBPersistenceAdapter former = new KahaDBPersistenceAdapter();
          former.setDirectory(root.resolve("kahadb").toFile());
          former.setArchiveDataLogs(true);
          return former;
        };
    BrokerService former = start(kahaDb.call());
    send(former, "", orders(0, 3));
    former.stop();

    LeveePersistenceAdapter undecided = leveeIn(directory);
    undecided.setCopyFrom(kahaDb.call());
    assertThatThrownBy(() -> start(undecided))
        .hasMessageContainingAll("archiveDataLogs=true", "archiveDirectory=none");
    assertThat(directory.resolve("store")).doesNotExist();

    LeveePersistenceAdapter decided = leveeIn(directory);
    decided.setCopyFrom(kahaDb.call());
    decided.setArchiveDirectory("none");
    assertThat(receive(start(decided), 3)).isEqualTo(orders(0, 3));
  }

  @Test
  void archiveDataLogsArchivesBesideTheStoreAndLeavesKahaDbsFilesAlone() throws Exception {
    archive = Files.createDirectories(directory.resolve("data-archive"));
    Path journal = Files.write(archive.resolve("db-1.log"), new byte[8 << 20]);
    LeveePersistenceAdapter adapter = leveeIn(directory);
    adapter.setArchiveDataLogs(true);
    adapter.setArchiveLimit("1mb");
    BrokerService broker = start(adapter);
    send(broker, "", orders(0, 3));
    archived(adapter);

    assertThat(adapter.size()).isLessThan(Files.size(journal));
    assertThat(StoreBackup.create(directory, root.resolve("backup"), ProgressListener.NONE))
        .satisfies(backup -> assertThat(backup.bytes()).isLessThan(Files.size(journal)));
    assertThat(StoreArchive.isArchive(directory)).isFalse();
    broker.stop();
    assertThat(onlyTimeline().gaps()).isEmpty();
    assertThat(receive(start(leveeIn(restore(RestorePoint.NEWEST))), 3)).isEqualTo(orders(0, 3));
  }

  @ParameterizedTest
  @ValueSource(strings = {"new", "without lock", "renamed", "linked store"})
  void theFirstBaseHasTheBrokersName(String kind) throws Exception {
    LeveePersistenceAdapter adapter = archiving();
    Files.createDirectories(directory);
    switch (kind) {
      case "without lock" -> adapter.setUseLock(false);
      case "renamed" -> Files.writeString(directory.resolve("broker"), "former\n");
      case "linked store" ->
          Files.createSymbolicLink(
              directory.resolve("store"), Files.createDirectory(root.resolve("disk")));
      default -> {}
    }
    start(adapter);
    archived(adapter);

    Path restored = restore(RestorePoint.NEWEST);
    assertThat(restored.resolve("broker")).hasContent("shop");
    assertThat(restored.resolve("store")).isDirectory();
  }

  @Test
  void aRenamedBrokerContinuesItsTimelineUnderTheNewName() throws Exception {
    for (String name : List.of("before", "after")) {
      LeveePersistenceAdapter adapter = archiving();
      BrokerService broker = broker(adapter);
      broker.setBrokerName(name);
      broker.start();
      send(broker, "", List.of(name));
      archived(adapter);
      broker.stop();

      assertThat(onlyTimeline().writer()).startsWith("broker '" + name + "' in ");
    }
    assertThat(messagesAt(RestorePoint.NEWEST)).isEqualTo(2);
  }

  @Test
  void aStandbyArchivesWhatTheActiveBrokerCouldNot() throws Exception {
    Path disk = Files.createDirectory(root.resolve("disk"));
    mount(disk);
    LeveePersistenceAdapter first = archiving();
    BrokerService active = broker(first);
    active.setUseJmx(true);
    active.getManagementContext().setCreateConnector(false);
    active.start();
    LeveePersistenceAdapter second = archiving();
    second.getLocker().setLockAcquireSleepInterval(20);
    BrokerService standby = broker(second);
    standby.setBrokerName("standby");
    standby.setStartAsync(true);
    standby.start();
    archived(first);
    send(active, "", orders(0, 5));
    archived(first);
    assertThat(attribute(active, "ArchiveRestorable")).isEqualTo(true);

    Path bare = Files.createDirectory(root.resolve("mount point"));
    mount(bare);
    send(active, "", orders(5, 10));
    await()
        .atMost(LIMIT)
        .until(() ->
            !store(first).awaitArchived(Duration.ZERO)
                && !attribute(active, "ArchiveError").equals(""));
    assertThat((long) attribute(active, "ArchiveLagCommits")).isGreaterThanOrEqualTo(5);
    assertThat(attribute(active, "ArchiveDirectory")).isEqualTo(archive.toString());
    assertThat(second.archiveStatus()).isEmpty();
    active.stop();
    await().atMost(LIMIT).until(standby::isStarted);
    await()
        .atMost(LIMIT)
        .until(() -> second.archiveStatus().orElseThrow().error().contains("files are gone"));
    assertThat(bare).isEmptyDirectory();
    mount(disk);
    send(standby, "", orders(10, 15));
    archived(second);

    assertThat(second.archiveStatus().orElseThrow().gaps()).isZero();
    assertThat(onlyTimeline().restorable()).hasSize(1);
    assertThat(textsInArchive()).containsExactlyElementsOf(orders(0, 15));
    assertThat(messagesAt(RestorePoint.NEWEST)).isEqualTo(15);
  }

  @Test
  void deleteAllMessagesOnStartupCanBeUndone() throws Exception {
    LeveePersistenceAdapter first = archiving();
    BrokerService broker = start(first);
    archived(first);
    send(broker, "", orders(0, 3));
    long before = archived(first);
    broker.stop();

    LeveePersistenceAdapter second = archiving();
    BrokerService clean = broker(second);
    clean.setDeleteAllMessagesOnStartup(true);
    clean.start();
    archived(second);

    assertThat(onlyTimeline().gaps()).isEmpty();
    assertThat(messagesAt(RestorePoint.NEWEST)).isZero();
    assertThat(messagesAt(RestorePoint.ofCommit(before))).isEqualTo(3);
  }

  @Test
  void aMigrationSharesKahaDbsArchiveAndItsMiddleIsNotTakenForAWholeStore() throws Exception {
    archive = root.resolve("kahadb/data-archive");
    BrokerService old = start(kahaDb());
    send(old, "", orders(0, 3));
    old.stop();
    Path journal = Files.writeString(archive.resolve("db-0.log"), "consumed long ago");
    // So that the base precedes the migration's commits.
    LeveePersistenceAdapter empty = archiving();
    BrokerService prepared = start(empty);
    archived(empty);
    prepared.stop();

    for (int starts = 0; starts < 2; starts++) {
      LeveePersistenceAdapter adapter = leveeIn(directory);
      adapter.setArchiveDataLogs(true);
      adapter.setDirectoryArchive(archive.toString());
      adapter.setCopyFrom(kahaDb());
      BrokerService broker = start(adapter);
      archived(adapter);
      broker.stop();
    }

    assertThat(journal).hasContent("consumed long ago");
    assertThat(messagesAt(RestorePoint.NEWEST)).isEqualTo(3);
    Path middle = restore(RestorePoint.ofCommit(commitThatPuts(MigrationNotes.BEGUN.toUtf8())));
    assertThatThrownBy(() -> start(leveeIn(middle)))
        .hasMessageContaining("holds an incomplete migration");
  }

  private KahaDBPersistenceAdapter kahaDb() {
    KahaDBPersistenceAdapter kahaDb = new KahaDBPersistenceAdapter();
    kahaDb.setDirectory(root.resolve("kahadb").toFile());
    kahaDb.setJournalMaxFileLength(1 << 20);
    kahaDb.setArchiveDataLogs(true);
    kahaDb.setDirectoryArchive(archive.toFile());
    return kahaDb;
  }

  private LeveePersistenceAdapter archiving() {
    LeveePersistenceAdapter adapter = leveeIn(directory);
    adapter.setArchiveDirectory(archive.toString());
    return adapter;
  }

  private BrokerService broker(PersistenceAdapter adapter) throws IOException {
    BrokerService broker = TestBroker.bareService();
    broker.setBrokerName("shop");
    broker.setDataDirectoryFile(root.resolve("data").toFile());
    broker.setUseShutdownHook(false);
    broker.setAdvisorySupport(false);
    broker.setPersistenceAdapter(adapter);
    brokers.push(broker);
    return broker;
  }

  private BrokerService start(PersistenceAdapter adapter) throws Exception {
    BrokerService broker = broker(adapter);
    broker.start();
    return broker;
  }

  /** Unlike the stop, the next start has no time limit for the last commits. */
  private LeveePersistenceAdapter restarted() throws Exception {
    LeveePersistenceAdapter adapter = archiving();
    start(adapter);
    return adapter;
  }

  /** In one step, so that the archive is never missing. */
  private void mount(Path target) throws IOException {
    Files.move(Files.createSymbolicLink(root.resolve("link"), target), archive, ATOMIC_MOVE);
  }

  private static Connection connect(BrokerService broker, String options) throws Exception {
    String url = "vm://" + broker.getBrokerName() + "?create=false";
    return Jms.started(options.isEmpty() ? url : url + "&" + options);
  }

  private static List<String> orders(int from, int to) {
    return IntStream.range(from, to).mapToObj("<order %d>"::formatted).toList();
  }

  private static void send(BrokerService broker, String options, List<String> texts)
      throws Exception {
    try (Connection connection = connect(broker, options)) {
      Jms.send(connection.createSession(), ORDERS, texts.toArray(String[]::new));
    }
  }

  private static List<String> receive(BrokerService broker, int count) throws Exception {
    try (Connection connection = connect(broker, "")) {
      return Jms.receive(connection.createSession().createConsumer(ORDERS), count);
    }
  }

  private static Object attribute(BrokerService broker, String name) throws Exception {
    return broker.getManagementContext().getAttribute(adapterView(broker), name);
  }

  private static LevelDbMessageStore store(LeveePersistenceAdapter adapter) throws IOException {
    return (LevelDbMessageStore) adapter.handle().gate().unguarded();
  }

  /** Waits for the archive, and returns its last commit. */
  private static long archived(LeveePersistenceAdapter adapter) throws Exception {
    assertThat(store(adapter).awaitArchived(LIMIT)).as("%s", adapter.archiveStatus()).isTrue();
    return adapter.archiveStatus().orElseThrow().archivedCommit();
  }

  private ArchiveReport.Timeline onlyTimeline() {
    ArchiveReport report = StoreArchive.verify(archive, ProgressListener.NONE);
    assertThat(report.faults()).isEmpty();
    assertThat(report.timelines()).hasSize(1);
    return report.timelines().get(0);
  }

  private Path restore(RestorePoint point) throws IOException {
    Path restored = Files.createTempDirectory(root, "restored");
    StoreArchive.restore(archive, restored, point);
    Files.createFile(restored.resolve("levee.archive-off"));
    return restored;
  }

  private long messagesAt(RestorePoint point) throws IOException {
    try (MessageStore store =
        LevelDbMessageStore.openReadOnly(restore(point).resolve("store"), StoreOptions.DEFAULT)) {
      return store.destinations().stream().mapToLong(DestinationInfo::messageCount).sum();
    }
  }

  private record Put(long commit, String value) {}

  private List<Put> puts() throws IOException {
    List<Put> puts = new ArrayList<>();
    CommitFile.Visitor visitor =
        new CommitReader.Headers() {
          private long number;

          @Override
          public boolean begin(Commit commit) {
            number = commit.number();
            return true;
          }

          @Override
          public void put(byte[] key, byte[] value) {
            puts.add(new Put(number, new String(value, ISO_8859_1)));
          }
        };
    Timeline timeline = Catalog.read(archive, Set.of()).get(0);
    ArchiveFile base = timeline.ranges().get(0).bases().get(0);
    new CommitReader(timeline, base, Set.of()).read(timeline.lastCommit(), visitor, bytes -> {});
    return puts;
  }

  private List<String> textsInArchive() throws IOException {
    return puts().stream()
        .flatMap(put -> TEXT.matcher(put.value()).results())
        .map(MatchResult::group)
        .toList();
  }

  private long commitThatPuts(String text) throws IOException {
    return puts().stream()
        .filter(put -> put.value().contains(text))
        .findFirst()
        .orElseThrow()
        .commit();
  }
}
