package io.levee.ratis.node;

import static io.levee.ratis.TestReplicas.LIMIT;
import static io.levee.ratis.TestReplicas.eventually;
import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.engine.WritePipeline;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.ReplicationFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader of three real nodes is deposed with two batches in flight. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class DeposedPipelineTest {

  private TestReplicas cluster;

  @Test
  void theSurvivorsAgreeOnAPrefixAndContinue(@TempDir Path directory) throws IOException {
    CompletableFuture<Void> resume = new CompletableFuture<>();
    cluster = new TestReplicas(directory, "a", "b", "c");
    try {
      cluster.startAll();
      String leader = awaitLeaderAmong(List.of("a", "b", "c"));
      List<String> survivors = cluster.others(leader);
      RaftNode raft = node(leader).raft();
      WritePipeline pipeline = lead(leader);
      begin(pipeline, "~0").confirm();
      awaitAppliedOn(survivors, raft.commitIndex());
      for (String id : survivors) {
        FollowerAppends.chain(node(id).raft().division())
            .updateAndGet(last -> last.thenCompose(done -> resume));
      }

      List<PendingWrite> inFlight = List.of(begin(pipeline, "~1"), begin(pipeline, "~2"));
      assertThat(raft.lastEntry().index()).isGreaterThanOrEqualTo(raft.commitIndex() + 2);
      eventually().until(() -> raft.unconfirmed(LIMIT).isPresent());
      raft.stepDown(LIMIT);

      for (PendingWrite write : inFlight) {
        assertCode(EngineException.Code.TAKEN_OVER, write::confirm);
      }
      resume.complete(null);
      cluster.stop(leader);
      callElection(survivors.get(1), survivors.get(0), leader);
      String successor = awaitLeaderAmong(survivors);
      begin(lead(successor), "~next").confirm();
      awaitAppliedOn(survivors, node(successor).raft().commitIndex());
      assertThat(keys(survivors.get(0)))
          .isEqualTo(keys(survivors.get(1)))
          .isIn("~0 ~next", "~0 ~1 ~next", "~0 ~1 ~2 ~next");
    } finally {
      resume.complete(null);
      cluster.close();
    }
  }

  private NodeInternals node(String id) {
    return new NodeInternals(cluster.node(id));
  }

  private String awaitLeaderAmong(List<String> ids) {
    ids.forEach(id -> cluster.awaitStatus(id, status -> status.appliedIndex() >= 0));
    return eventually()
        .until(
            () -> ids.stream().filter(id -> node(id).raft().readyTerm().isPresent()).findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  private WritePipeline lead(String id) {
    RaftNode raft = node(id).raft();
    TermLease lease = new TermLease(raft::submit, id, raft.readyTerm().orElseThrow());
    lease.commit(new Command.Barrier(lease.term()));
    return new ReplicatedEngine(
            node(id).engine(), lease, () -> Long.MAX_VALUE, () -> ReplicationFormat.CURRENT)
        .pipeline()
        .orElseThrow();
  }

  /** Only saves the election timeout. If it has no effect, the timeout starts one. */
  private void callElection(String sender, String id, String formerLeader) throws IOException {
    RaftNode raft = node(id).raft();
    RaftServer.Division division = raft.division();
    node(sender)
        .raft()
        .division()
        .getRaftServer()
        .getServerRpc()
        .startLeaderElection(
            StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(
                    RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(formerLeader))
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(
                            ProtoUtils.toRaftGroupIdProtoBuilder(division.getGroup().getGroupId())))
                .setLeaderLastEntry(TermIndex.valueOf(raft.term(), 0).toProto())
                .build());
  }

  private void awaitAppliedOn(List<String> ids, long index) {
    ids.forEach(id -> cluster.awaitStatus(id, status -> status.appliedIndex() >= index));
  }

  private static PendingWrite begin(WritePipeline pipeline, String key) {
    Batch batch = new Batch();
    batch.put(key.getBytes(US_ASCII), new byte[] {1});
    return pipeline.begin(batch, Durability.SYNC);
  }

  private String keys(String id) {
    List<String> keys = new ArrayList<>();
    node(id)
        .engine()
        .scan(
            KeyRange.prefix("~".getBytes(US_ASCII)),
            (key, value) -> keys.add(new String(key, US_ASCII)));
    return String.join(" ", keys);
  }
}
