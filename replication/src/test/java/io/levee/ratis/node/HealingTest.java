package io.levee.ratis.node;

import static io.levee.ratis.Queues.blocks;
import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.send;
import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.ratis.TestReplicas;
import io.levee.ratis.TestReplicas.Leader;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.directory.FileTrees;
import io.levee.store.Destination;
import io.levee.store.StoreException;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One ageing cluster, in which one disk at a time fails. No case uses an admin command to heal. */
@Timeout(300)
@Tag("slow")
class HealingTest {
  private static final List<String> sent = new ArrayList<>();
  @AutoClose private static TestReplicas cluster;

  @TempDir Path scratch;
  private Leader leader;
  private String victim;
  private NodeFiles files;

  interface Damage {
    void to(NodeFiles files) throws IOException;
  }

  @BeforeAll
  static void formCluster(@TempDir Path directory) {
    cluster =
        new TestReplicas(directory, "a", "b", "c")
            .withReplicaOptions(HealingTest::options)
            .startAll();
  }

  private static ReplicaOptions options(ReplicaOptions defaults) {
    return defaults.withRejoinEmpty(true).withLogRetentionBytes(1 << 20);
  }

  @BeforeEach
  void chooseAFollower() throws IOException {
    cluster.startAll().awaitCaughtUp();
    leader = cluster.awaitLeader();
    victim = cluster.others(leader.id()).get(0);
    files = new NodeFiles(cluster.directory(victim));
    FileTrees.delete(setAside());
    commit();
  }

  @AfterEach
  void nothingIsLost() {
    cluster.withReplicaOptions(HealingTest::options);
    cluster.awaitHealthy();
    assertThat(bodies(cluster.awaitLeader().store(), "orders")).isEqualTo(sent);
    cluster.assertEqualStores();
  }

  static Stream<Named<Damage>> lossesThatNeedACopy() {
    return Stream.of(
        Named.of("a changed term", files -> files.flip("raft", "\nterm=")),
        Named.of("an empty vote", files -> Files.write(files.file("raft-meta"), new byte[0])),
        Named.of("a damaged state", files -> NodeFiles.flip(files.file("levee.state"), 20)),
        Named.of("no Raft files", files -> FileTrees.delete(files.root().resolve("raft"))),
        Named.of("no open segment", files -> Files.delete(files.openSegment())),
        Named.of("no store", files -> FileTrees.delete(files.root().resolve("store"))),
        Named.of(
            "a damaged manifest",
            files -> NodeFiles.flip(files.matching("MANIFEST-.*").get(0), 12)));
  }

  @ParameterizedTest
  @MethodSource("lossesThatNeedACopy")
  void aNodeSetsItsFilesAsideAndCopiesTheStore(Damage damage) throws IOException {
    cluster.stop(victim);
    damage.to(files);
    Files.createFile(Files.createDirectory(setAside()).resolve("earlier set"));

    cluster.start(victim);

    cluster.awaitHealthy();
    assertThat(setAside()).isNotEmptyDirectory().isDirectoryNotContaining("glob:**earlier set");
  }

  static Stream<Named<Damage>> lossesThatTheNodeRepairs() {
    return Stream.of(
        Named.of("a changed address", files -> flipAll(files, "raft-meta.conf", "127.0.0.1:")),
        Named.of(
            "an empty member list",
            files -> Files.write(files.file("raft-meta.conf"), new byte[0])),
        Named.of("a changed identity", files -> flipAll(files, "replica.properties", "node=")),
        Named.of("no identity", files -> Files.delete(files.file("replica.properties"))));
  }

  private static void flipAll(NodeFiles files, String name, String before) throws IOException {
    String content = Files.readString(files.file(name), StandardCharsets.ISO_8859_1);
    NodeFiles.flip(files.file(name), content.indexOf(before) + (long) before.length());
  }

  @ParameterizedTest
  @MethodSource("lossesThatTheNodeRepairs")
  void aNodeRestoresAFileFromItsChecksummedCopy(Damage damage) throws IOException {
    cluster.stop(victim);
    String identity = Files.readString(files.file("replica.properties"));
    damage.to(files);

    ReplicaStatus started = cluster.start(victim).status();

    assertThat(started.members()).isEqualTo(cluster.peers());
    assertThat(files.file("replica.properties")).hasContent(identity);
    assertThat(setAside()).doesNotExist();
  }

