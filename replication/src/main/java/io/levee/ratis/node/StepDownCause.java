package io.levee.ratis.node;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Finds out why Ratis took the leader's role from this node. Ratis passes no reason on, and has
 * forgotten the followers by then, so the {@link LeaderWatchdog} samples them. Used only for the
 * log.
 */
final class StepDownCause {

  private final long timeoutMillis;
  private final LongSupplier clockMillis;
  private Map<String, Long> silenceMillis = Map.of();
  private long sampledTerm = -1;
  private long sampledAt;
  private boolean sleeping;
  private long wakeUpAt;
  private long pauseMillis;
  private long pauseEndedAt;

  StepDownCause(Duration electionTimeout, LongSupplier clockMillis) {
    this.timeoutMillis = electionTimeout.toMillis();
    this.clockMillis = clockMillis;
  }

  /** Records for how long each follower has not answered. */
  synchronized void sample(long term, Map<String, Long> silenceByFollower) {
    if (!silenceByFollower.isEmpty()) { // empty once the role is lost
      silenceMillis = silenceByFollower;
      sampledTerm = term;
      sampledAt = clockMillis.getAsLong();
    }
  }

  /** A sleep that ends late shows a pause of the process. */
  synchronized void beforeSleep(long millis) {
    sleeping = true;
    wakeUpAt = clockMillis.getAsLong() + millis;
  }

  synchronized void afterSleep() {
    notePause(clockMillis.getAsLong());
    sleeping = false;
  }

  private void notePause(long now) {
    if (sleeping && now - wakeUpAt > timeoutMillis / 2) {
      pauseMillis = now - wakeUpAt;
      pauseEndedAt = now;
    }
  }

  /** Returns the cause as a clause. Call it when the role is lost. */
  synchronized String describe(long term) {
    long now = clockMillis.getAsLong();
    notePause(now); // Ratis's thread can wake up first
    long paused = now - pauseEndedAt < 2 * timeoutMillis ? pauseMillis : 0;
    if (paused > timeoutMillis) {
      return "its process was paused for " + paused + " ms";
    }
    String cause = describePeers(term == sampledTerm ? silenceMillis : Map.of(), now);
    return paused == 0 ? cause : cause + ". Its process was also paused for " + paused + " ms";
  }

  private String describePeers(Map<String, Long> sample, long now) {
    Map<String, Long> silent = new TreeMap<>(sample);
    silent.replaceAll((id, millis) -> millis + now - sampledAt);
    silent.values().removeIf(millis -> millis <= timeoutMillis);
    if (2 * silent.size() <= sample.size()) {
      return "another node has begun a later term";
    }
    return silent.entrySet().stream()
        .map(each -> "node %s for %d ms".formatted(each.getKey(), each.getValue()))
        .collect(joining(", ", "it has lost its majority: no reply from ", ""));
  }
}
