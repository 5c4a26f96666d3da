package io.levee.leveldb.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.heap.HeapReserve;
import io.levee.leveldb.topic.StoredTopic.AppendFuture;
import io.levee.store.Receipt;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.FullHeap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class AppendFutureTest {

  @Test
  void appendFailsEvenIfTheHeapFillsRightAfterItsCommitFailed() throws Exception {
    try (ForkedJvm jvm = ForkedJvm.start(List.of("-Xmx16m", "-XX:+UseG1GC"), Program.class)) {
      assertThat(jvm.awaitLine("failed=")).isEqualTo("true");
    }
  }

  static final class Program {
    public static void main(String[] args) throws InterruptedException {
      HeapReserve.releaseAndPause(); // the reserve is spent
      CompletableFuture<Receipt> commit = new CompletableFuture<>();
      AppendFuture append = new AppendFuture(commit, null);
      FullHeap.fail(commit, new IllegalStateException());
      System.out.println("failed=" + append.isCompletedExceptionally());
    }
  }
}