  @Test
  void aDamagedSegmentThatTheStoreHasAppliedIsDropped() throws IOException {
    fillSegments(3);
    commit();
    cluster.stop(victim);
    Path closed = files.matching("log_\\d.*").get(0);
    NodeFiles.flip(closed, Files.size(closed) / 2);

    assertThat(cluster.start(victim).status().health().orElseThrow().damage()).isEmpty();

    assertThat(closed).doesNotExist();
    assertThat(setAside()).doesNotExist();
  }

  @Test
  void aLeaderThatCannotReadItsLogDoesNotBlockAFollower() throws IOException {
    // Ratis itself offers a snapshot, but only a follower without a recent one takes it.
    cluster.stop(victim);
    Files.delete(files.file("raft-meta"));
    cluster.start(victim);
    cluster.awaitHealthy();
    cluster.stop(victim);
    send(leader.store(), "missed", "the victim needs this entry");
    fillSegments(4);
    // A follower evicts its older segments from Ratis's cache, so as the leader it must read them.
    String damaged = cluster.others(leader.id()).get(0);
    cluster.awaitCaughtUp();
    Path segment =
        new NodeFiles(cluster.directory(damaged)).flip("raft", "the victim needs this entry");
    leader = cluster.transferTo(damaged);

    cluster.start(victim);

    cluster.awaitStatus(damaged, own -> !Files.exists(segment));
  }

  @Test
  void anEmptyDiskRejoinsWithTheSetting() throws IOException {
    cluster.stop(victim);
    cluster.wipe(victim);

    cluster.start(victim);

    cluster.awaitHealthy();
    assertThat(Files.readString(files.file("raft-meta"))).doesNotContain("term=0");
  }

  @Test
  void aNodeThatIsKilledRightAfterACopyNeedsNoPeer() throws IOException {
    cluster.stop(victim);
    Files.delete(files.file("raft-meta"));
    cluster.start(victim);
    cluster.awaitHealthy();
    Path killed = files.saveRunningRaft(scratch.resolve("raft"));
    cluster.stop(victim);
    files.restore("raft", killed);

    assertThat(cluster.start(victim).status().role()).isNotEqualTo(ReplicaRole.INSTALLING);
  }

