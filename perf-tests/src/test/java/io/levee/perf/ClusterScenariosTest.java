package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.levee.perf.FailoverScenario.Round;
import io.levee.perf.work.Done;
import io.levee.perf.work.GapProbe.Gap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The arithmetic and the options of {@code failover} and {@code replication}; starts no broker. */
@Tag("slow")
@Tag("harnesses")
class ClusterScenariosTest {

  private static final Instant KILL = Instant.parse("2026-01-01T00:00:00Z");

  private final FailoverScenario scenario = new FailoverScenario();

  @Test
  void theLastTakeoverInALogSplitsTheGap() throws IOException {
    TakeoverLog log =
        TakeoverLog.parse(
            List.of(
                "2025-12-31T23:00:00.000Z [main] INFO x - Node b leads. Opening the store.",
                "00:59:58 [campaign] start",
                "2026-01-01T01:00:01.500+01:00 [main] INFO x - Node b leads. Opening the store.",
                "2026-01-01T00:00:01.750Z [main] INFO x - The store in /b is open, 9 bytes on disk",
                "2026-01-01T00:00:02.250Z [main] INFO x - Listening for connections at: tcp://b"));

    assertThat(log.split(KILL, KILL.plusSeconds(5)))
        .isEqualTo(new TakeoverLog.Phases(1.5, 0.25, 0.5, 2.75));
  }

  @Test
  void aLogWithoutATakeoverIsAnError() {
    assertThatIOException()
        .isThrownBy(() -> TakeoverLog.parse(List.of("00:59:58 [campaign] start")))
        .withMessageContaining("Opening the store");
  }

  @Test
  void theLimitAppliesToTheMedianGapOfTheStockClient() {
    scenario.report("a_", gaps(2, 6, 10));
    assertThat(scenario.allHeld()).isTrue();

    scenario.report("b_", gaps(2, 7, 10));
    assertThat(scenario.allHeld()).isFalse();
    assertThat(scenario.json())
        .contains("\"b_gap\": 7.0", "\"b_gap_max\": 10.0", "\"b_tuned_gap\": 1.0");
  }

  @Test
  void theLimitOfACutOffAppliesToTheLongestGapWithTheManualsUrls() {
    TakeoverLog.Phases phases = new TakeoverLog.Phases(0, 0, 0, 0);
    Gap inTime = new Gap(KILL, KILL.plusSeconds(15));
    scenario.reportCutOff("a_", List.of(new Round(40, 15, phases)), List.of(inTime));
    assertThat(scenario.allHeld()).isTrue();

    Round quick = new Round(4, 4, phases);
    scenario.reportCutOff(
        "b_",
        List.of(quick, quick, new Round(4, 16, phases)),
        List.of(inTime, inTime, new Gap(KILL, KILL.plusSeconds(16))));
    assertThat(scenario.verdicts())
        .filteredOn(verdict -> !verdict.held())
        .extracting(verdict -> verdict.name())
        .containsExactly("b_tuned_gap_max", "b_tls_gap_max");
  }

  @ParameterizedTest
  @CsvSource({
    "docs/operate/replication.md, tcp://mq#.example.com:61616, 1",
    "docs/operate/replication.md, ssl://mq#.example.com:61617, 1",
    "docs/operate/kubernetes.md, tcp://mq-#.messaging:61616, 0",
    "levee-activemq/src/main/zip-replication/conf/activemq-replicated.xml, tcp://mq#.example.com:61616, 1"
  })
  void theScenariosUseThePrintedUrls(String file, String address, int first) throws IOException {
    List<String> addresses =
        IntStream.range(first, first + 3)
            .mapToObj(node -> address.replace("#", "" + node))
            .toList();

    assertThat(Files.readString(Path.of("..", file))).contains(RecommendedUrl.of(addresses) + "\n");
  }

  @Test
  void costsAreMeansPerMessageAndNode() {
    MessageCosts costs = new MessageCosts(2);
    costs.add(Done.of(100, 1, 0), counters(1), counters(2));
    costs.add(Done.of(300, 1, 0), counters(5), counters(8));

    costs.report("", scenario);

    assertThat(scenario.json())
        .contains("\"rate\": 200.0", "\"leader_cpu\": 50.0", "\"disk\": 3000.0")
        .contains("\"follower_cpu\": 20.0", "\"flushes\": null", "\"clients_cpu\": 10.0")
        .contains("\"peer_network\": 2200.0", "\"client_network\": 1100.0");
  }

  @Test
  void theRatioToABaselineIsAGeometricMeanWithItsStandardError() {
    ReplicationScenario replication = new ReplicationScenario();
    replication.reportAgainstBaseline("a", List.of(1.0, 4.0));
    replication.reportAgainstBaseline("b", List.of(1.0));

    assertThat(replication.json())
        .contains("\"a_replicated_to_baseline\": 2.0", "\"a_standard_error\": 1.386")
        .contains("\"b_replicated_to_baseline\": 1.0", "\"b_standard_error\": null");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "failover --rounds=0",
        "failover --backlog=0,-1",
        "failover --bytes=-1",
        "failover --cut-off --rounds=0",
        "disconnects --seconds=0",
        "outages --seconds=4,0",
        "replication --producers=0",
        "replication --seconds=NaN",
        "replication --warm-up=0",
        "replication --loads=drain",
        "replication --network-delay=-1",
        "replication --network-delay=NaN",
        "replication --sync-delay=2",
        "replication --adapter=peers"
      })
  void anInvalidOptionIsAUsageError(String command) {
    assertThat(Main.run(command.split(" ", -1))).isEqualTo(2);
  }

  private static List<Round> gaps(int... stockSeconds) {
    Gap tuned = new Gap(KILL, KILL.plusSeconds(1));
    TakeoverLog takeover = new TakeoverLog(KILL, KILL, KILL);
    return IntStream.of(stockSeconds)
        .mapToObj(seconds -> new Round(new Gap(KILL, KILL.plusSeconds(seconds)), tuned, takeover))
        .toList();
  }

  private static MessageCosts.Counters counters(long hundreds) {
    long messages = 100 * hundreds;
    return new MessageCosts.Counters(
        50_000 * messages,
        40_000 * messages,
        10_000 * messages,
        9_000 * messages,
        -1,
        2_200 * messages,
        1_100 * messages);
  }
}
