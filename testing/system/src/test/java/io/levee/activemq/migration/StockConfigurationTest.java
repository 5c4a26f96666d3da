package io.levee.activemq.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.testkit.process.Launcher;
import java.nio.file.Files;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An upgrade brings ActiveMQ's own configuration back to a broker that never had a KahaDB. */
final class StockConfigurationTest extends MigrationCase {

  private final Properties original = (Properties) System.getProperties().clone();

  @BeforeEach
  void runAsAnInstallation() throws Exception {
    System.setProperty(
        "activemq.conf", Files.createDirectory(directory.resolve("conf")).toString());
    System.setProperty("activemq.data", directory.resolve("data").toString());
  }

  @AfterEach
  void restoreTheProperties() {
    System.setProperties(original);
  }

  /** The sample configuration has {@code copyFrom}, also for a new broker. */
  private void startLevee(boolean sample) throws Exception {
    if (sample) {
      adapter.setCopyFrom(stockKahaDb());
    }
    start();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itStartsNoEmptyBrokerAndLeveeGoesOn(boolean sample) throws Exception {
    startLevee(sample);
    send("kept");
    stop();

    assertThat(oldRefusal(stockKahaDb())).hasStackTraceContaining("RETIRED");

    startLevee(sample);
    assertThat(drain()).containsExactly("kept");
    stop();

    DurableFiles.deleteTree(adapterDirectory());
    adapter.setCreateIfMissing(true);
    startLevee(sample);
    send("afresh");
    assertThat(drain()).containsExactly("afresh");
  }

  @Test
  void theSampleCanGoBackBeforeTheFirstCommit() throws Exception {
    startLevee(true);
    stop();

    sendThrough(stockKahaDb(), "old");

    startLevee(true);
    assertThat(drain()).containsExactly("old");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itStaysUsableOnRequest(boolean sample) throws Exception {
    adapter.setRetireCopyFrom(false);
    startLevee(sample);
    send("kept");
    stop();

    sendThrough(stockKahaDb(), "other");
  }

  @Test
  void journalsThatArePutIntoTheBlockedDirectoryAreNotCalledOutdated() throws Exception {
    startLevee(false);
    stop();
    sendThrough(kahaDb("production"), "only copy");
    Launcher.of("sh", "-ec", "cp production/db* data/kahadb").directory(directory).run();
    adapter.setCopyFrom(stockKahaDb());

    assertThat(refusal()).hasMessageContainingAll("may be the only ones", "Undo the retirement");

    undoRetirement("data/kahadb");
    startLevee(true);
    assertThat(drain()).containsExactly("only copy");
  }

  @Test
  void anUndoneBlockStaysUndoneOnceKahaDbIsUsed() throws Exception {
    storeAMessage();
    undoRetirement("data/kahadb");
    sendThrough(stockKahaDb(), "other");

    start();
    stop();

    assertThat(drain(startOld(stockKahaDb()), QUEUE)).containsExactly("other");
  }
}
