package io.levee.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.transfer.format.RecordType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;

final class RecordTypeTest {

  @Test
  void everyRecordTypeIsDocumented() throws IOException {
    String page = Files.readString(Path.of("export-format.md"));
    for (RecordType type : RecordType.values()) {
      assertThat(page)
          .contains("\n| `" + type.name().toLowerCase(Locale.ROOT).replace('_', '-') + "` ");
    }
  }
}
