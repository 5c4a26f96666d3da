package io.levee.faults.cluster.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts sends and deliveries for campaigns that tolerate some duplicates, which {@link Oracle}
 * does not. Thread-safe.
 *
 * <p>A broker stamps each message with its arrival time. A second delivery with the same stamp is a
 * redelivery after a lost acknowledgement. With another stamp, a second copy was stored.
 */
public final class Deliveries {

  /**
   * Message counts.
   *
   * @param sent sends that were confirmed
   * @param lost confirmed and not received
   * @param duplicated further copies that the broker stored
   * @param redelivered further deliveries of one copy
   */
  public record Counts(int sent, int lost, int duplicated, int redelivered) {
    @Override
    public String toString() {
      return "sent=%d lost=%d duplicated=%d redelivered=%d"
          .formatted(sent, lost, duplicated, redelivered);
    }
  }

  private final Set<String> missing = new HashSet<>();
  private final Map<String, List<Long>> arrivals = new HashMap<>();
  private final Set<String> inDoubt = new HashSet<>();
  private int sent;
  private int duplicated;
  private int redelivered;

  /** Records a send that the broker has confirmed. */
  public synchronized void confirmed(String message) {
    sent++;
    if (!arrivals.containsKey(message) && !inDoubt.contains(message)) {
      missing.add(message);
    }
  }

  /** Records a delivery. In a transaction, call it after the commit. */
  public synchronized void received(String message, long arrivalMillis) {
    missing.remove(message);
    inDoubt.remove(message);
    List<Long> copies = arrivals.computeIfAbsent(message, first -> new ArrayList<>(1));
    if (copies.contains(arrivalMillis)) {
      redelivered++;
    } else {
      duplicated += copies.isEmpty() ? 0 : 1;
      copies.add(arrivalMillis);
    }
  }

  /** Records a delivery whose commit lost its reply. It counts as arrived, and may come again. */
  public synchronized void receivedInDoubt(String message) {
    missing.remove(message);
    if (!arrivals.containsKey(message)) {
      inDoubt.add(message);
    }
  }

  /** Returns the number of messages that were received only in doubt. */
  public synchronized int inDoubt() {
    return inDoubt.size();
  }

  /** Returns the number of distinct messages that were received. */
  public synchronized int received() {
    return arrivals.size();
  }

  /** Returns the counts so far. */
  public synchronized Counts counts() {
    return new Counts(sent, missing.size(), duplicated, redelivered);
  }

  /** Returns up to ten lost messages. */
  public synchronized List<String> someMissing() {
    return missing.stream().sorted().limit(10).toList();
  }
}
