package io.levee.cli.transfer;

import static io.levee.cli.transfer.Transfers.succeed;
import static io.levee.cli.transfer.Transfers.write;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The modes of what import, export and browse write. */
@DisabledOnOs(OS.WINDOWS)
final class PrivateExportTest {

  @TempDir Path root;

  private String mode(String name) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(name)));
  }

  @Test
  void theCopiesOfAPrivateFileArePrivate() throws IOException {
    Path data = root.resolve("data");
    succeed("import", write(root, "{'destination':'q','body':'secret'}"), data);
    succeed("export", data, root.resolve("all.jsonl"));
    succeed("export", data, "--kahadb", root.resolve("kahadb"));
    succeed("browse", data, "q", "--id", "1/1", "--save-body", root.resolve("body"));

    assertThat(mode("data")).isEqualTo("rwx------");
    assertThat(mode("kahadb")).isEqualTo("rwx------");
    assertThat(mode("all.jsonl")).isEqualTo("rw-------");
    assertThat(mode("body")).isEqualTo("rw-------");
  }
}
