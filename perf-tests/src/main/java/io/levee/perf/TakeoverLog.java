package io.levee.perf;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;

/**
 * The steps of the last takeover in a broker's log. Polling the nodes for them instead would take
 * CPU time from the takeover.
 *
 * @param elected the node leads and has applied the entries of earlier terms
 * @param opened the adapter has opened the store
 * @param listening the broker accepts connections
 */
record TakeoverLog(Instant elected, Instant opened, Instant listening) {

  /** Makes a broker log these steps, with a time that {@link #parse} reads. */
  static final List<String> JVM_OPTIONS =
      List.of(
          "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd'T'HH:mm:ss.SSSXXX",
          "-Dorg.slf4j.simpleLogger.log.io.levee=info",
          "-Dorg.slf4j.simpleLogger.log.org.apache.activemq=info");

  static TakeoverLog parse(List<String> lines) throws IOException {
    return new TakeoverLog(
        last(lines, "Opening the store"),
        last(lines, " is open, "),
        last(lines, "Listening for connections at"));
  }

  private static Instant last(List<String> lines, String text) throws IOException {
    String line =
        lines.stream()
            .filter(each -> each.contains(text))
            .reduce((earlier, later) -> later)
            .orElseThrow(
                () -> new IOException("The new leader's log has no line with '" + text + "'."));
    return OffsetDateTime.parse(line.substring(0, line.indexOf(' '))).toInstant();
  }

  /** Splits a client's gap into four phases that add up to it. */
  Phases split(Instant gapBegin, Instant gapEnd) {
    return new Phases(
        seconds(gapBegin, elected),
        seconds(elected, opened),
        seconds(opened, listening),
        seconds(listening, gapEnd));
  }

  /** In seconds. {@code reconnect} includes the client's first send. */
  record Phases(double election, double storeOpen, double brokerStart, double reconnect) {}

  private static double seconds(Instant from, Instant to) {
    return Duration.between(from, to).toNanos() / 1e9;
  }
}
