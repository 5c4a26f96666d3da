package io.levee.leveldb.edit;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** An operation, and what has become of it so far. Used by one thread. */
public final class Edit {

  /** The reason for a subject that was consumed, removed or due before its operation. */
  public static final String GONE = "removed or no longer waiting when the edit was applied";

  /** The reason for a {@link Subject.Removal} that is not empty. */
  public static final String NOT_EMPTY =
      "it has messages that came after the plan or had to stay; run the command again to see them,"
          + " or add --discard-new if they keep coming";

  private final Operation operation;
  private final Set<String> disconnected = new LinkedHashSet<>();
  private long changed;
  private long dispatched;
  private long unstored;
  private Subject.Unstored counted = Subject.Unstored.NONE;
  private String reason;

  public Edit(Operation operation) {
    this.operation = operation;
  }

  public Operation operation() {
    return operation;
  }

  public Subject subject() {
    return operation.subject();
  }

  /** Records that {@code count} more messages, jobs or branches were changed durably. */
  public void count(long count) {
    changed += count;
  }

  /** Records why the subject stays as it is. */
  public void leave(String why) {
    reason = why;
  }

  /** Records that consumers had {@code count} of the purged, stored messages. */
  public void countDispatched(long count) {
    dispatched += count;
  }

  /** Records that {@code count} of the changed messages were not persistent. */
  public void countUnstored(long count) {
    unstored += count;
  }

  /** Records the result of {@link Operation.Action#COUNT}. */
  public void found(Subject.Unstored messages) {
    counted = messages;
  }

  /** The non-persistent messages that a queue had, which no snapshot of the store shows. */
  public Subject.Unstored counted() {
    return counted;
  }

  /** Records a consumer that is disconnected for this edit, or for another of its request. */
  public void disconnect(String consumer) {
    disconnected.add(consumer);
  }

  public Set<String> disconnected() {
    return Collections.unmodifiableSet(disconnected);
  }

  public long dispatched() {
    return dispatched;
  }

  public long unstored() {
    return unstored;
  }

  public long changed() {
    return changed;
  }

  public Optional<String> reasonLeft() {
    return Optional.ofNullable(reason);
  }
}
