package io.levee.compatibility.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.compatibility.Archives;
import io.levee.compatibility.Resources;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release without delayed jobs must refuse them, not drop them or deliver them early. */
@Tag("slow")
final class DowngradeTest {
  @TempDir Path directory;

  @Test
  void theBaselineRefusesTheStoreAndItsExport() throws Exception {
    Release old = Release.recorded(Resources.path("jars/6d14cc1"), directory.resolve("launcher"));
    Archives.unpack(Resources.path("directories/delays-1.zip"), directory);
    String export = directory.resolve("export.jsonl").toString();
    Path imported = directory.resolve("imported");

    assertThatThrownBy(() -> old.levee("import", export, imported.toString()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("format version 2");
    assertThat(imported).doesNotExist();
    assertThatThrownBy(() -> old.levee("stats", directory.resolve("store").toString()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("unknown key family");
  }
}
