package io.levee.activemq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Latency;
import io.levee.store.ScrubStatus;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreMetrics.Compactions;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.StoreStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StatisticsTextTest {

  private static final Volume NOTHING = new Volume(0, 0);

  private static StoreMetrics metrics(long commits) {
    return new StoreMetrics(
        new StoreStatus(0, 0, 0, 0, 0, 0, ""),
        0,
        NOTHING,
        NOTHING,
        new Latency(commits, commits * 2_000_000, 0, 0, 0, 0),
        Latency.NONE,
        Latency.NONE,
        0,
        Map.of(),
        List.of(),
        new Compactions(false, 0, 0, 0),
        0,
        ScrubStatus.NONE);
  }

  /** The broker goes on, and the store that was opened again has measured nothing yet. */
  @Test
  void aStoreThatWasOpenedAgainIsNotComparedWithTheOneBefore() {
    StatisticsText text = new StatisticsText(() -> 0);

    text.reset(metrics(1_000));
    assertThat(text.of(metrics(1_003))).contains("\"writeTime\":{\"count\":3,\"totalTime\":6,");
    assertThat(text.of(metrics(2))).contains("\"writeTime\":{\"count\":2,\"totalTime\":4,");
  }
}
