package io.levee.ratis.node;

import static io.levee.ratis.TestReplicas.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.ratis.TestReplicas;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
final class LogCacheEvictionTest {

  @Test
  void theEvictionThreadEndsBeforeTheLogTakesItsLockToClose(@TempDir Path directory) {
    try (TestReplicas cluster = new TestReplicas(directory, "evicting").startAll()) {
      // No store is opened, because its writes would wait for the lock too.
      cluster.awaitStatus("evicting", status -> status.appliedIndex() >= 0);
      RaftLogBase log = (RaftLogBase) new NodeInternals(cluster.node("evicting")).raft().log();
      Set<Thread> threads = Thread.getAllStackTraces().keySet();
      Thread eviction =
          threads.stream()
              .filter(thread -> thread.getName().matches("evicting@.*cacheEviction.*"))
              .findAny()
              .orElseThrow();

      CompletableFuture<Void> stopped;
      AutoCloseableLock blocksClose = log.readLock();
      try (blocksClose) {
        stopped = CompletableFuture.runAsync(() -> cluster.stop("evicting"));
        await().atMost(LIMIT).until(LogCacheEvictionTest::aLogIsClosing);
        assertThat(eviction.isAlive()).isFalse();
      }
      assertThat(stopped).succeedsWithin(LIMIT);
    }
  }

  private static boolean aLogIsClosing() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame ->
            frame.getClassName().equals(SegmentedRaftLog.class.getName())
                && frame.getMethodName().equals("close"));
  }
}
