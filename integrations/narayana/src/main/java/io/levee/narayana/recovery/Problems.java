package io.levee.narayana.recovery;

import io.levee.store.BranchId;
import io.levee.store.worker.ConsumerLog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The database branches that stay in doubt from one pass to the next. Not thread-safe. */
final class Problems {

  /** What keeps a branch in doubt. */
  enum Kind {
    /** Recovery completes it once a database is reachable. */
    WAITING,
    /** The database has refused to complete it, which may pass. */
    FAILED,
    /** Another node has prepared it, and usually completes it within milliseconds. */
    FOREIGN,
    /** An operator must act. */
    BLOCKED
  }

  record Problem(Kind kind, String message) {
    /** A server's own error text can differ at each attempt. */
    boolean isNewBeside(Problem earlier) {
      return kind == Kind.BLOCKED ? !equals(earlier) : kind != earlier.kind;
    }
  }

  private static final class Tracked {
    final long sinceNanos = System.nanoTime();
    Problem problem;
    int passes;
    boolean logged;
    long loggedNanos;

    boolean needsOperator() {
      return problem.kind() == Kind.BLOCKED
          || (problem.kind() != Kind.WAITING && System.nanoTime() - sinceNanos > PATIENCE_NANOS);
    }
  }

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Map<BranchId, Tracked> tracked = new LinkedHashMap<>();

  /** Replaces the problems with those of a new pass, and logs the ones that need an operator. */
  void update(Map<BranchId, Problem> current) {
    tracked.keySet().retainAll(current.keySet());
    current.forEach((branch, problem) -> {
      Tracked known = tracked.get(branch);
      if (known == null || problem.isNewBeside(known.problem)) {
        known = new Tracked();
        tracked.put(branch, known);
      }
      known.problem = problem;
      known.passes++;
      long now = System.nanoTime();
      if (known.needsOperator() && (!known.logged || now - known.loggedNanos > REPEAT_NANOS)) {
        ConsumerLog.error(problem.message(), null);
        known.logged = true;
        known.loggedNanos = now;
      }
    });
  }

  /** Leaves out the branches that another node may be committing right now. */
  int count() {
    return (int)
        tracked.values().stream()
            .filter(known -> known.problem.kind() != Kind.FOREIGN || known.needsOperator())
            .count();
  }

  boolean isEmpty() {
    return tracked.isEmpty();
  }

  /** A busy node always has some branch prepared, but not the same one in two passes. */
  boolean isUrgent() {
    return tracked.values().stream()
        .anyMatch(known -> known.problem.kind() != Kind.FOREIGN || known.passes > 1);
  }

  List<String> needingOperator() {
    return tracked.values().stream()
        .filter(Tracked::needsOperator)
        .map(known -> known.problem.message())
        .toList();
  }

  /** Drivers put the server's reason in a cause. */
  static String describe(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(3)
        .map(each -> Objects.requireNonNullElse(each.getMessage(), each.toString()))
        .distinct()
        .collect(Collectors.joining("; "));
  }
}
