package io.levee.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordedFilesTest {
  @Test
  void everyRecordedFileHasItsPinnedChecksum() throws IOException {
    List<String> actual = new ArrayList<>();
    for (String folder :
        List.of(
            "archives",
            "backups",
            "broker-clusters",
            "clusters",
            "directories",
            "exports",
            "fixtures",
            "jars",
            "manual",
            "pins",
            "services")) {
      Archives.read(Resources.path(folder))
          .forEach(
              (name, bytes) -> actual.add(Resources.sha256(bytes) + "  " + folder + "/" + name));
    }
    assertThat(actual)
        .as("Recorded files are never edited or regenerated; see testing/compatibility/README.md")
        .containsExactlyInAnyOrderElementsOf(Files.readAllLines(Resources.path("SHA256SUMS")));
  }
}
