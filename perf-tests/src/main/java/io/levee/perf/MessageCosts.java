package io.levee.perf;

import io.levee.perf.result.Spread;
import io.levee.perf.work.Done;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** The rate and the cost per message of one load on one cluster, over several rounds. */
final class MessageCosts {

  /**
   * Resource counters at one moment. A negative one is not available.
   *
   * @param followerNanos the CPU time of all followers together
   * @param diskBytes written to the disk that the nodes share
   * @param peerBytes TCP payload between the nodes, in both directions
   * @param clientBytes TCP payload between the clients and the leader, in both directions
   */
  record Counters(
      long leaderNanos,
      long followerNanos,
      long clientNanos,
      long diskBytes,
      long diskFlushes,
      long peerBytes,
      long clientBytes) {}

  private record Round(Done done, Counters before, Counters after) {
    double rate() {
      return done.operations() / done.seconds();
    }
  }

  private final List<Round> rounds = new ArrayList<>();
  private final int followers;

  MessageCosts(int followers) {
    this.followers = followers;
  }

  /** Adds a round. */
  void add(Done done, Counters before, Counters after) {
    rounds.add(new Round(done, before, after));
  }

  /** Messages per second in the last round. */
  double lastRate() {
    return rounds.getLast().rate();
  }

  void report(String prefix, Scenario scenario) {
    int nodes = followers + 1;
    scenario.metric(prefix + "rate", Spread.over(rounds, Round::rate).median(), "messages/s");
    scenario.metric(prefix + "p50", latencyMillis(50), "ms");
    scenario.metric(prefix + "p99", latencyMillis(99), "ms");
    scenario.metric(prefix + "leader_cpu", mean(Counters::leaderNanos) / 1e3, "us/message");
    scenario.metric(prefix + "clients_cpu", mean(Counters::clientNanos) / 1e3, "us/message");
    scenario.metric(prefix + "disk", mean(Counters::diskBytes) / nodes, "bytes/message per node");
    scenario.metric(
        prefix + "flushes",
        1e3 * mean(Counters::diskFlushes) / nodes,
        "per node and 1,000 messages");
    scenario.metric(prefix + "client_network", mean(Counters::clientBytes), "bytes/message");
    if (followers > 0) {
      scenario.metric(prefix + "peer_network", mean(Counters::peerBytes), "bytes/message");
      scenario.metric(
          prefix + "follower_cpu",
          mean(Counters::followerNanos) / 1e3 / followers,
          "us/message per follower");
    }
  }

  private double latencyMillis(double percentile) {
    return Spread.over(rounds, round -> round.done().nanos().getValueAtPercentile(percentile) / 1e6)
        .median();
  }

  /** Per message over all rounds, because a median would leave out occasional compactions. */
  private double mean(ToLongFunction<Counters> counter) {
    long used = 0;
    long messages = 0;
    for (Round round : rounds) {
      long before = counter.applyAsLong(round.before());
      if (before < 0) {
        return Double.NaN;
      }
      used += counter.applyAsLong(round.after()) - before;
      messages += round.done().operations();
    }
    return (double) used / messages;
  }
}
