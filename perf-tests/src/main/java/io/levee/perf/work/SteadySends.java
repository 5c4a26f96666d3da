package io.levee.perf.work;

import io.levee.perf.result.Setting;
import io.levee.perf.result.Stall;
import java.io.IOException;
import java.nio.file.Path;
import org.HdrHistogram.Histogram;

/**
 * {@link Sends} at {@code percent} of the peer's peak rate, which is measured in the middle third
 * of the first round. A message's latency counts from when it was due.
 *
 * <p>With the setting {@link Works#PEAK}, that rate replaces the peer's own peak.
 */
final class SteadySends implements Work {

  private final Sends sends;
  private final double share;
  private double mostPerSecond;
  private Histogram nanosAtMost;

  SteadySends(String contestant, Path directory, Setting setting) {
    this.sends = new Sends(contestant, directory, setting);
    this.share = setting.get("percent") / 100.0;
    this.mostPerSecond = setting.get(Works.PEAK, 0);
  }

  @Override
  public void prepare() throws Exception {
    sends.prepare();
  }

  @Override
  public Done turn(double seconds) throws Exception {
    return mostPerSecond == 0 ? findMost(seconds) : steadily(seconds);
  }

  /**
   * Runs three phases: a warm-up, the measurement of the peak, and a paced warm-up. A cold JVM is
   * several times slower, and recompiles some code once the clients pause between messages.
   */
  private Done findMost(double seconds) throws Exception {
    sends.turn(Plan.seconds(seconds / 3));
    Done most = sends.turn(Plan.seconds(seconds / 3));
    mostPerSecond = most.operations() / most.seconds();
    nanosAtMost = most.nanos();
    return steadily(seconds / 3);
  }

  private Done steadily(double seconds) throws Exception {
    return withMetrics(sends.turn(Plan.seconds(seconds).atRate(share * mostPerSecond)));
  }

  private Done withMetrics(Done done) {
    return done.with("most_per_second", mostPerSecond)
        .with("p999_to_p50", tail(done.nanos(), nanosAtMost == null ? done.nanos() : nanosAtMost))
        .with("gap_ms", done.stalls().stream().mapToDouble(Stall::millis).max().orElse(0));
  }

  /**
   * Divides the 99.9th percentile by the median, which is capped at the median at peak rate. A peer
   * that lags for half of the time has a median of seconds, which would hide any tail.
   */
  static double tail(Histogram nanos, Histogram nanosAtMost) {
    long median = Math.min(nanos.getValueAtPercentile(50), nanosAtMost.getValueAtPercentile(50));
    return (double) nanos.getValueAtPercentile(99.9) / Math.max(1, median);
  }

  @Override
  public void close() throws IOException {
    sends.close();
  }
}
