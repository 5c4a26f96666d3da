package io.levee.monitor;

import static io.levee.Commands.isInstalled;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The shipped rules under {@code promtool}, with brokers that share one job. Tests name all alerts
 * that fire. {@link PrometheusTest} checks that real brokers have these series.
 */
@Tag("slow")
final class AlertRulesTest {

  /** The minutes for which a target exists. The rules are read in minute 40. */
  private static final String STAYS = "0x40";

  private static final String VANISHES = "0x20 stale";

  @TempDir Path directory;

  private final List<String> series = new ArrayList<>();

  /** A scrape target in the namespace that begins its name, such as {@code a} for {@code a/1}. */
  private final class Target {
    private final String labels;
    private final String life;

    Target(String name, String life) {
      String[] parts = name.split("/", 2);
      this.labels = "job='pods',namespace='%s',instance='%s'".formatted(parts[0], parts[1]);
      this.life = life;
      has("up", 1).has("levee_live", 1);
    }

    Target has(String metric, long value) {
      String name =
          metric.contains("{")
              ? metric.replace("{", "{" + labels + ",")
              : metric + "{" + labels + "}";
      String before = life.startsWith("_") ? life.substring(0, life.indexOf(' ') + 1) : "";
      series.add(
          "{series: \"%s\", values: \"%s%d+%s\"}"
              .formatted(name, before, value, life.substring(before.length())));
      return this;
    }

    /** A node that reports neither its name nor its cluster yet. */
    Target unnamedNode(int members, boolean active) {
      return has("levee_replica_members", members)
          .has("levee_active", active ? 1 : 0)
          .has("levee_standby", active ? 0 : 1);
    }

    Target node(String cluster, int members, boolean active) {
      return unnamedNode(members, active)
          .has("levee_broker_info{broker_name='mq',cluster_id='" + cluster + "'}", 1);
    }

    Target single(String name, boolean active, boolean standby) {
      return has("levee_active", active ? 1 : 0)
          .has("levee_standby", standby ? 1 : 0)
          .has("levee_broker_info{broker_name='" + name + "'}", 1);
    }
  }

  @BeforeAll
  static void requirePromtool() {
    assumeTrue(isInstalled("prometheus"), "prometheus is not installed");
  }

  /** The first node leads. */
  private void cluster(String id, String... lives) {
    for (int index = 0; index < lives.length; index++) {
      new Target("a/" + id + index, lives[index]).node(id, lives.length, index == 0);
    }
  }

  @Test
  void lostMemberIsSeenBesideAWholeCluster() throws Exception {
    cluster("x", STAYS, STAYS, VANISHES);
    cluster("y", STAYS, STAYS, STAYS);
    cluster("z", STAYS, STAYS, STAYS, STAYS, VANISHES);

    assertFiring(
        "alertname='LeveeMemberMissing',namespace='a',cluster_id='x'",
        "alertname='LeveeMemberMissing',namespace='a',cluster_id='z'");
  }

  @Test
  void clusterWithoutALeaderIsSeenBesideOneThatHasOne() throws Exception {
    cluster("x", VANISHES, STAYS, STAYS);
    cluster("y", STAYS, STAYS, STAYS);

    assertFiring(
        "alertname='LeveeMemberMissing',namespace='a',cluster_id='x'",
        "alertname='LeveeNoActiveBroker',namespace='a',cluster_id='x'");
  }

  @Test
  void vanishedClusterStandbyAndSingleBrokerAreSeen() throws Exception {
    cluster("x", VANISHES, VANISHES, VANISHES);
    cluster("y", STAYS, STAYS, STAYS);
    new Target("a/1", STAYS).single("pair", true, false);
    new Target("a/2", VANISHES).single("pair", false, true);
    new Target("b/1", VANISHES).single("alone", true, false);

    assertFiring(
        "alertname='LeveeBrokerGone',namespace='a',broker_name='mq'",
        "alertname='LeveeBrokerGone',namespace='a',broker_name='pair'",
        "alertname='LeveeBrokerGone',namespace='b',broker_name='alone'");
  }

