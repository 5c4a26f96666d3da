package io.levee.leveldb.engine.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MountTest {

  private static final String TABLE =
      """
      tmpfs /run tmpfs rw,noexec 0 0
      /dev/sda1 / ext4 rw,relatime 0 0
      systemd-1 /mnt/queue autofs rw,direct 0 0
      filer:/queue /mnt/queue nfs4 rw,vers=4.1,hard,local_lock=none 0 0
      /dev/sdb1 /mnt/queue/local xfs rw 0 0
      //filer/share /mnt/my\\040données$1 cifs rw,vers=3.0,cache=strict,soft 0 0
      """;

  @ParameterizedTest
  @CsvSource({
    "/var/lib/levee, ext4, false",
    "/run/levee, tmpfs, false",
    "/mnt/queue, nfs4, true",
    "/mnt/queue/levee/store, nfs4, true",
    "/mnt/queue2, ext4, false",
    "/mnt/queue/local/store, xfs, false",
    "/mnt/my données$1/store, cifs, true"
  })
  void findsTheVisibleMountOfAPath(String path, String type, boolean network) {
    Mount mount = Mount.find(TABLE, path).orElseThrow();

    assertThat(mount.type()).isEqualTo(type);
    assertThat(mount.isNetwork()).isEqualTo(network);
    assertThat(mount.warnings(Path.of("store"))).as("default options").isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "nfs, nolock",
    "nfs4, local_lock=all",
    "nfs4, local_lock=posix",
    "nfs4, soft",
    "nfs4, softerr",
    "nfs4, nocto",
    "cifs, nobrl",
    "smb3, cache=loose",
    "cifs, nostrictsync"
  })
  void anUnsafeOptionIsNamed(String type, String option) {
    assertThat(new Mount(type, List.of("rw", option)).warnings(Path.of("store")))
        .singleElement()
        .asString()
        .startsWith("The store in store is on a mount with the option " + option + ": ");
  }

  @ParameterizedTest
  @CsvSource({
    "nfs, nolock",
    "nfs4, local_lock=all",
    "nfs4, local_lock=posix",
    "nfs4, nocto",
    "cifs, nobrl",
    "smb3, cache=loose",
    "cifs, nostrictsync"
  })
  void anOptionThatLosesCommitsIsRefusedUnlessItIsAllowed(String type, String option) {
    Mount mount = new Mount(type, List.of("rw", "soft", option));
    try {
      System.setProperty(Mount.ALLOW_PROPERTY, "other");
      assertThatThrownBy(() -> mount.requireSafe(Path.of("store")))
          .hasMessageEndingWith(
              "Mount it without %1$s. To accept the risk, start Java with -Dlevee.mount.allow=%1$s.",
              option);

      System.setProperty(Mount.ALLOW_PROPERTY, "other," + option);
      mount.requireSafe(Path.of("store"));
    } finally {
      System.clearProperty(Mount.ALLOW_PROPERTY);
    }
  }

  @Test
  void anOptionThatTheKernelAddsIsNotNamed() {
    assertThat(new Mount("nfs", List.of("nolock", "local_lock=all")).warnings(Path.of("store")))
        .singleElement()
        .asString()
        .endsWith("Mount it without nolock.");
  }

  @Test
  void aMissingDirectoryHasTheMountOfItsParent(@TempDir Path directory) throws IOException {
    assertThat(Mount.of(directory.resolve("new/store"))).isEqualTo(Mount.of(directory));
  }
}
