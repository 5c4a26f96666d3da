package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.store.ProgressListener;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The modes of new stores, and of their archives and copies. */
@DisabledOnOs(OS.WINDOWS)
final class PrivateCopiesTest extends ArchiveCase {

  private int allowedByUmask;

  @BeforeEach
  void openTheParent() throws IOException {
    chmod(root, 0755);
    allowedByUmask = mode(Files.createDirectory(root.resolve("plain"))) & 0777;
  }

  private static Path chmod(Path path, int mode) throws IOException {
    return Files.setAttribute(path, "unix:mode", mode);
  }

  private static int mode(Path path) throws IOException {
    return (int) Files.getAttribute(path, "unix:mode") & 07777;
  }

  @Test
  void aNewStoreIsClosedToOthersAndAnExistingOneKeepsItsMode() throws IOException {
    open(live, 1).close();
    assertThat(mode(live) & 0777).isEqualTo(0770 & allowedByUmask);

    open(chmod(live, 0755), 1).close();
    assertThat(mode(live)).isEqualTo(0755);
  }

  @Test
  void anEmptyMountPointIsClosedAndKeepsTheRightsOfItsGroup() throws IOException {
    Files.createDirectories(live.resolve("lost+found"));

    open(chmod(live, 02775), 1).close();

    assertThat(mode(live)).isEqualTo(02770);
  }

  @ParameterizedTest
  @CsvSource({
    "0755, 0755, 0644, 0750",
    "0755, 0700, 0644, 0700",
    "0755, 0755, 0600, 0700",
    "0700, 0755, 0644, 0700"
  })
  void noCopyIsMoreOpenThanItsSource(int parent, int directory, int files, int expected)
      throws Exception {
    Path source = root.resolve("parent/store");
    open(source, 1).close();
    chmod(source.resolve("levee.lock"), files);
    chmod(source, directory);
    chmod(source.getParent(), parent);
    chmod(Files.createDirectory(backup), 0777 & allowedByUmask);

    start(source).checkpointTo(root.resolve("checkpoint"));
    close();
    StoreBackup.create(source, backup, ProgressListener.NONE);
    restore(root.resolve("from-backup"));
    restore(RestorePoint.NEWEST);
    StoreRepair.repair(source, root.resolve("repaired"), ProgressListener.NONE);

    for (String copy :
        List.of("archive", "checkpoint", "backup", "from-backup", "restored", "repaired")) {
      assertThat(mode(root.resolve(copy)) & 0777).as(copy).isEqualTo(expected & allowedByUmask);
    }
  }

  @Test
  void anOlderBackupAndArchiveCloseWhenTheirStoreDoes() throws Exception {
    start(live);
    close();
    create();
    Path archived = archive.resolve(verify().storeId().toString());
    for (Path directory : List.of(live, backup, archived)) {
      chmod(directory, 0755);
    }
    chmod(live.resolve("levee.lock"), 0644);
    create();
    assertThat(mode(backup)).isEqualTo(0755);

    start(chmod(live, 0750));
    send(1);
    close();
    create();

    assertThat(List.of(mode(backup), mode(archived))).containsOnly(0750);
  }

  @Test
  void aCopyGetsTheGroupOfItsSource() throws IOException {
    assumeTrue(Platform.isRoot(), "needs root");
    open(live, 1).close();
    Files.setAttribute(chmod(live, 0750), "unix:gid", 12_345);
    chmod(live.resolve("levee.lock"), 0644);

    create();

    assertThat(Files.getAttribute(backup, "unix:gid")).isEqualTo(12_345);
  }
}
