package io.levee.activemq.migration;

import static io.levee.Commands.succeed;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import io.levee.BrokerSetups;
import io.levee.Checkout;
import io.levee.activemq.AdapterInternals;
import io.levee.activemq.Logged;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import io.levee.testkit.process.Launcher;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each row of the table in the manual's which-store.md, with default settings. */
final class WhichStoreTest extends MigrationCase {

  private interface Scenario {
    void run(WhichStoreTest test) throws Exception;
  }

  private static final Map<String, Scenario> CASES =
      Map.ofEntries(
          entry("A new installation", WhichStoreTest::newInstallation),
          entry("A moved store", WhichStoreTest::movedStore),
          entry("A copied store", WhichStoreTest::copiedStore),
          entry("A moved archive", WhichStoreTest::movedArchive),
          entry("A renamed broker", WhichStoreTest::renamedBroker),
          entry("Blue/green directories", WhichStoreTest::blueGreen),
          entry("Two brokers from one installation", WhichStoreTest::twoBrokers),
          entry("A restored store", WhichStoreTest::restoredStore),
          entry("A staging clone with its own archive", WhichStoreTest::stagingClone),
          entry("A standby that takes over", WhichStoreTest::standby),
          entry("A new leader", WhichStoreTest::newLeader),
          entry("A second migration after a rollback", WhichStoreTest::secondMigration),
          entry("A wiped test broker", WhichStoreTest::wipedBroker),
          entry("A missing store", WhichStoreTest::missingStore),
          entry("A missing store whose `copyFrom` is retired", WhichStoreTest::retiredSource),
          entry("An older copy", WhichStoreTest::olderCopy),
          entry("The original of a restored or repaired store", WhichStoreTest::replacedOriginal),
          entry("Another broker's store", WhichStoreTest::anotherBrokersStore),
          entry("A store that was rolled back", WhichStoreTest::rolledBack),
          entry("An archived store without its archive", WhichStoreTest::archiveNotSet),
          entry("Another path for the archive", WhichStoreTest::mistypedArchive),
          entry("A backup in `directory`", WhichStoreTest::backupAsDirectory),
          entry("A KahaDB in `directory`", WhichStoreTest::kahaDbAsDirectory),
          entry("A mistyped `copyFrom`", WhichStoreTest::mistypedSource),
          entry("A `copyFrom` that is in use", WhichStoreTest::sourceInUse));

  private boolean refused;

  /** Each situation, with "Starts" or "Refuses". */
  private static Map<String, String> table() throws IOException {
    Map<String, String> rows = new TreeMap<>();
    Checkout.page("operate/which-store.md")
        .lines()
        .filter(line -> line.startsWith("| ") && !line.startsWith("| Situation"))
        .map(line -> line.split(" ?\\| ?", -1))
        .forEach(cells -> rows.put(cells[1], cells[2]));
    return rows;
  }

  static Stream<String> situations() throws IOException {
    assertThat(table().keySet()).containsExactlyInAnyOrderElementsOf(CASES.keySet());
    return table().keySet().stream();
  }

  @ParameterizedTest
  @MethodSource("situations")
  void brokerDoesWhatTheManualSays(String situation) throws Exception {
    CASES.get(situation).run(this);

    assertThat(refused ? "Refuses" : "Starts").isEqualTo(table().get(situation));
  }

  private Path at(String name) {
    return directory.resolve(name);
  }

  /** Starts once, consumes {@code expected} and nothing else, and sends {@code next}. */
  private void serves(List<String> expected, String... next) throws Exception {
    start();
    assertThat(drain()).isEqualTo(expected);
    send(next);
    if (adapter.archiveOptions().isPresent()) {
      LevelDbMessageStore store =
          (LevelDbMessageStore) AdapterInternals.handle(adapter).gate().unguarded();
      assertThat(store.awaitArchived(TestBroker.LIMIT)).isTrue();
    }
    stop();
  }

  private void holds(String... texts) throws Exception {
    serves(List.of(), texts);
  }

