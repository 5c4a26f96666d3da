package io.levee.ratis.node;

import static io.levee.ratis.TestReplicas.LIMIT;
import static io.levee.ratis.TestReplicas.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.ratis.TestReplicas;
import io.levee.ratis.log.Command;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@link ReplicatedEngine} needs from Ratis to keep batches in order. */
@Timeout(300)
final class SubmitOrderTest {

  /** Of a term that is over, so it only takes up room. */
  private static final Command LARGE =
      Command.Part.of(0, ByteBuffer.allocate(Command.MAX_PART_BYTES), 0);

  @Test
  void aCommandIsAppendedOrRefusedWhenSubmitReturns(@TempDir Path directory) throws Exception {
    try (TestReplicas cluster = new TestReplicas(directory, "a").startAll()) {
      cluster.awaitStatus("a", status -> status.appliedIndex() >= 0);
      NodeInternals node = new NodeInternals(cluster.node("a"));
      RaftNode raft = node.raft();
      eventually().until(raft::readyTerm, term -> term.isPresent());
      long term = raft.term();

      List<CompletableFuture<Long>> accepted = node.whileStalled(() -> submitUntilRefused(raft));

      assertThat(accepted).isNotEmpty();
      eventually().until(() -> accepted.stream().allMatch(CompletableFuture::isDone));
      // A refusal does not end the term, so it does not keep later commands from committing.
      assertThat(raft.submit(new Command.Probe(term))).succeedsWithin(LIMIT);
    }
  }

  private static List<CompletableFuture<Long>> submitUntilRefused(RaftNode raft) {
    List<CompletableFuture<Long>> accepted = new ArrayList<>();
    while (true) {
      long next = raft.log().getNextIndex();
      CompletableFuture<Long> reply = raft.submit(LARGE);
      boolean refused = reply.isCompletedExceptionally();
      assertThat(raft.log().getNextIndex()).isEqualTo(refused ? next : next + 1);
      if (refused) {
        return accepted;
      }
      accepted.add(reply);
    }
  }
}
