package io.levee.activemq;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.store.ProgressListener;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.activemq.broker.AbstractLocker;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.util.ServiceStopper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker creates no store where it expects one, and every other start works. */
final class MissingStoreTest extends FaultCase {

  private Path archive() {
    return directory.resolve("archive");
  }

  /** {@code settings} may contain "archive" or "none", and "false" for {@code createIfMissing}. */
  private void configure(String settings) {
    if (settings.contains("archive")) {
      adapter.setArchiveDirectory(archive().toString());
    }
    if (settings.contains("none")) {
      adapter.setArchiveDirectory("none");
    }
    if (settings.contains("false")) {
      adapter.setCreateIfMissing(false);
    }
  }

  private void firstStart() throws Exception {
    configure("archive");
    start();
    send("kept");
    assertThat(
            ((LevelDbMessageStore) adapter.handle().gate().unguarded())
                .awaitArchived(Duration.ofMinutes(1)))
        .isTrue();
    stop();
  }

  private void unmount(Path mount) throws IOException {
    Files.move(mount, directory.resolve("disk"));
    Files.createDirectory(mount);
  }

  private List<String> files() throws IOException {
    try (Stream<Path> archived = Files.walk(archive());
        Stream<Path> own = Files.walk(adapterDirectory())) {
      return Stream.concat(archived, own)
          .map(file -> file + " " + file.toFile().lastModified())
          .sorted()
          .toList();
    }
  }

  private List<String> messagesWith(String settings) throws Exception {
    configure(settings);
    start();
    List<String> messages = drain();
    stop();
    return messages;
  }

  @ParameterizedTest
  @CsvSource({
    "default, levee",
    "default, levee/store",
    "archive, levee",
    "false, levee",
    "archive false, levee/store"
  })
  void refusedStartWritesNothingAndTheMountedStoreStarts(String settings, String mount)
      throws Exception {
    if (settings.contains("archive")) {
      firstStart();
    } else {
      Files.createDirectory(archive());
      storeOneMessage();
    }
    unmount(directory.resolve(mount));
    List<String> before = files();

    configure(settings);
    assertThat(refusal())
        .hasMessageContainingAll(
            "There is no store in " + store(),
            "create the empty file " + adapterDirectory().resolve("create-store"));
    assertThat(files()).isEqualTo(before);

    Files.move(directory.resolve("disk"), directory.resolve(mount), REPLACE_EXISTING);
    assertThat(messagesWith(settings)).containsExactly("kept");
  }

  @Test
  void deliberateNewStartsShareTheArchive() throws Exception {
    firstStart();

    moveTo(directory.resolve("created"));
    adapter.setCreateIfMissing(true);
    assertThat(messagesWith("archive")).isEmpty();
    moveTo(directory.resolve("wiped"));
    broker.setDeleteAllMessagesOnStartup(true);
    assertThat(messagesWith("archive")).isEmpty();
    moveTo(directory.resolve("other"));
    broker = newBroker("other");
    assertThat(messagesWith("archive")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "archive", "none false", "archive false"})
  void restoredStoreStartsAndCanBeWiped(String settings) throws Exception {
    firstStart();
    StoreArchive.restore(archive(), directory.resolve("restored"), RestorePoint.NEWEST);
    broker.setDeleteAllMessagesOnStartup(true);
    assertThat(messagesWith(settings)).isEmpty();

    moveTo(directory.resolve("restored"));
    assertThat(messagesWith(settings)).containsExactly("kept");
  }

  @Test
  void standbyChecksWhenItGetsTheLock() throws Exception {
    firstStart();
    onLock(() -> Files.move(adapterDirectory(), directory.resolve("disk")));
    configure("archive");
    assertThat(refusal()).hasMessageContaining("There is no store in " + store());

    onLock(() -> Files.move(directory.resolve("disk"), adapterDirectory()));
    assertThat(messagesWith("archive false")).containsExactly("kept");
  }

  private void forgetDataDirectory() throws IOException {
    DurableFiles.deleteTree(directory.resolve("data"));
  }

  private void storeOneMessage() throws Exception {
    start();
    send("kept");
    stop();
  }

  @Test
  void archiveTellsOfAStoreToANewDataDirectory() throws Exception {
    firstStart();
    unmount(adapterDirectory());
    forgetDataDirectory();

    configure("archive");
    assertThat(refusal()).hasMessageContaining("broker 'fault' had one");
  }

