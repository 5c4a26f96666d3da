package io.levee.perf;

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

  private record Round(long messages, Counters before, Counters after) {}

  private final List<Round> rounds = new ArrayList<>();
  private final Samples rate = new Samples();
  private final Samples p50 = new Samples();
  private final Samples p99 = new Samples();
  private final int followers;

  MessageCosts(int followers) {
    this.followers = followers;
  }

  /** Adds a round. */
  void add(Done done, Counters before, Counters after) {
    rounds.add(new Round(done.operations(), before, after));
    rate.add(done.operations() / done.seconds());
    p50.add(done.nanos().getValueAtPercentile(50) / 1e6);
    p99.add(done.nanos().getValueAtPercentile(99) / 1e6);
  }

  /** Messages per second in the last round. */
  double lastRate() {
    return rate.last();
  }

  void report(String prefix, Report report) {
    int nodes = followers + 1;
    report.figure(prefix + "rate", rate.median(), "messages/s");
    report.figure(prefix + "p50", p50.median(), "ms");
    report.figure(prefix + "p99", p99.median(), "ms");
    report.figure(prefix + "leader_cpu", mean(Counters::leaderNanos) / 1e3, "us/message");
    report.figure(prefix + "clients_cpu", mean(Counters::clientNanos) / 1e3, "us/message");
    report.figure(prefix + "disk", mean(Counters::diskBytes) / nodes, "bytes/message per node");
    report.figure(
        prefix + "flushes",
        1e3 * mean(Counters::diskFlushes) / nodes,
        "per node and 1,000 messages");
    report.figure(prefix + "client_network", mean(Counters::clientBytes), "bytes/message");
    if (followers > 0) {
      report.figure(prefix + "peer_network", mean(Counters::peerBytes), "bytes/message");
      report.figure(
          prefix + "follower_cpu",
          mean(Counters::followerNanos) / 1e3 / followers,
          "us/message per follower");
    }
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
      messages += round.messages();
    }
    return (double) used / messages;
  }
}
