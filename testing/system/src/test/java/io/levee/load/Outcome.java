package io.levee.load;

import java.util.ArrayList;
import java.util.List;

/** What the clients observed of one work item. {@link Task#finished} publishes it. */
final class Outcome {

  /** The value of an order that depends on timing. */
  static final int NOT_COMPARED = -1;

  boolean completed;
  boolean brokerDied;

  /** Whether the item must complete in order, whatever the reference did. */
  boolean promised;

  /** The messages sent, received or affected. */
  int count;

  int lost;

  /** Deliveries of a message that was already consumed or removed, or never belonged there. */
  int duplicated;

  /** Whether the result of a JMX operation differs from its effect. */
  boolean miscounted;

  /** Messages that arrived after a later one of the same producer and priority. */
  int producerInversions = NOT_COMPARED;

  /** The same within each message group. */
  int groupInversions = NOT_COMPARED;

  /** Messages that arrived while one of a higher priority was waiting. */
  int priorityInversions = NOT_COMPARED;

  /** How many priority inversions the timing of the expiry scan can cause. */
  int priorityTolerance;

  String note = "";

  @Override
  public String toString() {
    List<String> parts = new ArrayList<>();
    parts.add((completed ? "completed " : "INCOMPLETE after ") + count);
    parts.add(brokerDied ? "BROKER DIED" : "");
    parts.add(miscounted ? "WRONG COUNT" : "");
    parts.add(lost > 0 ? lost + " LOST" : "");
    parts.add(duplicated > 0 ? duplicated + " DUPLICATED" : "");
    parts.add(producerInversions > 0 ? producerInversions + " producer inversions" : "");
    parts.add(groupInversions > 0 ? groupInversions + " group inversions" : "");
    parts.add(priorityInversions > 0 ? priorityInversions + " priority inversions" : "");
    parts.add(note);
    parts.removeIf(String::isEmpty);
    return String.join(", ", parts);
  }
}
