package io.levee.activemq.admin;

import io.levee.store.Latency;
import io.levee.store.StoreMetrics;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * The attribute {@code Statistics} in the words of the broker's own adapters: JSON, times in
 * milliseconds, since the start or the last reset. What they measure and this store does not is
 * left out.
 */
final class StatisticsText {

  private final LongSupplier nanoTime;
  private Latency writesBefore = Latency.NONE;
  private Latency readsBefore = Latency.NONE;
  private long sinceNanos;

  StatisticsText(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.sinceNanos = nanoTime.getAsLong();
  }

  synchronized String of(StoreMetrics metrics) {
    return "{\"writeTime\":%s,\"readTime\":%s}"
        .formatted(since(writesBefore, metrics.commits()), since(readsBefore, metrics.pages()));
  }

  /** Returns what they were, and resets them. */
  synchronized String reset(StoreMetrics metrics) {
    String before = of(metrics);
    writesBefore = metrics.commits();
    readsBefore = metrics.pages();
    sinceNanos = nanoTime.getAsLong();
    return before;
  }

  private String since(Latency reset, Latency now) {
    boolean reopened = now.count() < reset.count(); // after a failure: it counts again
    Latency before = reopened ? Latency.NONE : reset;
    long count = now.count() - before.count();
    double totalMillis = (now.totalNanos() - before.totalNanos()) / 1e6;
    double seconds = (nanoTime.getAsLong() - sinceNanos) / 1e9;
    return String.format(
        Locale.ROOT,
        "{\"count\":%d,\"totalTime\":%.0f,\"averageTime\":%.3f,\"averagePerSecond\":%.3f}",
        count,
        totalMillis,
        count == 0 ? 0 : totalMillis / count,
        seconds <= 0 ? 0 : count / seconds);
  }
}
