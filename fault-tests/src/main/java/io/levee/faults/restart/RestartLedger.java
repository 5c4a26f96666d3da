package io.levee.faults.restart;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Which messages were sent, and which arrived. A commit whose answer is lost may have happened: its
 * messages count as arrived, and may come again. For any thread.
 */
final class RestartLedger {

  private final Set<String> sent = new HashSet<>();
  private final Set<String> confirmed = new HashSet<>();
  private final Set<String> unknown = new HashSet<>();
  private long receivedTwice;

  synchronized void sent(String message) {
    sent.add(message);
  }

  synchronized void received(List<String> messages) {
    for (String message : messages) {
      receivedTwice += confirmed.add(message) ? 0 : 1;
    }
  }

  synchronized void maybeReceived(List<String> messages) {
    unknown.addAll(messages);
  }

  synchronized long sent() {
    return sent.size();
  }

  /** How many were received in two commits that were both confirmed. */
  synchronized long receivedTwice() {
    return receivedTwice;
  }

  /** How many were received in a commit whose answer was lost, and never again. */
  synchronized long inDoubt() {
    return unknown.stream().filter(m -> !confirmed.contains(m)).count();
  }

  synchronized long missing() {
    return sent.stream().filter(m -> !confirmed.contains(m) && !unknown.contains(m)).count();
  }

  @Override
  public synchronized String toString() {
    return sent.size() + " sent, " + confirmed.size() + " received";
  }
}