  @Test
  void singleBrokerThatDoesNotServeIsSeenBesideOneOfTheSameName() throws Exception {
    new Target("a/1", STAYS).single("localhost", true, false);
    new Target("a/2", STAYS).single("localhost", false, false);
    new Target("b/1", STAYS).single("localhost", false, true);

    assertFiring(
        "alertname='LeveeNoActiveBroker',namespace='a',instance='2'",
        "alertname='LeveeNoActiveBroker',namespace='b'");
  }

  @Test
  void routineChangesFireNothing() throws Exception {
    cluster("replaced", STAYS, STAYS, VANISHES);
    new Target("a/new-address", "_x23 0x20").node("replaced", 3, false);
    new Target("a/joining", STAYS).unnamedNode(0, false);
    new Target("names/1", STAYS).single("one", true, false);
    new Target("names/2", STAYS).single("two", false, true);
    new Target("surge/1", VANISHES).single("mq", true, false);
    new Target("surge/2", "_x15 0x30").single("mq", true, false);

    assertFiring();
  }

  @Test
  void lostMemberOfUnnamedNodesIsSeen() throws Exception {
    new Target("a/1", STAYS).unnamedNode(3, true);
    new Target("a/2", STAYS).unnamedNode(3, false);

    assertFiring("alertname='LeveeMemberMissing',namespace='a'");
  }

  @Test
  void instancesOfOneNameInTwoNamespacesDoNotHideEachOther() throws Exception {
    new Target("a/1", STAYS)
        .has("levee_replica_leader_known", 0)
        .has("levee_stalled{cause='disk_reserve'}", 1)
        .has("levee_producers_blocked{reason='store_limit'}", 1)
        .has("levee_producers_blocked{reason='memory_limit'}", 0)
        .has("levee_paused_destinations", 1)
        .has("levee_producers_blocked{reason='store_quota'}", 1)
        .has("levee_quota_used_bytes{quota='queue://q'}", 81)
        .has("levee_quota_limit_bytes{quota='queue://q'}", 100)
        .has("levee_backlog_messages", 9)
        .has("levee_destination_messages{kind='queue',destination='q'}", 5);
    new Target("b/1", STAYS)
        .has("levee_replica_leader_known", 0)
        .has("levee_replica_role{role='joining'}", 1)
        .has("levee_local_disk_free_bytes", 1)
        .has("levee_local_disk_limit_bytes", 9)
        .has("levee_quota_used_bytes{quota='queue://q'}", 79)
        .has("levee_quota_limit_bytes{quota='queue://q'}", 100)
        .has("levee_backlog_messages", 5)
        .has("levee_destination_messages{kind='queue',destination='q'}", 5);

    assertFiring(
        "alertname='LeveeNoLeader',namespace='a',instance='1'",
        "alertname='LeveeDiskFull',namespace='a',instance='1'",
        "alertname='LeveeProducersBlocked',namespace='a',instance='1',reason='store_limit'",
        "alertname='LeveeDestinationPaused',namespace='a',instance='1'",
        "alertname='LeveeQuotaNearlyReached',namespace='a',instance='1'",
        "alertname='LeveeBacklogsOmitted',namespace='a',instance='1'",
        "alertname='LeveeDiskFull',namespace='b',instance='1'",
        "alertname='LeveeDiskLow',namespace='b',instance='1'");
  }

  @Test
  void archiveThatIsBehindFailsOrHasNoBaseIsSeen() throws Exception {
    new Target("a/healthy", STAYS)
        .has("levee_archive_lag_seconds", 2)
        .has("levee_archive_failing", 0)
        .has("levee_archive_gaps", 3)
        .has("levee_archive_restorable", 1);
    new Target("a/behind", STAYS).has("levee_archive_lag_seconds", 61);
    new Target("a/failing", STAYS).has("levee_archive_failing", 1);
    new Target("a/broken", STAYS).has("levee_archive_restorable", 0);
    new Target("a/rotten", STAYS).has("levee_scrub_damaged_files{data='archive'}", 1);
    new Target("a/first-base", "_x30 0x10").has("levee_archive_restorable", 0);

    assertFiring(
        "alertname='LeveeArchiveBehind',namespace='a',instance='behind'",
        "alertname='LeveeArchiveDamaged',namespace='a',instance='rotten'",
        "alertname='LeveeArchiveFailing',namespace='a',instance='failing'",
        "alertname='LeveeArchiveNotRestorable',namespace='a',instance='broken'");
  }

