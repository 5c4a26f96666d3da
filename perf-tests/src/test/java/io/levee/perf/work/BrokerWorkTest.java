package io.levee.perf.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.perf.result.Setting;
import java.nio.file.Path;
import java.util.Map;
import org.apache.activemq.broker.BrokerRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the kinds of work count as operations, through a real broker. */
@Tag("slow")
@Tag("harnesses")
class BrokerWorkTest {

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aFanOutCountsSendsAndWaitsForEveryCopy(long composite) throws Exception {
    Setting setting =
        new Setting(Map.of("threads", 2L, "messages", 6L, "queues", 10L, "composite", composite));
    try (FanOuts work = new FanOuts("memory", directory, setting)) {
      work.prepare();

      assertThat(work.turn(0).operations()).isEqualTo(6);
      assertThat(work.received()).isEqualTo(60);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"levee", "kahadb", "bare-journal"})
  void aLimitedFillStartsEachRoundWithFreeMemory(String peer) throws Exception {
    Setting setting = new Setting(Map.of("threads", 2L, "consumers", 0L, "backlogAtMost", 6L));
    try (Sends work = new Sends(peer, directory, setting)) {
      work.prepare();
      for (int round = 0; round < 2; round++) {
        assertThat(work.turn(3_600).operations()).isEqualTo(6);
        assertThat(work.broker().status().queueSizes()).isEqualTo(Map.of("orders.0", 6L));
        work.ready();
        assertThat(BrokerRegistry.getInstance().lookup(peer).getSystemUsage().getMemoryUsage())
            .returns(0L, memory -> memory.getUsage());
      }
    }
  }

  @Test
  void everyDurableSubscriberReceivesFromEveryProducer() throws Exception {
    Setting setting = new Setting(Map.of("threads", 4L, "messages", 12L, "subscribers", 3L));
    try (DurableTopicSends work = new DurableTopicSends("memory", directory, setting)) {
      work.prepare();

      assertThat(work.turn(0).operations()).isEqualTo(12);
      assertThat(work.received()).isEqualTo(36);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"levee", "kahadb"})
  void theTimeToDeliveryIncludesTheSchedulersDelay(String peer) throws Exception {
    Setting setting =
        new Setting(
            Map.of(
                "threads",
                1L,
                "messages",
                6L,
                "queues",
                3L,
                "consumers",
                2L,
                "dedicated",
                1L,
                "delayMillis",
                300L,
                "perSecond",
                100L));
    try (Sends work = new Sends(peer, directory, setting)) {
      work.prepare();

      assertThat(work.turn(0).figures().get("delivery_p50_ms")).isGreaterThan(290);
      assertThat(work.received()).isEqualTo(6);
    }
  }

  @Test
  void aPlanWithBothLimitsEndsAtTheFirst() {
    Plan plan = Plan.seconds(1).atMost(100);

    assertThat(plan.isOver(0, 99)).isFalse();
    assertThat(plan.isOver(0, 100)).isTrue();
    assertThat(plan.isOver(1_000_000_000, 1)).isTrue();
    assertThat(Plan.messages(100).isOver(1_000_000_000, 1)).isFalse();
  }

  @Test
  void unusablePeersAndSettingsAreRejected() {
    assertRejected("fan-outs", "artemis", Map.of("queues", 10L), "remove the peer 'artemis'");
    assertRejected("fan-outs", "levee", Map.of("queues", 0L), "queues=0");
    assertRejected("fan-outs", "levee", Map.of("queues", 1L, "composite", 2L), "composite=2");
  }

  private void assertRejected(String work, String peer, Map<String, Long> setting, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Works.open(work, peer, directory, new Setting(setting)))
        .withMessageContaining(message);
  }
}