  @Test
  void aRolledBackDiskIsNoticedBeforeRatisStarts() throws IOException {
    cluster.stop(victim);
    Path old = files.save("", scratch.resolve("old"));
    cluster.start(victim);
    commit();
    cluster.awaitStatus(leader.id(), own -> own.followerLag().getOrDefault(victim, -1L) == 0);
    cluster.stop(victim);
    files.restore("", old);

    cluster.start(victim);

    cluster.awaitHealthy();
    assertThat(setAside().resolve("store")).isNotEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderThatReadsDamageHandsOver(boolean watchdogIsLate) throws Exception {
    String damaged = leader.id();
    // After a restart the store reads its messages from disk.
    cluster.restart(damaged);
    leader = cluster.transferTo(damaged);
    long term = cluster.node(damaged).status().term();
    if (watchdogIsLate) {
      new NodeInternals(cluster.node(damaged)).stopWatchdog();
    }
    new NodeFiles(cluster.directory(damaged)).flip("store", sent.getLast());

    assertCode(StoreException.Code.TAKEN_OVER, () -> bodies(leader.store(), "orders"));

    awaitLeaderOtherThan(damaged, term);
    assertThat(bodies(cluster.awaitLeader().store(), "orders")).isEqualTo(sent);
    cluster.awaitHealthy();
    assertThat(cluster.directory(damaged).resolve("damaged/store")).isNotEmptyDirectory();
  }

  @Test
  void aLeaderThatCannotApplyStepsDown() throws InterruptedException {
    String stuck = leader.id();
    cluster.withReplicaOptions(own -> options(own).withStallTimeout(Duration.ofSeconds(4)));
    cluster.restart(stuck);
    leader = cluster.transferTo(stuck);
    long term = cluster.node(stuck).status().term();

    new NodeInternals(cluster.node(stuck))
        .whileStalled(() -> {
          assertThatThrownBy(leader.leadership()::confirm).hasMessageContaining("4000 ms");
          cluster.awaitStatus(stuck, own -> own.health().orElseThrow().isStalled());
          RaftNode next = awaitLeaderOtherThan(stuck, term);
          // The stuck node can win an election, and must then give way again.
          long nextTerm = next.term();
          await()
              .atMost(TestReplicas.LIMIT)
              .dontCatchUncaughtExceptions()
              .ignoreException(ControlException.class)
              .until(() -> {
                if (next.term() == nextTerm) {
                  next.transfer(stuck, Duration.ofSeconds(5), "the test asks for it");
                }
                return next.term() > nextTerm;
              });
          return awaitLeaderOtherThan(stuck, nextTerm);
        });
    cluster.withReplicaOptions(HealingTest::options).restart(stuck);
  }

  @Test
  void aLeaderThatCannotApplyTheLogHandsOver() throws Exception {
    String damaged = leader.id();
    long term = cluster.node(damaged).status().term();
    NodeInternals node = new NodeInternals(cluster.node(damaged));
    node.stopWatchdog();

    node.failToApply();

    awaitLeaderOtherThan(damaged, term);
    cluster.awaitHealthy();
    assertThat(cluster.directory(damaged).resolve("damaged/store")).isNotEmptyDirectory();
  }

  private static RaftNode awaitLeaderOtherThan(String stuck, long afterTerm) {
    return await()
        .atMost(TestReplicas.LIMIT)
        .dontCatchUncaughtExceptions()
        .until(
            () ->
                cluster.others(stuck).stream()
                    .map(id -> new NodeInternals(cluster.node(id)).raft())
                    .filter(raft -> raft.readyTerm().orElse(-1) > afterTerm)
                    .findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void aThrottledCopyFinishesAlthoughTheLogTurnsOverMeanwhile() throws IOException {
    blocks(leader.store(), "backlog", 32).commit();
    cluster.awaitCaughtUp();
    cluster.stop(victim);
    FileTrees.delete(files.root().resolve("store"));
    cluster.withReplicaOptions(own -> options(own).withCopyBytesPerSecond(1 << 20));
    cluster.start(victim);
    cluster.awaitStatus(victim, own -> own.detail().startsWith("Copying"));

    // The copy takes 4 s or more, and each round writes half the retention.
    cluster.awaitStatus(
        victim,
        own -> {
          if (own.role() == ReplicaRole.INSTALLING) {
            fillSegments(4);
          }
          return own.role() != ReplicaRole.INSTALLING;
        });
    Object copy = Files.getAttribute(files.root().resolve("store"), "fileKey");

    cluster.awaitHealthy();
    assertThat(Files.getAttribute(files.root().resolve("store"), "fileKey")).isEqualTo(copy);
    cluster.awaitLeader().store().remove(Destination.queue("backlog"));
  }

  @Test
  void aVoteThatCannotBeWrittenStopsTheNodeAndKeepsTheOldOne() throws IOException {
    Path vote = files.file("raft-meta");
    String before = Files.readString(vote);
    Path obstacle = Files.createDirectory(vote.resolveSibling("raft-meta.new"));
    String third =
        cluster.others(victim).stream()
            .filter(id -> !id.equals(leader.id()))
            .findAny()
            .orElseThrow();

    new NodeInternals(cluster.node(leader.id())).transferTo(third);

    assertThat(cluster.awaitStatus(victim, own -> own.role() == ReplicaRole.FAILED).detail())
        .contains("cannot write its vote");
    assertThat(vote).hasContent(before);
    Files.delete(obstacle);
    cluster.restart(victim);
  }

  /** Each block takes a segment. */
  private void fillSegments(int blocks) {
    for (int i = 0; i < blocks; i++) {
      blocks(leader.store(), "filler", 1).commit();
    }
    leader.store().remove(Destination.queue("filler"));
  }

  private void commit() {
    String body = "order " + sent.size() + " " + "payload ".repeat(100);
    send(leader.store(), "orders", body);
    sent.add(body);
    cluster.awaitCaughtUp();
  }

  private Path setAside() {
    return files.root().resolve("damaged");
  }
}