  @Test
  void newGapIsSeenOnceAlsoAcrossATakeoverAndAnOldOneIsNot() throws Exception {
    run(
        """
        rule_files: ['%s']
        evaluation_interval: 5m
        tests:
          - interval: 5m
            input_series:
              - {series: 'levee_archive_gaps{job="running",instance="1"}', values: 0x20 1x30}
              - {series: 'levee_archive_gaps{job="takeover",instance="1"}', values: 2x20 stale}
              - {series: 'levee_archive_gaps{job="takeover",instance="2"}', values: _x21 3x30}
              - {series: 'levee_archive_gaps{job="old",instance="1"}', values: 2x20 NaN NaN NaN NaN}
              - {series: 'levee_archive_gaps{job="old",instance="2"}', values: _x21 2x30}
              - {series: 'levee_broker_info{job="running",instance="1",broker_name="mq"}', values: 1x50}
              - {series: 'levee_broker_info{job="takeover",instance="1",broker_name="mq"}', values: 1x20 stale}
              - {series: 'levee_broker_info{job="takeover",instance="2",broker_name="mq"}', values: 1x50}
              - {series: 'levee_broker_info{job="old",instance="1",broker_name="mq"}', values: 1x50}
              - {series: 'levee_broker_info{job="old",instance="2",broker_name="mq"}', values: 1x50}
            promql_expr_test:
              - expr: count by (job) (ALERTS{alertname="LeveeArchiveGap",alertstate="firing"})
                eval_time: 2h
                exp_samples:
                  - {labels: '{job="running"}', value: 1}
                  - {labels: '{job="takeover"}', value: 1}
              - expr: ALERTS{alertname="LeveeArchiveGap"}
                eval_time: 3h
                exp_samples: []
        """
            .formatted(Prometheus.RULES.toAbsolutePath()));
  }

  @Test
  void overdueScrubIsSeenOnAPodThatIsYoungerThanItsStore() throws Exception {
    run(
        """
        rule_files: ['%s']
        evaluation_interval: 1d
        tests:
          - interval: 1d
            input_series:
              - {series: 'levee_scrub_last_end{instance="moved"}', values: _x14 1x2}
              - {series: 'levee_scrub_last_end{instance="new"}', values: _x14 0x2}
              - {series: 'levee_scrub_last_end{instance="never"}', values: 0x16}
              - {series: 'levee_live{instance="never"}', values: 1x16}
            promql_expr_test:
              - expr: count by (instance) (ALERTS{alertname="LeveeScrubOverdue",alertstate="firing"})
                eval_time: 16d
                exp_samples:
                  - {labels: '{instance="moved"}', value: 1}
                  - {labels: '{instance="never"}', value: 1}
        """
            .formatted(Prometheus.RULES.toAbsolutePath()));
  }

  /** Rules that wait for an hour count while they are pending. */
  private void assertFiring(String... alerts) throws Exception {
    String test =
        """
        rule_files: ['%s']
        tests:
          - interval: 1m
            input_series: [%s]
            promql_expr_test:
              - expr: >-
                  count by (alertname, namespace, instance, cluster_id, broker_name, reason)
                  (ALERTS{alertstate="firing"} or ALERTS{alertname="LeveeBacklogsOmitted"})
                eval_time: 40m
                exp_samples: [%s]
        """
            .formatted(
                Prometheus.RULES.toAbsolutePath(),
                String.join(", ", series),
                Stream.of(alerts)
                    .map("{labels: \"{%s}\", value: 1}"::formatted)
                    .collect(joining(", ")));
    run(test);
  }

  private void run(String test) throws Exception {
    Path file = Files.writeString(directory.resolve("test.yml"), test);
    Prometheus.promtool("", "test", "rules", file.toString());
  }
}
