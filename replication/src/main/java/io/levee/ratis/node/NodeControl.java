package io.levee.ratis.node;

import io.levee.ratis.control.Control;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.SnapshotReceiver;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.log.Command;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.Verification.Digest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Answers the control calls of other nodes and of admin commands. */
record NodeControl(
    NodeContext node,
    Supplier<NodeReport> reports,
    Supplier<Optional<Member>> members,
    Consumer<MemberList> offers)
    implements Control {

  @Override
  public NodeReport report() {
    return reports.get();
  }

  @Override
  public void transfer(UUID cluster, String nodeId, Duration timeout) {
    member(cluster).raft().transfer(nodeId, timeout, "an administrator has asked for it");
  }

  @Override
  public void setMembers(UUID cluster, List<Peer> expected, List<Peer> next, Duration timeout) {
    next.forEach(node.security()::requireAllowed);
    member(cluster).raft().setMembers(expected, Peer.distinct(next), timeout);
  }

  @Override
  public long startVerify(UUID cluster) {
    RaftNode raft = member(cluster).raft();
    return RaftNode.await(
        raft.submit(new Command.Verify(raft.term())),
        node.options().electionTimeout().multipliedBy(4));
  }

  @Override
  public long confirm(UUID cluster) {
    return member(cluster).raft().confirm(node.options().electionTimeout());
  }

  @Override
  public void keepLog(UUID cluster, String nodeId, long after) {
    member(cluster).holds().renew(nodeId, after);
  }

  @Override
  public void offerMembers(UUID cluster, byte[] members) {
    MemberList offered = MemberList.parse(members);
    if (offered.index() > member(cluster).raft().membersIndex()
        && offered.peers().contains(node.self())) {
      offered.peers().forEach(node.security()::requireAllowed);
      offers.accept(offered);
    }
  }

  @Override
  public Optional<Digest> digest(UUID cluster, long index) {
    return member(cluster).digests().at(index);
  }

  @Override
  public void snapshot(UUID cluster, SnapshotReceiver receiver) {
    member(cluster).snapshots().send(receiver);
  }

  private Member member(UUID cluster) {
    if (!report().identity().clusterId().equals(Optional.of(cluster))) {
      throw new ControlException("It does not belong to cluster " + cluster + ".");
    }
    return members.get().orElseThrow(() -> new ControlException("Its store is not open yet."));
  }
}
