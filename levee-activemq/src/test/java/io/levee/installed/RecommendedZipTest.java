package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The zip that the README and the manual recommend runs on this machine, whichever it is. */
final class RecommendedZipTest {

  private static final Zip RECOMMENDED = Zip.BROKER_ROCKSDB;

  @Test
  void theReadmeAndTheManualNameIt() throws IOException {
    String path = Path.of("..").toRealPath().relativize(RECOMMENDED.file().toRealPath()).toString();
    String version = "\\d[\\d.]*(-[A-Z]\\w*)?";

    assertThat(Files.readString(Path.of("../README.md"))).contains(path.replaceFirst(version, "*"));
    assertThat(RECOMMENDED.read().text("levee/docs/install.md").lines())
        .filteredOn(line -> line.contains("**Recommended.**"))
        .singleElement()
        .asString()
        .contains(RECOMMENDED.file().getFileName().toString().replaceFirst(version, "VERSION"));
  }

  @Test
  @Tag("smoke")
  @Timeout(300)
  void anInstallationDeliversAMessageOnThisPlatformsIndex(@TempDir Path directory)
      throws Exception {
    Installation installation = Installation.makeForThisUser(directory);
    installation.addLevee(RECOMMENDED);
    installation.configure(Configuration.released().onFreeLocalPorts());

    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      JmsClient client = JmsClient.overOpenWire(broker.address("tcp"));
      client.send("3 apples");

      assertThat(client.awaitMessage()).isEqualTo("3 apples");
      client.close();
      assertThat(broker.console())
          .contains("index: " + (Platform.hasLevelDb() ? "LevelDB" : "RocksDB"));
    }
  }
}
