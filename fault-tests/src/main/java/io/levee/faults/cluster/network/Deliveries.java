package io.levee.faults.cluster.network;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The oracle: what producers sent to one group, and consumers received from the other. Thread-safe.
 *
 * <p>A broker stamps each message with its arrival time. A second delivery with the same stamp is a
 * redelivery after a lost acknowledgement. With another stamp, the bridge has stored a second copy.
 */
final class Deliveries {

  /**
   * Message counts.
   *
   * @param sent sends that were confirmed
   * @param lost confirmed and not received
   * @param duplicated further copies that the receiving group stored
   * @param redelivered further deliveries of one copy
   */
  record Counts(int sent, int lost, int duplicated, int redelivered) {
    @Override
    public String toString() {
      return "sent=%d lost=%d duplicated=%d redelivered=%d"
          .formatted(sent, lost, duplicated, redelivered);
    }
  }

  private final Set<String> missing = new HashSet<>();
  private final Map<String, Set<Long>> arrivals = new HashMap<>();
  private int sent;
  private int duplicated;
  private int redelivered;

  synchronized void confirmed(String message) {
    sent++;
    if (!arrivals.containsKey(message)) {
      missing.add(message);
    }
  }

  synchronized void received(String message, long arrivalMillis) {
    missing.remove(message);
    Set<Long> copies = arrivals.computeIfAbsent(message, first -> new HashSet<>());
    if (!copies.add(arrivalMillis)) {
      redelivered++;
    } else if (copies.size() > 1) {
      duplicated++;
    }
  }

  /** Returns the number of distinct messages that were received. */
  synchronized int received() {
    return arrivals.size();
  }

  synchronized Counts counts() {
    return new Counts(sent, missing.size(), duplicated, redelivered);
  }

  synchronized List<String> someMissing() {
    return missing.stream().sorted().limit(10).toList();
  }
}
