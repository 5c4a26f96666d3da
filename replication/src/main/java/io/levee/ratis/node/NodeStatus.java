package io.levee.ratis.node;

import io.levee.ratis.directory.Identity;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Puts a node's status together. Reads no file, so it also works while the disk hangs. */
final class NodeStatus {
  private static final String VERSION =
      Optional.ofNullable(NodeStatus.class.getPackage().getImplementationVersion())
          .orElse("unknown");

  /**
   * What the files of a node say while its Ratis is stopped.
   *
   * @param commitIndex also counts after the start, because Ratis learns its own only from a leader
   * @param lastEntry empty if the node may have lost entries
   * @param destroyedThrough as {@link StartCheck#destroyedThrough}
   */
  record Resting(
      long term,
      long commitIndex,
      long appliedIndex,
      Optional<EntryId> lastEntry,
      long destroyedThrough) {
    static final Resting UNKNOWN = new Resting(0, -1, -1, Optional.empty(), -1);

    static Resting of(StartCheck.RecoveryNeeded needed) {
      StartCheck files = needed.files;
      return new Resting(
          files.vote().term(),
          files.commitIndex(),
          files.appliedIndex(),
          files.last().filter(last -> needed.need != StartCheck.Need.EVERYTHING),
          files.destroyedThrough());
    }

    static Resting started(StartCheck files) {
      return new Resting(0, files.commitIndex(), -1, Optional.empty(), -1);
    }

    static Resting of(StartCheck files, EntryId applied) {
      return new Resting(
          files.vote().term(), -1, -1, Optional.of(files.last().orElse(applied)), -1);
    }
  }

  private NodeStatus() {}

  static ReplicaStatus of(
      NodeContext node,
      Identity identity,
      Optional<Member> running,
      Resting resting,
      ReplicaRole role,
      String detail,
      Optional<String> damage) {
    Optional<RaftNode> raft = running.map(Member::raft);
    long applied =
        running.map(each -> each.store().applied().index()).orElse(resting.appliedIndex());
    Optional<ScrubStatus> scrub = running.flatMap(Member::scrubber).map(Scrubber::status);
    Optional<RaftNode> leading = raft.filter(each -> each.readyTerm().isPresent());
    // A leader's lags refer to Ratis's own index, and its log may have been cut since the start.
    long proven = leading.isPresent() ? -1 : resting.commitIndex();
    return new ReplicaStatus(
        node.self().id(),
        identity.clusterId().map(UUID::toString),
        role,
        raft.map(RaftNode::term).orElse(resting.term()),
        raft.flatMap(RaftNode::leaderId),
        Math.max(Math.max(applied, proven), raft.map(RaftNode::commitIndex).orElse(-1L)),
        applied,
        raft.map(RaftNode::members).orElse(List.of()),
        // Before its first commit, a leader's lags refer to a lower index than the one above.
        leading.map(RaftNode::followerLag).orElse(Map.of()),
        running.map(each -> each.purger().logBytes()).orElse(0L),
        detail,
        scrub,
        Optional.of(
            new ReplicaHealth(
                VERSION,
                ReplicationFormat.CURRENT,
                raft.map(RaftNode::oldestCommitAge).orElse(Duration.ZERO),
                running.map(Member::diskStall).orElse(Duration.ZERO),
                damage,
                node.security().certificateExpiry(),
                scrub.flatMap(ScrubStatus::lastPassEnd))));
  }
}
