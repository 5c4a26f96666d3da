package io.levee.faults.shared;

import java.util.Optional;

/** A line that an owner prints for the campaign, among the lines of its log. */
enum Report {
  /** Another process has the lock. */
  WAITING,
  /** The store held this message when it opened. */
  FOUND,
  /** The body of this message differs from the one sent. */
  DAMAGED,
  DEAD_LETTERED,
  /** The store is open, and all its messages have been reported. */
  ACTIVE,
  SENDING,
  SENT,
  ACKNOWLEDGING,
  ACKNOWLEDGED,
  /** A send or an acknowledgement threw an exception. */
  REFUSED;

  private final String prefix = "@" + name() + " ";

  void print(String detail) {
    // One write, so that a kill leaves no partial line.
    System.out.print(line(detail) + "\n");
  }

  String line(String detail) {
    return prefix + detail;
  }

  /** Returns the detail if {@code line} is a report of this kind. */
  Optional<String> parse(String line) {
    return line.startsWith(prefix)
        ? Optional.of(line.substring(prefix.length()))
        : Optional.empty();
  }
}
