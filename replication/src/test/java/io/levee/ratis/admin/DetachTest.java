package io.levee.ratis.admin;

import static io.levee.ratis.admin.Orders.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Cluster;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.directory.FileTrees;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.RaftLogScan;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import io.levee.store.MessageStore;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test gets a copy of a node whose store has lost its unsynced writes, as in a power cut. */
@Tag("slow")
final class DetachTest {

  private static final List<String> ALL = List.of("applied", "small", "split", "last");

  @TempDir private static Path root;
  private static TestReplicas cluster;
  private static UUID clusterId;

  private Path node;

  @BeforeAll
  static void createTheNode() throws IOException {
    cluster =
        new TestReplicas(root, "a")
            .withReplicaOptions(options -> options.withLogRetentionBytes(8 << 20));
    Path store = cluster.directory("a").resolve("store");
    Orders.send(cluster.startAll(), "applied");
    clusterId = UUID.fromString(cluster.node("a").status().clusterId().orElseThrow());
    cluster.stop("a");
    copy(store, root.resolve("old store"));

    Orders.send(cluster.startAll(), "small");
    Orders.send(cluster.awaitLeader().leadership().store(), "split", 3 << 20);
    Orders.send(cluster, "last");
    cluster.stop("a");
    Files.move(store, root.resolve("new store"));
    Files.move(root.resolve("old store"), store);
    Files.move(cluster.directory("a"), root.resolve("original"));
  }

