package io.levee.faults.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.faults.history.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedFilesTest {

  @Test
  void aSecondSetFailsTheCampaign(@TempDir Path directory) throws IOException {
    Files.createDirectories(directory.resolve("damaged/1/store"));
    DamagedFiles.requireAtMostOneSet(directory);

    Files.createDirectories(directory.resolve("damaged/2/store"));

    assertThatThrownBy(() -> DamagedFiles.requireAtMostOneSet(directory))
        .isInstanceOf(Finding.Failure.class);
  }
}
