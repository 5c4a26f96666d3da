package io.levee.monitor;

import static org.awaitility.Awaitility.await;

import io.levee.testkit.FullHeap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class SamplerTest {

  @Test
  void continuesAfterAFailureThatCannotBeReported() {
    AtomicBoolean full = new AtomicBoolean(true);
    List<String> problems = new CopyOnWriteArrayList<>();
    try (Sampler<Integer> sampler =
        new Sampler<>(
            "test",
            Duration.ofMillis(10),
            0,
            previous -> {
              if (full.getAndSet(false)) {
                throw new FullHeap.Indescribable();
              }
              return previous + 1;
            },
            problem -> problems.add(problem.getMessage()))) {
      await().until(() -> sampler.latest() > 0 && problems.size() == 1);
    }
  }
}
