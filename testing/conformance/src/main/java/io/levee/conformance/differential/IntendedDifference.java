package io.levee.conformance.differential;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Where Levee differs on purpose; see {@code testing/conformance/kahadb-differences.md}. Each needs
 * a condition that the test itself established on KahaDB. The rest of such a scenario cannot be
 * compared.
 */
enum IntendedDifference {
  REMOVAL_WHILE_IN_DOUBT("cannot be removed while an XA branch uses it", Trace.IN_DOUBT),
  RESUBSCRIPTION_WHILE_IN_DOUBT("cannot be changed while an XA branch uses it", Trace.IN_DOUBT),
  EMPTY_TRANSACTION_AFTER_RECONNECT("lost with the connection", Trace.EMPTY_AFTER_RECONNECT),
  LOST_ACKNOWLEDGEMENTS("lost with the connection", Trace.RECEIVED_BEFORE_RECONNECT),
  UNPROVEN_REPLAY("lost with the connection", Trace.SENT_BEFORE_RECONNECT),
  AMBIGUOUS_ACKNOWLEDGEMENT(
      "range is ambiguous after a reconnect", Trace.RECEIVED_BEFORE_RECONNECT),
  AMBIGUOUS_DISCARD(Trace.RECEIVED_BEFORE_RECONNECT, Trace.STALE_DISCARD),
  REORDERED_ACKNOWLEDGEMENT("", Trace.RANGE_AFTER_RECONNECT),
  ACKNOWLEDGEMENT_OF_SECOND_COPY("", Trace.RANGE_TO_SECOND_COPY),
  OVERLAPPING_BRANCHES("", Trace.OVERLAP),
  ACKNOWLEDGEMENT_OF_HELD_MESSAGE("MESSAGE_HELD", Trace.HOLDS),
  REPLAY_OF_ENDED_BRANCH("", Trace.STALE_REPLAY),
  DISPATCH_WITH_FULL_MEMORY("", Trace.MEMORY_FULL) {
    @Override
    boolean explains(Trace reference, Trace candidate, int step) {
      return super.explains(reference, candidate, step) && onlyDispatch(reference, candidate, step);
    }
  },
  UNCACHED_PRIORITIES("", Trace.PRIORITIES_UNCACHED) {
    @Override
    boolean explains(Trace reference, Trace candidate, int step) {
      return super.explains(reference, candidate, step) && onlyDispatch(reference, candidate, step);
    }
  },
  REPEAT_AFTER_EXPIRY("", Trace.SWEEP) {
    @Override
    boolean explains(Trace reference, Trace candidate, int step) {
      List<String> withRepeats = reference.at(step);
      List<String> once = withRepeats.stream().distinct().sorted().toList();
      return super.explains(reference, candidate, step)
          && once.size() < withRepeats.size()
          && withRepeats.stream()
              .filter(line -> Collections.frequency(withRepeats, line) > 1)
              .allMatch(line -> line.contains(" received topic://"))
          && once.equals(candidate.at(step).stream().sorted().toList());
    }
  };

  private final String error;
  private final String condition;

  IntendedDifference(String error, String condition) {
    this.error = error;
    this.condition = condition;
  }

  static Optional<IntendedDifference> explaining(Trace reference, Trace candidate, int step) {
    if (reference.abortedIn(step) || candidate.abortedIn(step)) {
      return Optional.empty();
    }
    return Stream.of(values())
        .filter(each -> each.explains(reference, candidate, step))
        .findFirst();
  }

  /**
   * Whether the step differs only in which of a queue's messages were dispatched when. A browse or
   * a drain must still have the same messages, whatever their order and delivery counts.
   */
  private static boolean onlyDispatch(Trace reference, Trace candidate, int step) {
    return withoutDispatch(reference.at(step)).equals(withoutDispatch(candidate.at(step)));
  }

  private static List<String> withoutDispatch(List<String> observations) {
    return observations.stream()
        .filter(line -> !line.contains(" received queue://"))
        .map(line ->
            line.contains(" queue://")
                ? line.replaceAll(" redelivered=\\d+|, redeliveryDelay=0", "")
                : line)
        .sorted(Comparator.comparing(line -> line.contains(" queue://") ? line : ""))
        .toList();
  }

  /** A refusal must occur in the step that differs. A difference in stored state shows later. */
  boolean explains(Trace reference, Trace candidate, int step) {
    return error.isEmpty()
        ? IntStream.range(0, step)
            .anyMatch(earlier -> reference.notesAt(earlier).contains(condition))
        : reference.notesAt(step).contains(condition) && candidate.notesAt(step).contains(error);
  }
}
