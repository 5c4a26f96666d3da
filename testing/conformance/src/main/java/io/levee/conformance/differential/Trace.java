package io.levee.conformance.differential;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.transaction.xa.XAException;
import org.apache.activemq.command.MessageAck;
import org.slf4j.LoggerFactory;

/** What the clients observed in each step of one run, and which features the run exercised. */
final class Trace {

  static final String OVERLAP = "acknowledgements overlap with a prepared branch";
  static final String STALE_REPLAY = "an ended branch is replayed";
  static final String RANGE_AFTER_RECONNECT = "commit of a range that spans a reconnect";
  static final String RANGE_TO_SECOND_COPY = "commit of a range that ends at a repeated id";
  static final String HOLDS = "a prepared branch of the connection holds messages";
  static final String IN_DOUBT = "a branch is in doubt";
  static final String EMPTY_AFTER_RECONNECT = "empty transaction after a reconnect";
  static final String SENT_BEFORE_RECONNECT = "the sends of a transaction were replayed";
  static final String RECEIVED_BEFORE_RECONNECT = "unacknowledged messages at a reconnect";
  static final String STALE_DISCARD = "a discarded range matched only in part";
  static final String MEMORY_FULL = "the backlog of a queue has filled its memory";
  static final String PRIORITIES_UNCACHED = "a prioritized queue has outgrown its cache";
  static final String SWEEP = "an expiry sweep";

  private final List<List<String>> steps = new ArrayList<>();
  private final Set<String> covered = new TreeSet<>();
  private final Map<Integer, String> notes = new HashMap<>();
  private boolean aborted;

  synchronized void beginStep() {
    steps.add(new ArrayList<>());
  }

  synchronized void observe(String observation) {
    if (!aborted) {
      steps.getLast().add(observation);
    }
  }

  /** Records an exception by type and XA code. Its text contains connection ids. */
  void observe(String source, Throwable failure) {
    LoggerFactory.getLogger(Trace.class).info(source, failure);
    note(failure.toString());
    observe(
        source
            + " "
            + failure.getClass().getSimpleName()
            + (failure instanceof XAException xa ? " " + xa.errorCode : ""));
  }

  /**
   * As {@link #observe(String, Throwable)}, for an error that arrives on another thread. It comes
   * first in its step, because it races with the step's own results.
   */
  synchronized void notified(String source, Throwable failure) {
    if (isStaleAcknowledgement(failure)) {
      note(failure.toString());
      if (failure.getMessage().contains("ackType = " + MessageAck.POISON_ACK_TYPE)) {
        note(STALE_DISCARD);
      }
      return;
    }
    observe(source, failure);
    if (!aborted) {
      Collections.rotate(steps.getLast(), 1);
    }
  }

  /** Levee does not report these to the exception listener. Their effects are still compared. */
  private boolean isStaleAcknowledgement(Throwable failure) {
    String text = String.valueOf(failure.getMessage());
    return notesAt(steps.size() - 1).contains(RECEIVED_BEFORE_RECONNECT)
        && (text.startsWith("Unmatched acknowledge") || text.startsWith("Could not correlate"));
  }

  /** Adds context to the current step that is not compared, but may explain a difference. */
  synchronized void note(String text) {
    notes.merge(
        steps.size() - 1, text, (old, added) -> old.contains(added) ? old : old + "; " + added);
  }

  synchronized String notesAt(int step) {
    return notes.getOrDefault(step, "");
  }

  /** Ends a run that cannot continue. Such a run never counts as equal to another. */
  synchronized void abort(Throwable cause) {
    if (steps.isEmpty()) {
      beginStep();
    }
    StringWriter text = new StringWriter();
    cause.printStackTrace(new PrintWriter(text));
    observe("aborted: " + text);
    aborted = true;
  }

  synchronized boolean abortedIn(int step) {
    return aborted && step == steps.size() - 1;
  }

  synchronized int length() {
    return steps.size();
  }

  synchronized List<String> at(int step) {
    return step < steps.size() ? List.copyOf(steps.get(step)) : List.of();
  }

  synchronized void cover(String feature) {
    covered.add(feature);
  }

  synchronized Set<String> covered() {
    return Set.copyOf(covered);
  }
}
