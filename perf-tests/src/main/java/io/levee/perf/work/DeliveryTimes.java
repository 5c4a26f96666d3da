package io.levee.perf.work;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** The times from send to delivery, for senders and receivers in one JVM. Thread-safe. */
final class DeliveryTimes {

  private static final String DUE = "dueNanos";

  private final Recorder nanos = new Recorder(3);

  /** Counts from when the send was due, so that a stalled sender does not hide the stall. */
  static void stamp(Message message, long dueNanos) throws JMSException {
    message.setLongProperty(DUE, dueNanos);
  }

  void arrived(Message stamped) throws JMSException {
    nanos.recordValue(System.nanoTime() - stamped.getLongProperty(DUE));
  }

  /** Adds the percentiles of the deliveries since the last call. */
  Done addTo(Done done) {
    Histogram round = nanos.getIntervalHistogram();
    if (round.getTotalCount() == 0) {
      return done;
    }
    return done.with("delivery_p50_ms", round.getValueAtPercentile(50) / 1e6)
        .with("delivery_p99_ms", round.getValueAtPercentile(99) / 1e6);
  }
}