  /** The start must fail with {@code reasons} in its first error, and add or remove no file. */
  private void refuses(Object... reasons) throws Exception {
    List<Path> before = files();
    Logged since = Logged.fromNowOn();

    refusal();

    refused = true;
    assertThat(
            since.lines().stream().filter(line -> line.contains("ERROR")).findFirst().orElseThrow())
        .contains(Stream.of(reasons).map(Object::toString).toList());
    assertThat(files()).isEqualTo(before);
  }

  /** Without the epoch, which each attempt to open a store raises in order to fence others. */
  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> !file.toString().contains("/levee.epoch.") && !file.endsWith("data"))
          .sorted()
          .toList();
    }
  }

  /** Keeps neither file times nor links. */
  private void copy(String from, String to) throws IOException {
    DurableFiles.deleteTree(at(to));
    Launcher.of("cp", "-rL", at(from).toString(), at(to).toString()).run();
  }

  private void archiveIn(String name) {
    adapter.setArchiveDirectory(at(name).toString());
  }

  private void runDocumented(String heading) throws IOException {
    String commands = documented(heading, "sh", "which-store.md").replace("data/levee", "levee");
    Launcher.of("sh", "-ec", commands).directory(directory).run();
  }

  private void newInstallation() throws Exception {
    holds("one");
    serves(List.of("one"));
  }

  private void movedStore() throws Exception {
    archiveIn("archive");
    holds("one");
    moveTo(Files.move(at("levee"), at("moved")));
    archiveIn("archive");
    serves(List.of("one"));
  }

  private void copiedStore() throws Exception {
    holds("one");
    copy("levee", "bigger");
    moveTo(at("bigger"));
    serves(List.of("one"));
  }

  private void movedArchive() throws Exception {
    archiveIn("archive");
    holds("one");
    Files.move(at("archive"), at("moved"));
    archiveIn("moved");
    serves(List.of("one"), "two");

    succeed("restore", at("moved"), at("restored"));
    assertThat(succeed("browse", at("restored"), "orders").out().toString()).contains("two");
  }

  private void renamedBroker() throws Exception {
    archiveIn("archive");
    holds("one");
    broker = newBroker("renamed");
    archiveIn("archive");
    serves(List.of("one"));
  }

  private void blueGreen() throws Exception {
    holds("blue");
    copy("levee", "green");
    moveTo(at("green"));
    serves(List.of("blue"), "green");
    copy("green", "levee");
    moveTo(at("levee"));
    serves(List.of("green"), "blue again");

    try (TestBroker separate = TestBroker.levee(at("elsewhere")).storeIn(at("separate"))) {
      separate.with(service -> service.setBrokerName("fault")).start();
    }
    moveTo(at("separate"));
    holds("separate");
    moveTo(at("levee"));
    serves(List.of("blue again"));
    moveTo(at("separate"));
    serves(List.of("separate"));
  }

  private void twoBrokers() throws Exception {
    start();
    send("first");
    try (TestBroker second = TestBroker.levee(at("data")).storeIn(at("second"))) {
      second.with(service -> service.setBrokerName("second")).start();
      assertThat(second.isActive()).isTrue();
    }
    stop();
    serves(List.of("first"));
  }

  private void restoredStore() throws Exception {
    holds("one");
    succeed("backup", at("levee"), at("backup"));
    copy("levee", "file copy");
    serves(List.of("one"), "two");

    Files.move(at("levee"), at("aside"));
    succeed("restore", at("backup"), at("levee"));
    serves(List.of("one"), "three");

    copy("file copy", "levee");
    serves(List.of("one"));
  }

  private void stagingClone() throws Exception {
    archiveIn("archive");
    holds("one");
    copy("data", "staging-data");
    copy("levee", "staging");
    archiveIn("archive");
    serves(List.of("one"), "two");

    String archive = at("staging-archive").toString();
    try (TestBroker staging = TestBroker.levee(at("staging-data")).storeIn(at("staging"))) {
      staging
          .with(service -> service.setBrokerName("fault"))
          .withLevee(clone -> clone.setArchiveDirectory(archive))
          .start();
      assertThat(staging.size(QUEUE)).isEqualTo(1);
    }
    archiveIn("archive");
    serves(List.of("two"));
  }

  private void standby() throws Exception {
    start();
    send("one");
    try (TestBroker standby = TestBroker.levee(at("standby")).storeIn(at("levee"))) {
      standby.with(service -> service.setStartAsync(true)).start();
      await().until(() -> Files.exists(at("standby/localhost/levee-store")));
      stop();
      await().until(standby::isActive);
      assertThat(standby.size(QUEUE)).isEqualTo(1);
    }
    serves(List.of("one"));
  }

  private void newLeader() throws Exception {
    try (TestCluster cluster = BrokerSetups.cluster(at("cluster"), "a", "b", "c")) {
      TestBroker first = cluster.start().awaitActive();
      try (Connection connection = first.connect("")) {
        send(connection.createSession(Session.AUTO_ACKNOWLEDGE), "one");
      }
      first.stop();
      assertThat(cluster.awaitActiveAmong(cluster.others(first)).size(QUEUE)).isEqualTo(1);
    }
  }

  private void migrate() throws Exception {
    sendThrough(stockKahaDb(), "old");
    adapter.setCopyFrom(stockKahaDb());
    serves(List.of("old"), "new");
  }

  private void secondMigration() throws Exception {
    migrate();
    succeed("export", at("levee"), "--kahadb", at("data/kahadb-new"));
    sendThrough(kahaDb("data/kahadb-new"), "newer");
    adapter.setCopyFrom(kahaDb("data/kahadb-new"));
    serves(List.of("new", "newer"));
  }

  private void wipedBroker() throws Exception {
    migrate();
    runDocumented("Reset a test broker");
    adapter.setCopyFrom(stockKahaDb());
    holds("one");
    adapter.setCopyFrom(stockKahaDb());
    serves(List.of("one"), "two");

    broker.setDeleteAllMessagesOnStartup(true);
    holds("three");
    DurableFiles.deleteTree(at("levee"));
    DurableFiles.deleteTree(at("data"));
    holds();
  }

  private void missingStore() throws Exception {
    holds("one");
    Files.move(at("levee"), at("unmounted"));
    refuses("There is no store in " + store(), at("levee/create-store"));

    runDocumented("Begin with a new store");
    holds("two");

    Files.move(at("levee"), at("unmounted again"));
    refuses("There is no store in " + store());
  }

  private void retiredSource() throws Exception {
    migrate();
    succeed("backup", at("levee"), at("backup"));
    DurableFiles.deleteTree(at("levee"));
    Files.delete(at("data/fault/levee-store"));
    adapter.setCopyFrom(stockKahaDb());
    refuses("There is no store in " + store(), "in copyFrom was retired");

    succeed("restore", at("backup"), at("levee"));
    adapter.setCopyFrom(stockKahaDb());
    serves(List.of("new"));
  }

  private void olderCopy() throws Exception {
    copiedStore();
    moveTo(at("levee"));
    Path record = at("data/fault/levee-store");
    refuses(store() + " is outdated", at("bigger/store"), "delete " + record);

    Files.delete(record);
    serves(List.of("one"));
  }

  private void replacedOriginal() throws Exception {
    holds("one");
    succeed("repair", at("levee"), "--to", at("repaired"));
    moveTo(at("repaired"));
    serves(List.of("one"), "two");
    moveTo(at("levee"));
    refuses(store() + " is outdated", at("repaired/store"));

    DurableFiles.deleteTree(at("repaired"));
    serves(List.of("one"));
  }

  private void anotherBrokersStore() throws Exception {
    holds("own");
    moveTo(at("others"));
    broker = newBroker("other");
    holds("not yours");
    refuses("belongs to broker 'other'", at("levee/store"));

    moveTo(at("levee"));
    serves(List.of("own"));
  }

  private void rolledBack() throws Exception {
    holds("one");
    succeed("export", at("levee"), "--kahadb", at("rollback"));
    refuses("was rolled back to the KahaDB in " + at("rollback"));

    adapter.setCopyFrom(kahaDb("rollback"));
    serves(List.of("one"));
  }

  private void archiveNotSet() throws Exception {
    archiveIn("archive");
    holds("one");
    refuses("has an archive", at("archive"));

    archiveIn("archive");
    serves(List.of("one"));
  }

  private void mistypedArchive() throws Exception {
    archiveIn("archive");
    holds("one");
    archiveIn("archvie");
    refuses(at("archive"), at("archvie"));

    archiveIn("archive");
    serves(List.of("one"));
  }

  private void backupAsDirectory() throws Exception {
    holds("one");
    succeed("backup", at("levee"), at("backup"));
    moveTo(at("backup"));
    refuses(at("backup") + " is a backup");

    succeed("restore", at("backup"), at("restored"));
    moveTo(at("restored"));
    serves(List.of("one"));
  }

  private void kahaDbAsDirectory() throws Exception {
    sendThrough(stockKahaDb(), "old");
    moveTo(at("data/kahadb"));
    refuses("holds KahaDB's files");

    moveTo(at("levee"));
    adapter.setCopyFrom(stockKahaDb());
    serves(List.of("old"));
  }

  private void mistypedSource() throws Exception {
    sendThrough(stockKahaDb(), "old");
    adapter.setCopyFrom(kahaDb("data/kaha-db"));
    refuses("in copyFrom has no data", at("data/kahadb"));

    adapter.setCopyFrom(stockKahaDb());
    serves(List.of("old"));
  }

  private void sourceInUse() throws Exception {
    sendThrough(stockKahaDb(), "old");
    oldBroker(stockKahaDb()).start();
    adapter.setCopyFrom(stockKahaDb());
    refuses("Cannot lock the old store");

    stopOld();
    adapter.setCopyFrom(stockKahaDb());
    serves(List.of("old"));
  }

  @Test
  void refusalHasAllItsReasons() throws Exception {
    archiveIn("archive");
    holds("one");
    copy("levee", "bigger");
    moveTo(at("bigger"));
    archiveIn("archive");
    serves(List.of("one"));

    moveTo(at("levee"));
    adapter.setRetireCopyFrom(true);
    refuses("is outdated", "has an archive", "retireCopyFrom is set without copyFrom");
  }

  @Test
  void recordOfAnEarlierReleaseTellsOfTheNewerCopy() throws Exception {
    copiedStore();
    Path record = at("data/fault/levee-store");
    Files.write(record, Files.readAllLines(record).subList(0, 2));

    moveTo(at("levee"));
    refuses(store() + " is outdated", at("bigger/store"));

    moveTo(at("bigger"));
    holds();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  @Timeout(value = 60, threadMode = SEPARATE_THREAD)
  void restoredStoreStartsWhileTheOriginalsDiskHangs() throws Exception {
    holds("one");
    succeed("backup", at("levee"), at("backup"));
    succeed("restore", at("backup"), at("restored"));
    Path tail = at("levee/store/levee.tail");
    Files.delete(tail);
    Launcher.of("mkfifo", tail.toString()).run(); // a read of it never returns

    moveTo(at("restored"));
    serves(List.of("one"));
  }

  @Test
  void requestForANewStoreStillMigratesMessagesThatWereNeverCopied() throws Exception {
    sendThrough(stockKahaDb(), "old");
    adapter.setCopyFrom(stockKahaDb());
    adapter.setCreateIfMissing(false);
    refuses("createIfMissing is false");

    runDocumented("Begin with a new store");
    adapter.setCopyFrom(stockKahaDb());
    adapter.setCreateIfMissing(false);
    serves(List.of("old"));
    assertThat(at("levee/create-store")).doesNotExist();
  }

  @Test
  void requestFoundsAClusterOnce() throws Exception {
    try (TestBroker node = BrokerSetups.cluster(at("cluster"), "a").node("a")) {
      node.withLevee(own -> own.setCreateIfMissing(false));
      Path request = node.directory().resolve("create-store");
      assertThatThrownBy(node::start).hasStackTraceContaining(request.toString());

      Files.createFile(request);
      node.start();

      assertThat(node.service().isStarted()).isTrue();
      assertThat(request).doesNotExist();
    }
  }
}
