package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.archive.ArchiveOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.PropertyAccessorFactory;

/** The archive's properties and KahaDB's names for them, set as Spring sets them. */
final class ArchiveSettingsTest {

  private final LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();

  @TempDir private Path home;

  @BeforeEach
  void setDirectory() {
    adapter.setDirectory(home.toFile());
  }

  private void set(String properties) {
    for (String property : properties.split(" ", -1)) {
      String[] parts = property.replace("HOME", home.toString()).split("=", 2);
      PropertyAccessorFactory.forBeanPropertyAccess(adapter).setPropertyValue(parts[0], parts[1]);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "archiveDirectory=, , ",
    "archiveDirectory=none, , ",
    "archiveDirectory=relative, relative, ",
    "archiveLimit=1gb, , ",
    "archiveDataLogs=true, HOME/data-archive, ",
    "archiveDataLogs=true directoryArchive=relative, relative, ",
    "archiveDataLogs=true archiveDirectory=a, a, ",
    "archiveDataLogs=true archiveDirectory=a directoryArchive=./a, a, ",
    "archiveDataLogs=false directoryArchive=a, , ",
    "directoryArchive=a, , directoryArchive has no effect",
    "archiveDirectory=a directoryArchive=b, a, Ignoring directoryArchive",
    "archiveDirectory=a archiveDataLogs=false, a, Ignoring archiveDataLogs=false",
    "archiveDataLogs=true directoryArchive=a nodeId=a peers=a=127.0.0.1:1, a, "
  })
  void thePropertiesChooseTheDirectory(String properties, String directory, String warning)
      throws IOException {
    Logged log = Logged.fromNowOn();
    set(properties);
    adapter.checkArchive(home);

    assertThat(adapter.archiveOptions().map(ArchiveOptions::directory).orElse(null))
        .isEqualTo(
            directory == null
                ? null
                : Path.of(directory.replace("HOME", home.toString())).toAbsolutePath());
    assertThat(log.lines())
        .filteredOn(line -> line.contains("directoryArchive") || line.contains("archiveDataLogs"))
        .hasSize(warning == null ? 0 : 1)
        .allMatch(line -> line.contains(warning));
  }

  @ParameterizedTest
  @CsvSource({
    "archiveDirectory=none, true",
    "archiveDataLogs=false, true",
    "archiveDirectory=, false",
    "archiveDirectory= archiveDataLogs=false, false"
  })
  void onlyAnExplicitValueSwitchesTheArchiveOff(String properties, boolean off) {
    set(properties);

    assertThat(adapter.withArchive(adapter.options(), home).endsArchive()).isEqualTo(off);
  }

  @ParameterizedTest
  @CsvSource({
    "archiveDirectory=a, 7",
    "archiveDataLogs=true, 36500",
    "archiveRetentionMillis=604800000 archiveDataLogs=true, 7"
  })
  void archiveDataLogsKeepsEverythingUnlessARetentionIsSet(String properties, int days) {
    set(properties);

    assertThat(adapter.archiveOptions().orElseThrow().retentionMillis())
        .isEqualTo(Duration.ofDays(days).toMillis());
  }

  @Test
  void theLimitsReachTheStoreInAnyOrder() {
    set("archiveLimit=2gb archiveRetentionMillis=60000 archiveDirectory=a archiveBacklog=8mb");

    assertThat(adapter.options(home).archive())
        .contains(new ArchiveOptions(Path.of("a").toAbsolutePath(), 60_000, 2L << 30, 8 << 20));
  }

  @ParameterizedTest
  @CsvSource({
    "archiveDataLogs=true archiveDirectory=HOME/a directoryArchive=HOME/b, Remove one of them",
    "archiveDataLogs=true archiveDirectory=none, Remove one of them",
    "archiveDataLogs=true nodeId=a peers=a=127.0.0.1:1, a directory that all nodes share",
    "archiveDirectory=HOME/., holds the store's own files",
    "archiveDirectory=HOME/store/a nodeId=a peers=a=127.0.0.1:1, holds the store's own files"
  })
  void contradictionsAreRefusedBeforeAFileIsWritten(String properties, String message) {
    set(properties);

    assertThatThrownBy(adapter::start).hasMessageContaining(message);
    assertThat(home).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({"archiveRetentionMillis, 7", "archiveLimit, 100", "archiveBacklog, much"})
  void aBadValueIsRefusedByName(String property, String value) {
    assertThatThrownBy(() -> set(property + "=" + value))
        .cause()
        .hasMessageStartingWith(property + ": ")
        .hasMessageContaining(value);
  }
}