  @BeforeEach
  void copyTheNode() throws IOException {
    node = cluster.directory("a");
    FileTrees.delete(node);
    copy(root.resolve("original"), node);
    try (MessageStore store =
        LevelDbMessageStore.openReadOnly(node.resolve("store"), StoreOptions.DEFAULT)) {
      assertThat(Orders.headers(store)).containsExactly("applied");
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theTailIsAppliedAndTheStoreCanSeedANewCluster() throws IOException {
    assertThat(detach()).isGreaterThanOrEqualTo(6);

    assertSingleStore();
    assertFails(Code.DIRECTORY_UNUSABLE, this::detach, "not a node's directory");
    assertThat(Orders.headers(cluster.startAll())).isEqualTo(ALL);
    assertThat(cluster.node("a").status().clusterId())
        .isPresent()
        .isNotEqualTo(Optional.of(clusterId.toString()));
    assertFails(Code.DIRECTORY_LOCKED, this::detach, node.toRealPath().toString());
  }

  @Test
  void afterACrashWhileApplyingTheNodeCannotRejoinAndARepeatFinishes() throws IOException {
    RaftFiles files = raftFiles();
    files.unformat();
    try (Engine engine = openEngine()) {
      ReplicaStore store = ReplicaStore.of(engine).orElseThrow();
      long end = RaftLogScan.of(files.segments()).lastIndex();
      RaftLogScan.of(
          files.segments(),
          entry -> {
            if (entry.getIndex() < end - 2) { // stops inside the split batch
              Detach.apply(store, entry);
            }
          });
    }

    assertFails(Code.CLUSTER_CONFIGURATION, () -> cluster.start("a"), "unusable");
    detach();

    assertSingleStore();
  }

  @Test
  void afterACrashWhileDeletingARepeatFinishes() throws IOException {
    detach();
    Files.copy(root.resolve("original/replica.properties"), node.resolve("replica.properties"));
    copy(root.resolve("original/raft"), node.resolve("raft"));
    Files.delete(raftFiles().segments().get(0).file());

    assertThat(Cluster.detach(node.resolve("store"), StoreOptions.DEFAULT)).isZero();

    assertSingleStore();
  }

  @Test
  void anInterruptedInstallIsFinishedFirst() throws IOException {
    try (ReplicaDirectory directory = ReplicaDirectory.lock(node)) {
      Path received = directory.beginInstall();
      Files.delete(received); // the copy creates it
      copy(root.resolve("new store"), received);
      try (Engine engine =
          LevelDbEngine.openExisting(received, StoreOptions.DEFAULT.engineOptions()).engine()) {
        ReplicaStore store = ReplicaStore.of(engine).orElseThrow();
        store.takeSnapshot(store.applied());
      }
      // As a node of replication format 1 leaves it.
      Files.createFile(received.resolveSibling("configuration"));
      RaftFiles files = directory.raftFiles(clusterId);
      Path state = files.segments().getFirst().file().resolveSibling(RaftFiles.STATE);
      Files.delete(state);
      Files.writeString(
          state.resolveSibling(RaftFiles.VOTE),
          "term=%d\nvotedFor=a\n".formatted(files.readVote().orElseThrow().term()));
      directory.commitInstall(false);
    }
    FileTrees.delete(node.resolve("store"));

    assertThat(detach()).isZero();

    assertSingleStore();
  }

  @Test
  void aDamagedOrIncompleteLogIsRefusedAndNothingChanges() throws IOException {
    List<RaftFiles.Segment> segments = raftFiles().segments();
    Path middle = segments.get(1).file();
    byte[] bytes = Files.readAllBytes(middle);
    bytes[bytes.length / 2] ^= 1;
    Files.write(middle, bytes);
    assertRefusedUnchanged("Raft log is damaged");

    Files.delete(middle);
    assertRefusedUnchanged("are missing");

    for (RaftFiles.Segment segment : segments.subList(2, segments.size())) {
      Files.delete(segment.file());
    }
    assertRefusedUnchanged("ends too early");

    FileTrees.delete(node.resolve("raft"));
    assertRefusedUnchanged("Raft log is missing");
  }

  @Test
  void garbageAfterTheLastEntryOfACleanStopIsIgnored() throws IOException {
    appendToLog(3, 1, 2, 3, 9, 9, 9, 9);

    detach();

    assertSingleStore();
  }

  @Test
  void afterACrashATornLastEntryIsDroppedOnlyIfTheLossIsAccepted() throws IOException {
    forgetTheCleanStop();
    appendToLog(30, 1, 2, 3);

    assertNeedsAcceptance("unreadable after entry");
  }

  @Test
  void afterACrashAWrongChecksumStopsTheOnlyMemberUntilItIsDetached() throws IOException {
    forgetTheCleanStop();
    appendToLog(3, 1, 2, 3, 9, 9, 9, 9);

    assertFails(Code.CLUSTER_CONFIGURATION, () -> cluster.start("a"), "levee cluster detach");

    assertNeedsAcceptance("unreadable after entry");
  }

  @Test
  void withoutItsStateANodeCannotShowThatItsLogIsWhole() throws IOException {
    Files.write(
        raftFiles().segments().getFirst().file().resolveSibling(RaftFiles.STATE), new byte[9]);

    assertNeedsAcceptance("levee.state is unreadable");
  }

  @Test
  void aLostStateIsNoBetterThanAnUnreadableOne() throws IOException {
    Files.delete(raftFiles().segments().getFirst().file().resolveSibling(RaftFiles.STATE));

    assertNeedsAcceptance("levee.state is missing");
  }

  private void assertNeedsAcceptance(String reason) throws IOException {
    Map<Path, Integer> before = contents();
    assertFails(Code.DIRECTORY_UNUSABLE, this::detach, reason, "another node", "--accept-loss");
    assertThat(contents()).isEqualTo(before);

    List<String> losses = new ArrayList<>();
    Cluster.detach(node, StoreOptions.DEFAULT, losses::add);

    assertThat(losses).singleElement().asString().contains(reason);
    assertSingleStore();
  }

  private void forgetTheCleanStop() throws IOException {
    raftFiles().writeState(raftFiles().readState().orElseThrow().runningFrom(EntryId.NONE));
  }

  private void appendToLog(int... bytes) throws IOException {
    List<RaftFiles.Segment> segments = raftFiles().segments();
    Path open = segments.getLast().file();
    try (OutputStream out = Files.newOutputStream(open, StandardOpenOption.APPEND)) {
      for (int each : bytes) {
        out.write(each);
      }
    }
  }

  @Test
  void aNodeWhoseClusterNeverFormedGetsItsStoreBack(@TempDir Path elsewhere) throws IOException {
    detach();
    try (TestReplicas never = new TestReplicas(elsewhere, "seed", "empty", "absent")) {
      node = Files.move(node, never.directory("seed"));
      for (String id : List.of("seed", "empty")) {
        never.start(id);
        never.stop(id);
        assertThat(Cluster.detach(never.directory(id), StoreOptions.DEFAULT)).isZero();
        assertThat(never.directory(id).resolve("replica.properties")).doesNotExist();
      }
    }

    assertSingleStore();
  }

  @Test
  void anotherDirectoryIsRefusedAndNotCreated(@TempDir Path empty) {
    for (Path path : List.of(empty, empty.resolve("missing"))) {
      assertFails(
          Code.DIRECTORY_UNUSABLE,
          () -> Cluster.detach(path, StoreOptions.DEFAULT),
          "not a node's directory");
    }
    assertThat(empty).isEmptyDirectory();
  }

  private long detach() {
    return Cluster.detach(node, StoreOptions.DEFAULT);
  }

  private RaftFiles raftFiles() throws IOException {
    try (ReplicaDirectory directory = ReplicaDirectory.lock(node)) {
      return directory.raftFiles(clusterId);
    }
  }

  private Engine openEngine() {
    return LevelDbEngine.openExisting(node.resolve("store"), StoreOptions.DEFAULT.engineOptions())
        .engine();
  }

  private void assertSingleStore() throws IOException {
    try (Stream<Path> files = Files.list(node)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .containsOnly("store", "levee.lock");
    }
    try (MessageStore store =
        LevelDbMessageStore.open(node.resolve("store"), StoreOptions.DEFAULT)) {
      assertThat(Orders.headers(store)).isEqualTo(ALL);
    }
    try (Engine engine = openEngine()) {
      assertThat(StoreCheck.faults(engine)).isEmpty();
    }
  }

  private void assertRefusedUnchanged(String words) throws IOException {
    Map<Path, Integer> before = contents();
    assertFails(Code.DIRECTORY_UNUSABLE, this::detach, words, "levee repair");
    assertThat(contents()).isEqualTo(before);
  }

  /** A hash of every file but those of the lock and the epoch. */
  private Map<Path, Integer> contents() throws IOException {
    Map<Path, Integer> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(node)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.getFileName().toString().matches("levee\\.(lock|epoch.*)")) {
          contents.put(file, Arrays.hashCode(Files.readAllBytes(file)));
        }
      }
    }
    return contents;
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), LinkOption.NOFOLLOW_LINKS);
      }
    }
  }
}
