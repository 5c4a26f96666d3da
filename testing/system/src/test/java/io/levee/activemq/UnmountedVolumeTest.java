package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import io.levee.system.TestBroker;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker whose volume holds its data directory too, on real mounts and in a JVM of its own. */
@Tag("slow")
final class UnmountedVolumeTest {

  @TempDir Path root;
  private final List<Path> mounts = new ArrayList<>();
  private Path volume;

  /** Starts and stops a broker. Arguments: its store's directory, and its data directory if any. */
  static final class Once {
    public static void main(String[] args) throws Exception {
      LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
      adapter.setDiskReserve("0");
      adapter.setDirectory(new File(args[0]));
      BrokerService broker = TestBroker.bareService();
      if (args.length > 1) {
        broker.setDataDirectory(args[1]);
      }
      broker.setPersistenceAdapter(adapter);
      try {
        broker.start();
        broker.stop();
        System.out.println("result: started");
      } catch (IOException e) {
        System.out.println("result: " + e.getMessage());
      }
    }
  }

  /**
   * Opens a store with the library. Arguments: its directory, and {@code createIfMissing} if any.
   */
  static final class Program {
    public static void main(String[] args) {
      StoreOptions options = StoreOptions.DEFAULT.withDiskReserveBytes(0);
      if (args.length > 1) {
        options = options.withCreateIfMissing(Boolean.parseBoolean(args[1]));
      }
      try {
        LevelDbMessageStore.open(Path.of(args[0]), options).close();
        System.out.println("result: started");
      } catch (StoreException e) {
        System.out.println("result: " + e.getMessage());
      }
    }
  }

  @BeforeEach
  void createDisk() throws IOException {
    assumeTrue(Platform.isRoot(), "needs root");
    for (String name : List.of("disk", "volume", "conf", "tmp")) {
      Files.createDirectory(root.resolve(name));
    }
    volume = root.resolve("volume");
    mount(root.resolve("disk"), "-t", "tmpfs", "tmpfs");
  }

  private void mount(Path point, String... arguments) throws IOException {
    Launcher.of("mount").arguments(arguments).arguments(point.toString()).run();
    mounts.add(0, point);
  }

  private void mountVolume() throws IOException {
    mount(volume, "--bind", root.resolve("disk").toString());
  }

  private void unmount() throws IOException {
    Launcher.of("umount", "-l", mounts.remove(0).toString()).run();
  }

  @AfterEach
  void unmountAll() throws IOException {
    while (!mounts.isEmpty()) {
      unmount();
    }
  }

  /**
   * "installed" has a {@code conf}, "embedded" has none, "default" sets no data directory, and
   * "library" has no broker.
   */
  private String start(String kind, String... more) throws IOException {
    List<String> options =
        new ArrayList<>(
            List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + root.resolve("tmp")));
    if (kind.equals("installed")) {
      options.add("-Dactivemq.conf=" + root.resolve("conf"));
    }
    Launcher broker =
        Launcher.java(options, kind.equals("library") ? Program.class : Once.class)
            .directory(root)
            .environment("XDG_STATE_HOME", root.resolve("state").toString())
            .arguments(volume.resolve("levee").toString());
    boolean hasData = kind.equals("installed") || kind.equals("embedded");
    return (hasData ? broker.arguments(volume.toString()) : broker.arguments(more)).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"installed", "embedded", "default", "library"})
  void refusalNamesTheMount(String kind) throws IOException {
    mountVolume();
    assertThat(start(kind)).contains("result: started");
    unmount();

    assertThat(start(kind))
        .contains("on the mount " + volume + ", which is not mounted")
        .contains(kind.equals("library") ? "createIfMissing=true" : "create-store");
    assertThat(volume.resolve("levee")).doesNotExist();

    mountVolume();
    assertThat(start(kind)).contains("result: started");
  }

  @ParameterizedTest
  @ValueSource(strings = {"embedded", "default", "library"})
  void embeddedBrokerStartsAfreshOnItsVolume(String kind) throws IOException {
    mountVolume();
    assertThat(start(kind)).contains("result: started");
    for (Path file : DurableFiles.list(volume)) {
      DurableFiles.deleteTree(file);
    }

    assertThat(start(kind)).contains("result: started");
  }

  @Test
  void programThatNeverCreatesAStoreRecordsItsVolumeToo() throws IOException {
    mountVolume();
    assertThat(start("library", "true")).contains("result: started");
    assertThat(start("library", "false")).contains("result: started");
    unmount();

    assertThat(start("library")).contains("which is not mounted");
  }

  @Test
  void programCanGiveUpItsVolume() throws IOException {
    mountVolume();
    assertThat(start("library")).contains("result: started");
    unmount();

    assertThat(start("library", "true")).contains("result: started");
    assertThat(start("library")).contains("result: started");
    assertThat(root.resolve("state/levee")).isEmptyDirectory();
  }

  @Test
  void bindMountFromTheSameFileSystemCounts() throws IOException {
    unmount();

    refusalNamesTheMount("installed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"installed", "library"})
  void onlyTheCurrentCopyStartsWhereTheVolumeWasWhateverItsFileTimes(String kind)
      throws IOException {
    mountVolume();
    assertThat(start(kind)).contains("result: started");
    Launcher.of("cp", "-r", volume.toString(), root.resolve("earlier").toString()).run();
    assertThat(start(kind)).contains("result: started");
    unmount();

    Launcher.of("cp", "-r", root.resolve("earlier") + "/.", volume.toString()).run();
    assertThat(start(kind)).contains("is outdated", "which is not mounted");

    DurableFiles.deleteTree(volume);
    Launcher.of("cp", "-r", root.resolve("disk").toString(), volume.toString()).run();
    Launcher.of("find", volume.toString(), "-exec", "touch", "-d", "2001-01-01", "{}", "+").run();
    assertThat(start(kind)).contains("result: started");
  }

  @Test
  void unrecordedStoreBeneathTheMountIsRefused() throws IOException {
    assertThat(start("embedded")).contains("result: started"); // once, without the disk
    mountVolume();
    assertThat(start("installed")).contains("result: started");
    unmount();

    assertThat(start("installed")).contains("is outdated", "which is not mounted");
  }

  @Test
  void storeBeneathTheMountIsRefusedButARestoreThereStarts() throws IOException {
    assertThat(start("installed")).contains("result: started");
    Launcher.of("cp", "-a", volume + "/.", root.resolve("disk").toString()).run();
    mountVolume();
    assertThat(start("installed")).contains("result: started");
    StoreBackup.create(
        volume.resolve("levee/store"), root.resolve("backup"), ProgressListener.NONE);
    unmount();

    assertThat(start("installed")).contains("is outdated", "which is not mounted");

    DurableFiles.deleteTree(volume.resolve("levee"));
    StoreBackup.restore(root.resolve("backup"), volume.resolve("levee"));
    assertThat(start("installed")).contains("result: started");
    assertThat(root.resolve("conf")).isEmptyDirectory();
  }
}
