package io.levee.faults.swarm;

import io.levee.faults.store.BadRoundException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What went wrong in a seed. A seed goes on after most findings, so that none hides another. */
final class Findings {

  /** The worst comes first, and gives the seed its outcome. */
  enum Kind {
    /** A body differs from the one sent, or a message was never sent to that queue. */
    WRONG_BODY,
    /** After a start with skipDamagedMessages, a repair saves less than before. */
    SKIP_DESTROYED_EVIDENCE,
    /** The same after a plain start or a tool. */
    DESTROYED_EVIDENCE,
    /** A repair dropped intact messages that it saves once the spare segments are deleted. */
    MISLED_BY_SPARE,
    /** Disk use stays above its bound, or an empty store refuses sends. */
    SPACE_NOT_FREED,
    /** A confirmed message is missing from an undamaged store. */
    LOST,
    /** A repair dropped a message of which an intact copy exists. */
    LOST_INTACT,
    /** A consumed message is back although its deletion is intact, or one is there twice. */
    RESURRECTED,
    /** The report or the log leaves out a loss. */
    UNREPORTED_LOSS,
    /** It leaves out that consumed messages are back. */
    UNREPORTED_REDELIVERY,
    /** An operation failed that no fault excuses. */
    FAILED,
    /** An operation gave no answer for two minutes. */
    HANG,
    /** A lost message is not in the list of lost messages, or an error names no queue. */
    UNNAMED_LOSS
  }

  private static final int MAX_LISTED = 5;

  private final Map<Kind, String> firstOfKind = new EnumMap<>(Kind.class);

  void add(Kind kind, String detail) {
    firstOfKind.putIfAbsent(kind, detail);
  }

  /** Adds a finding unless {@code ids} is empty. */
  void add(Kind kind, String context, Collection<Integer> ids) {
    if (!ids.isEmpty()) {
      add(
          kind,
          "%s: %s message(s), such as %s"
              .formatted(context, ids.size(), ids.stream().sorted().limit(MAX_LISTED).toList()));
    }
  }

  Set<Kind> kinds() {
    return firstOfKind.keySet();
  }

  void requireNone(String plan) throws BadRoundException {
    if (!firstOfKind.isEmpty()) {
      String details =
          firstOfKind.entrySet().stream()
              .map(finding -> finding.getKey() + " " + finding.getValue())
              .collect(Collectors.joining("; "));
      throw new BadRoundException(kinds().iterator().next().name(), plan + ": " + details);
    }
  }
}