  @Test
  void mistypedDirectoryIsRefusedUntilTheNewStartIsDeliberate() throws Exception {
    storeOneMessage();
    Path first = store();
    moveTo(directory.resolve("levvee"));

    assertThat(refusal()).hasMessageContainingAll("had one in " + first, "on the mount ");
    assertThat(adapterDirectory()).doesNotExist();

    adapter.setCreateIfMissing(true);
    assertThat(messagesWith("")).isEmpty();
    assertThat(messagesWith("")).isEmpty();
    assertThat(log.has("Remove createIfMissing=true")).isFalse();
    adapter.setCreateIfMissing(true);
    start();
    assertThat(log.has("Remove createIfMissing=true")).isTrue();
  }

  @Test
  void newDataDirectoryAdoptsAndThenExpectsTheOldVolume() throws Exception {
    storeOneMessage();
    forgetDataDirectory();

    assertThat(messagesWith("")).containsExactly("kept");

    unmount(adapterDirectory());
    assertThat(refusal()).hasMessageContaining("records that this broker had one");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void backupIsRestoredToTheSameOrANewMachine(boolean newMachine) throws Exception {
    storeOneMessage();
    StoreBackup.create(store(), directory.resolve("backup"), ProgressListener.NONE);
    DurableFiles.deleteTree(adapterDirectory());
    if (newMachine) {
      forgetDataDirectory();
    }

    StoreBackup.restore(directory.resolve("backup"), adapterDirectory());

    assertThat(messagesWith("")).containsExactly("kept");
  }

  @Test
  void brokerInATestStartsAfreshEachTime(@TempDir Path earlierTest) throws Exception {
    moveTo(earlierTest);
    storeOneMessage();
    moveTo(directory.resolve("levee"));
    storeOneMessage();
    DurableFiles.deleteTree(adapterDirectory());
    moveTo(directory.resolve("next temporary directory"));
    storeOneMessage();

    DurableFiles.deleteTree(adapterDirectory());
    broker.setDeleteAllMessagesOnStartup(true);
    assertThat(messagesWith("")).isEmpty();
  }

  @Test
  void standbyWithItsOwnDataDirectoryTakesOverAndExpectsTheSharedStore() throws Exception {
    start();
    send("kept");
    Path data = directory.resolve("standby");
    try (TestBroker standby = TestBroker.levee(data).storeIn(adapterDirectory()).forked()) {
      standby.launch();
      await().until(() -> Files.exists(data.resolve("localhost/levee-store")));
      standby.kill();
      stop();
      unmount(adapterDirectory());
      assertThatThrownBy(() -> TestBroker.levee(data).storeIn(adapterDirectory()).start())
          .hasMessageContaining("records that this broker had one");

      Files.move(directory.resolve("disk"), adapterDirectory(), REPLACE_EXISTING);
      start();
      standby.launch();
      stop();
      standby.awaitStarted();
      try (Connection connection = standby.connect("")) {
        connection.start();
        Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        assertThat(session.createConsumer(QUEUE).receive(60_000).getBody(String.class))
            .isEqualTo("kept");
      }
    }
  }

  private void onLock(Callable<Path> action) throws IOException {
    adapter.setLocker(
        new AbstractLocker() {
          @Override
          public void configure(PersistenceAdapter store) {}

          @Override
          protected void doStart() throws Exception {
            action.call();
          }

          @Override
          protected void doStop(ServiceStopper stopper) {}
        });
  }

  @Test
  void aStandbyMayReachItsStoreByAnotherPath() throws Exception {
    Path own = adapterDirectory();
    storeOneMessage();
    broker = newBroker("other");
    start();
    stop();

    moveTo(Files.createSymbolicLink(directory.resolve("link"), own));

    assertThat(messagesWith("")).containsExactly("kept");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherBrokersStoreIsRefusedWhileThisOneStillHasItsOwn(boolean deliberate) throws Exception {
    Path own = adapterDirectory();
    Path others = directory.resolve("others");
    storeOneMessage();
    moveTo(others);
    broker = newBroker("other");
    start();
    send("not yours");
    stop();

    Path record = directory.resolve("data/fault/levee-store");
    assertThat(refusal())
        .hasMessageContainingAll(
            "belongs to broker 'other'", "had one in " + own, "delete " + record);
    assertThat(others.resolve("broker")).hasContent("other");

    if (deliberate) {
      Files.delete(record);
    } else {
      moveTo(own);
    }
    assertThat(messagesWith("")).containsExactly(deliberate ? "not yours" : "kept");
  }
}
